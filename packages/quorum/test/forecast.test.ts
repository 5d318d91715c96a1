/** Tests the predictions of a count after a loss or a split. */
import { nodeId } from '@holdfast/base';
import { wouldBeQuorateAfterSplit, wouldKeepQuorum } from '@holdfast/quorum';
import t from 'tap';
import { configOf, type Rules } from './support/cluster.ts';
import { nodeAfter } from './support/steps.ts';

void t.test('the loss of members is predicted without changing the state', (t) => {
  const rows: [Rules, string, number[], boolean][] = [
    [{ nodes: 3 }, 'up 1,2,3', [3], true],
    [{ nodes: 3 }, 'up 1,2,3', [2, 3], false],
    [{ nodes: 3, votes: [3, 1, 1] }, 'up 1,2,3', [1], false],
    [{ nodes: 2, twoNode: true }, 'up 1,2', [2], true],
    [{ nodes: 2, atb: 'lowest' }, 'up 1,2', [2], true],
    [{ nodes: 2, atb: 'lowest' }, 'up 1,2', [1], false],
    [{ nodes: 2, device: 1 }, 'up 1,2; ack 1', [2], true],
    [{ nodes: 2, device: 1 }, 'up 1,2; ack 2', [2], false],
    [{ nodes: 4, device: 1 }, 'up 1,2; ack 1; expected 3', [2], false],
  ];
  for (const [rules, events, lost, keeps] of rows) {
    const node = nodeAfter(rules, events);
    t.equal(wouldKeepQuorum(node, ...lost.map(nodeId)), keeps, `${events}; lose ${lost.join()}`);
    t.ok(node.isQuorate);
  }
  t.end();
});

void t.test('a split is predicted from the configuration alone', (t) => {
  const rows: [Rules, number[], boolean, boolean][] = [
    [{ nodes: 3, wfa: true }, [1, 2], false, true],
    [{ nodes: 3 }, [1], false, false],
    [{ nodes: 3, votes: [1, 1, 3] }, [3], false, true],
    [{ nodes: 4, atb: 'highest' }, [3, 4], false, true],
    [{ nodes: 4, atb: 'highest' }, [1, 2], false, false],
    [{ nodes: 2, device: 1 }, [2], true, true],
    [{ nodes: 2, device: 1 }, [2], false, false],
  ];
  for (const [rules, side, hasVote, isQuorate] of rows)
    t.equal(
      wouldBeQuorateAfterSplit(configOf(rules, 1), side.map(nodeId), hasVote),
      isQuorate,
      `${side.join()} of ${JSON.stringify(rules)}`,
    );
  t.end();
});
