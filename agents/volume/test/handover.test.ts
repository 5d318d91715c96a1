/** Tests how the agent allows a second primary, and how it returns to one. */
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { drbdYieldPath } from '@holdfast/drbd';
import { FakeDrbdPair } from '@holdfast/drbd/test/fake-pair.js';
import { agent } from '@holdfast/volume';
import t from 'tap';

const ALLOW = 'drbdadm net-options --allow-two-primaries=yes r0';
const CLEAR = 'drbdadm net-options --allow-two-primaries=no r0';
const CONNECT = 'drbdadm connect r0';
const CHANGE = /^drbdadm (net-options|connect) /;
const MARKER = drbdYieldPath('r0');

/** Returns the agent on one node of a pair whose primary is haone. Network changes are recorded, but have no effect. */
function nodeOf(name: 'haone' | 'hatwo', mounts = '') {
  const drbd = new FakeDrbdPair();
  for (const each of ['haone', 'hatwo']) drbd.run(each, ['drbdadm', 'up', 'r0']);
  drbd.run('haone', ['drbdadm', 'primary', 'r0']);
  const copy = drbd.node(name);
  const kernel = { shown: '' };
  const host = createAgentTestHost({
    node: name,
    run: (command) => {
      if (command[1] === 'show') return kernel.shown;
      if (command[1] === 'primary') copy.role = 'Primary';
      if (command[1] === 'primary' || CHANGE.test(command.join(' '))) return '';
      const ran = drbd.run(name, command);
      return ran && { ...ran, stdout: ran.stdout.replace('bin/fence', 'bin/crm-fence-peer.sh') };
    },
  });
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
  const promote = () => perform('promote', { CRM_meta_handover: 'true' });
  return { drbd, copy, kernel, host, perform, notify, monitor, promote };
}

void t.test('only the connected source allows a second primary', async (t) => {
  t.same(await nodeOf('haone').notify('pre', 'promote'), [ALLOW]);
  t.same(await nodeOf('hatwo').notify('pre', 'promote'), []);
  const [source, target] = [nodeOf('haone'), nodeOf('hatwo')];
  for (const { drbd } of [source, target]) drbd.cutLink();
  t.same(await source.notify('pre', 'promote'), []);
  await target.promote();
  t.equal(target.copy.role, 'Secondary');
});

void t.test('a mounted device is neither offered nor handed over', async (t) => {
  for (const minor of [0, 10]) {
    const node = nodeOf('haone', `40 1 147:${minor} / /srv rw - ext4 /dev/drbd${minor} rw\n`);
    await node.monitor();
    t.equal(node.host.nodeAttributes.has('handover-disk'), minor !== 0);
    t.same(await node.notify('pre', 'promote'), minor === 0 ? [] : [ALLOW]);
  }
});

void t.test('the option expires if no promotion follows', async (t) => {
  const node = nodeOf('haone');
  await node.notify('pre', 'promote');
  t.same(await node.monitor(5), []);
  t.same(await node.monitor(5), [CLEAR]);
});

void t.test('the option and the marker last until the demotion', async (t) => {
  const node = nodeOf('hatwo');
  await node.promote();
  t.same([await node.monitor(8), node.host.fileTexts.has(MARKER)], [[], true]);
  node.drbd.node('haone').role = 'Secondary';
  t.same([await node.notify('post', 'demote'), node.host.fileTexts.has(MARKER)], [[CLEAR], false]);
});

void t.test('a connection is restored only if the handover may have broken it', async (t) => {
  for (const [monitors, expected] of [
    [1, [CONNECT]],
    [4, []],
  ] as const) {
    const node = nodeOf('haone');
    await node.notify('pre', 'promote');
    await node.notify('post', 'demote');
    await node.monitor(monitors);
    node.copy.link = 'StandAlone';
    t.same(await node.monitor(), expected);
  }
});

void t.test('a node that has rebooted retries a refused connection three times', async (t) => {
  const node = nodeOf('hatwo');
  node.drbd.cutLink();
  await node.perform('start');
  node.copy.link = 'StandAlone';
  t.same(await node.monitor(6), [CONNECT, CONNECT, CONNECT]);
});

void t.test(
  'a suspended primary yields for a while, and reconnects after its demotion',
  async (t) => {
    const node = nodeOf('hatwo');
    await node.promote();
    node.drbd.cutLink();
    node.copy.suspended = ['fencing'];
    t.same([await node.monitor(), node.host.fileTexts.has(MARKER)], [[CLEAR], true]);
    node.copy.link = 'StandAlone';
    t.same([await node.monitor(3), node.host.fileTexts.has(MARKER)], [[], false]);
    await node.perform('demote');
    t.same(await node.monitor(), [CONNECT]);
  },
);

void t.test('DRBD 9 keeps the option while StandAlone, so the agent clears it', async (t) => {
  for (const [suspended, expected] of [
    [[], [CLEAR, CONNECT]],
    [['fencing'], [CLEAR]],
  ] as const) {
    const node = nodeOf('haone');
    await node.notify('pre', 'promote');
    node.copy.link = 'StandAlone';
    node.copy.suspended = [...suspended];
    node.kernel.shown = 'connection { net { allow-two-primaries\tyes; } }';
    t.same(await node.monitor(), expected);
  }
});
