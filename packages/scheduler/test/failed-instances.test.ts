/** Tests the stop order around a failed instance that may be promoted although its history does not show it. */
import t from 'tap';
import { type Done, meta, primitive, RUNS, say, STOPPED } from './support/cluster.js';

const NODES = ['haone', 'hatwo'];

function stopOfFailedDisk(failedOn: string, mountedOn: readonly string[]): string | undefined {
  const historyOf = (node: string): Record<string, Done> => ({
    disk: node === failedOn ? ['probe 1'] : RUNS,
    files: mountedOn.includes(node) ? RUNS : STOPPED,
  });
  return say({
    resources: `<clone id="disks">${meta('disks', { promotable: 'true' })}${primitive('disk')}</clone>${primitive('files')}`,
    constraints: `<rsc_order id="order" first="disks" first-action="promote" then="files" then-action="start"/>
<rsc_colocation id="together" rsc="files" with-rsc="disks" with-rsc-role="Promoted" score="INFINITY"/>`,
    nodes: Object.fromEntries(NODES.map((node) => [node, { is: 'online', has: historyOf(node) }])),
  }).find((line) => line.startsWith('stop disk'));
}

for (const node of NODES)
  for (const mountedOn of [[node], NODES])
    t.equal(
      stopOfFailedDisk(node, mountedOn),
      `stop disk on ${node} after stop files on ${node}`,
      `the instance on ${node} waits for a dependent that is active on ${mountedOn.join(' and ')}`,
    );
