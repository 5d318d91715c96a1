/** Tests that a command that stops other nodes shows one forecast for all of them. */
import t from 'tap';
import { nodesBench } from '../../support/several-nodes.ts';

for (const line of ['stop hathree', 'restart hatwo hathree', 'remove hathree'])
  void t.test(`cluster ${line} warns a script and continues`, async (t) => {
    const { shell, daemon } = await nodesBench(t, true);
    daemon.cost = { losesQuorum: true, lost: ['web'], causes: [] };
    t.equal(await shell.run(`cluster ${line}`), 0, shell.said.err);
    t.match(
      shell.said.err,
      /WARNING: stopping .*hathree will cost the cluster its quorum and stop web/,
    );
    t.same(
      daemon.asked.filter(({ method }) => method === 'node.forecast').map(({ params }) => params),
      [{ nodes: line.split(' ').slice(1), action: 'stop' }],
    );
  });
