/** Tests SBD delivery. A message on shared disks confirms fencing only if the target cannot miss it. */
import { nodeName } from '@holdfast/base';
import { fencePlanFor, sbdDeliveryProblem, type SbdDiskId } from '@holdfast/fencing';
import t from 'tap';
import { config, device } from './support/device.ts';

const target = nodeName('n2');

function disks(uuids: string, prefix: string): readonly SbdDiskId[] {
  return uuids.split('').map((uuid, index) => ({ path: `${prefix}${index}`, uuid }));
}

void t.test('the written and the watched disks must overlap in every failure', (t) => {
  const rows: readonly [written: string, watched: string, isSafe: boolean, why: string][] = [
    ['a', 'a', true, 'the same disk under another path'],
    ['ab', 'ba', true, 'two disks'],
    ['abc', 'cab', true, 'three disks'],
    ['ab', 'a', true, 'both are written, so the one that is watched is'],
    ['a', '', false, 'nothing is watched'],
    ['a', 'b', false, 'another disk'],
    ['a', 'ab', false, 'the node survives on b alone'],
    ['a', 'abc', false, 'the node survives on b and c'],
    ['abc', 'a', false, 'the agent succeeds with b and c'],
    ['abc', 'abd', false, 'a and c are written, b and d are read'],
  ];
  for (const [written, watched, isSafe, why] of rows) {
    const delivery = { written: disks(written, '/x'), watched: disks(watched, '/y') };
    t.equal(sbdDeliveryProblem({ target, plug: 'N2', ...delivery }) === undefined, isSafe, why);
  }
  const samePath = { written: disks('a', '/x'), watched: disks('b', '/x') };
  t.match(
    sbdDeliveryProblem({ target, plug: 'n2', ...samePath }),
    /n2 is monitoring \/x0 \(UUID b\)/,
  );
  const sameDisk = { written: disks('a', '/x'), watched: disks('a', '/x') };
  t.match(sbdDeliveryProblem({ target, plug: 'n2.example', ...sameDisk }), /slot n2.example/);
  t.end();
});

void t.test('SBD is tried last for a node that is not known to watch a disk', (t) => {
  const fencing = config([{ ...device('a-disk'), agent: 'external/sbd' }, device('b-power')]);
  const order = (isSbdLast: boolean): readonly string[] =>
    fencePlanFor(fencing, { target, action: 'off', isSbdLast })
      .flat()
      .map(({ id }) => id);
  t.same(order(false), ['a-disk', 'b-power']);
  t.same(order(true), ['b-power', 'a-disk']);
  t.end();
});
