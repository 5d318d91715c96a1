/** Tests which fencing paths must not confirm fencing, because they contradict each other. */
import { nodeName } from '@holdfast/base';
import { type FenceDevice, findMisassignments, misassignmentOf } from '@holdfast/fencing';
import t from 'tap';
import { bmc, config, level } from './support/device.ts';

const NODES = ['a', 'b'].map(nodeName);
const [A, B] = [bmc('a'), bmc('b')];
const SECOND_A = { ...A, id: 'second-a' };

void t.test('a stopped device still contradicts one with the same address', (t) => {
  const rows: readonly (readonly [string, FenceDevice[], FenceDevice[], string[]])[] = [
    ['both run', [A, B], [], ['bmc-a', 'bmc-b']],
    ['the first is stopped', [B], [A], ['bmc-b']],
    ['the second is stopped', [A], [B], ['bmc-a']],
    ['one is deleted', [A], [], []],
    ['the stopped one has another address', [A], [bmc('b', { ip: '10.0.0.10' })], []],
    ['a node has two devices', [A, SECOND_A, B], [], ['bmc-a', 'second-a', 'bmc-b']],
  ];
  const topology = [level('a', 1, 'bmc-a'), level('a', 2, 'second-a'), level('b', 1, 'bmc-b')];
  for (const levels of [[], topology])
    for (const [why, devices, disabledDevices, expected] of rows) {
      const found = findMisassignments({ ...config(devices, levels), disabledDevices }, NODES);
      const distrusted = devices
        .map(({ id }) => id)
        .filter((id) => NODES.some((node) => misassignmentOf(found, id, node) !== undefined));
      t.same(distrusted, expected, why);
    }
  t.same(findMisassignments({ ...config([]), disabledDevices: [A, B] }, NODES), []);
  t.match(findMisassignments({ ...config([B]), disabledDevices: [A] }, NODES), [
    { what: /bmc-a is stopped; delete it/ },
  ]);
  t.end();
});
