/** Tests how the agent allows a second primary, and how it returns to one. */
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { drbdYieldPath } from '@holdfast/drbd';
import {
  CommandPair,
  type DrbdVersion,
  testEachVersion,
} from '@holdfast/simulated-drbd/test/command-pair.js';
import { agent } from '@holdfast/volume';

const ALLOW = 'drbdadm net-options --allow-two-primaries=yes r0';
const CLEAR = 'drbdadm net-options --allow-two-primaries=no r0';
const CONNECT = 'drbdadm connect r0';
const CHANGE = /^drbdadm (net-options|connect) /;
const MARKER = drbdYieldPath('r0');

/** Returns the agent on one node of a pair whose primary is haone. */
function nodeOf(version: DrbdVersion, name: 'haone' | 'hatwo', mounts = '') {
  const drbd = new CommandPair({ version }).start();
  const host = createAgentTestHost({ node: name, run: (command) => drbd.run(name, command) });
  const read = (path: string) => (path === '/proc/self/mountinfo' ? mounts : undefined);
  Object.assign(host, { system: { read, readLink: () => undefined, list: () => [] } });
  /** Returns the network changes that the operation has made. */
  const perform = async (task: string, meta: Record<string, string> = {}): Promise<string[]> => {
    const before = host.commands.length;
    const parameters = {
      drbd_resource: 'r0',
      allow_migration: 'true',
      CRM_meta_on_node: name,
      ...meta,
    };
    await agent.perform({ task, resource: 'disk', parameters }, host);
    return host.commands.slice(before).filter((line) => CHANGE.test(line));
  };
  const notify = (type: string, operation: string) =>
    perform('notify', {
      CRM_meta_notify_type: type,
      CRM_meta_notify_operation: operation,
      CRM_meta_notify_active_uname: 'haone hatwo',
      CRM_meta_notify_demote_resource: 'disk:0',
      CRM_meta_notify_demote_uname: 'haone',
    });
  /** Runs monitors 10 s apart. */
  const monitor = async (count = 1): Promise<string[]> => {
    const earlier = count > 1 ? await monitor(count - 1) : [];
    await host.sleep(10_000);
    return [...earlier, ...(await perform('monitor', { CRM_meta_interval: '10000' }))];
  };
  const promote = () => {
    drbd.run('haone', ALLOW.split(' '));
    return perform('promote', { CRM_meta_handover: 'true' });
  };
  /** Makes the node StandAlone, as a refused connection does. */
  const disconnect = () => drbd.run(name, ['drbdadm', 'disconnect', '--force', 'r0']);
  return { drbd, host, perform, notify, monitor, promote, disconnect };
}

testEachVersion('only the connected source allows a second primary', async (t, version) => {
  t.same(await nodeOf(version, 'haone').notify('pre', 'promote'), [ALLOW]);
  t.same(await nodeOf(version, 'hatwo').notify('pre', 'promote'), []);
  const [source, target] = [nodeOf(version, 'haone'), nodeOf(version, 'hatwo')];
  for (const { drbd } of [source, target]) drbd.cutLink();
  t.same(await source.notify('pre', 'promote'), []);
  await target.promote();
  t.equal(target.drbd.status('hatwo')?.role, 'Secondary');
});

testEachVersion('a mounted device is neither offered nor handed over', async (t, version) => {
  for (const minor of [0, 10]) {
    const node = nodeOf(
      version,
      'haone',
      `40 1 147:${minor} / /srv rw - ext4 /dev/drbd${minor} rw\n`,
    );
    await node.monitor();
    t.equal(node.host.nodeAttributes.has('handover-disk'), minor !== 0);
    t.same(await node.notify('pre', 'promote'), minor === 0 ? [] : [ALLOW]);
  }
});

testEachVersion('the option expires if no promotion follows', async (t, version) => {
  const node = nodeOf(version, 'haone');
  await node.notify('pre', 'promote');
  t.same(await node.monitor(5), []);
  t.same(await node.monitor(5), [CLEAR]);
});

testEachVersion('the option and the marker last until the demotion', async (t, version) => {
  const node = nodeOf(version, 'hatwo');
  await node.promote();
  t.same([await node.monitor(8), node.host.fileTexts.has(MARKER)], [[], true]);
  node.drbd.drbdadm('haone', 'secondary');
  t.same([await node.notify('post', 'demote'), node.host.fileTexts.has(MARKER)], [[CLEAR], false]);
});

testEachVersion(
  'a connection is restored only if the handover may have broken it',
  async (t, version) => {
    for (const [monitors, expected] of [
      [1, [CONNECT]],
      [4, []],
    ] as const) {
      const node = nodeOf(version, 'haone');
      await node.notify('pre', 'promote');
      await node.notify('post', 'demote');
      await node.monitor(monitors);
      node.disconnect();
      t.same(await node.monitor(), expected);
    }
  },
);

testEachVersion(
  'a node that has rebooted retries a refused connection three times',
  async (t, version) => {
    const node = nodeOf(version, 'hatwo');
    node.drbd.cutLink();
    node.drbd.cutPower('hatwo');
    await node.perform('start');
    const changes: string[] = [];
    for (let turn = 0; turn < 6; turn += 1) {
      node.disconnect();
      changes.push(...(await node.monitor()));
    }
    t.same(changes, [CONNECT, CONNECT, CONNECT]);
  },
);

testEachVersion(
  'a suspended primary yields for a while, and reconnects after its demotion',
  async (t, version) => {
    const node = nodeOf(version, 'hatwo');
    await node.promote();
    node.drbd.handlerExit = 1;
    node.drbd.cutLink();
    t.same([await node.monitor(), node.host.fileTexts.has(MARKER)], [[CLEAR], true]);
    node.disconnect();
    t.same([await node.monitor(3), node.host.fileTexts.has(MARKER)], [[], false]);
    await node.perform('demote');
    t.same(await node.monitor(), [CONNECT]);
  },
);

testEachVersion(
  'the option is cleared while StandAlone only if DRBD has kept it',
  async (t, version) => {
    const clear = version === 9 ? [CLEAR] : [];
    for (const isSuspended of [false, true]) {
      const node = nodeOf(version, 'haone');
      await node.notify('pre', 'promote');
      if (isSuspended) node.drbd.handlerExit = 1;
      node.disconnect();
      t.same(await node.monitor(), isSuspended ? clear : [...clear, CONNECT]);
    }
  },
);
