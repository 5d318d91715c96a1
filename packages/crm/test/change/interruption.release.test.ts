/** The rows of the interruption test that need the real drbdadm. */
import { existsSync } from 'node:fs';
import { missing } from '@holdfast/base/test/needs.js';
import t, { type Test } from 'tap';
import { testInterruptions, type ScriptedPair } from '../support/interruption.js';
import { createLinkPair } from '../support/link-pair.js';
import { volumeNodes } from '../support/volume-nodes.js';

const skip =
  missing({ root: true, packages: ['drbd-utils'] }) ||
  (existsSync('/proc/drbd') && 'a DRBD module is loaded');
const FILE = `resource shop {
  device minor 93; disk /dev/null; meta-disk internal;
  on haone { address 192.0.2.1:7790; }
  on hatwo { address 192.0.2.2:7790; }
}
`;
const NETWORK = '--replication-network 198.51.100.0/24';

async function linkPair(t: Test): Promise<ScriptedPair> {
  const { nodes, onBoth, read } = createLinkPair(t, '8.4.11');
  await onBoth('cat >shop.res; drbdadm adjust shop', FILE);
  const { daemon } = await volumeNodes(t, '01-in-sync');
  const files = [
    'disconnections',
    ...nodes.flatMap(({ name }) => [`${name}/shop.res`, `${name}.active`]),
  ];
  return {
    nodes,
    daemon,
    state: () => files.map((path) => read(path).replace(/[0-9a-f]{48}/g, 'SECRET')),
  };
}

void t.test('the changes of a replication link', { skip }, (t) =>
  testInterruptions(
    t,
    ['volume secure shop', 'setup update shop', `setup update shop ${NETWORK}`].map((line) => ({
      line: `${line} --yes`,
      command: `crm ${line}`,
      steps: [/shop on both nodes/],
      create: linkPair,
    })),
  ),
);
