/** Tests how the agent completes the work of DRBD's handlers, with the product's `cibadmin` on a CIB in memory. */
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { changeChild, formatXml } from '@holdfast/cib';
import { FakeDrbdPair, type FakeDrbdVersion } from '@holdfast/drbd/test/fake-pair.js';
import { callTool } from '@holdfast/pacemaker-tools/test/call.js';
import { oneCluster, xmlOf } from '@holdfast/pacemaker-tools/test/one-cluster.js';
import { agent } from '@holdfast/volume';
import t from 'tap';

const PEER_STATES = {
  member: 'in_ccm="true" crmd="online" expected="member"',
  lost: 'in_ccm="false" crmd="offline" expected="member"',
  fenced: 'in_ccm="false" crmd="offline" expected="down"',
};
const ORIGINAL = 'drbd-fence-by-handler-r0-disks';
const COPY = 'drbd-fence-by-handler-r0-copy-disks';

function constraint(id: string, node: string): string {
  return `<rsc_location id="${id}" rsc="disks"><rule id="${id}-r" role="Master" score="-INFINITY"><expression id="${id}-e" attribute="#uname" operation="ne" value="${node}"/></rule></rsc_location>`;
}

/** Returns a result to make the command fail. */
type Hook = (command: readonly string[]) => { readonly code: number } | undefined;

type Options = {
  readonly version?: FakeDrbdVersion;
  readonly constraints?: string;
  readonly handler?: string;
};

/** Returns haone as the primary of a connected pair. */
function primary({ version = 8, constraints = '', handler }: Options = {}) {
  const drbd = new FakeDrbdPair({ version });
  for (const name of ['haone', 'hatwo']) drbd.run(name, ['drbdadm', 'up', 'r0']);
  drbd.run('haone', ['drbdadm', 'primary', 'r0']);
  const cluster = oneCluster(
    xmlOf(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
      <resources><clone id="disks"><primitive id="disk" class="ocf" provider="holdfast" type="volume"/></clone></resources>
      <constraints>${constraints}</constraints></configuration><status/></cib>`),
  );
  const script = handler ?? (version === 8 ? 'crm-fence-peer.sh' : 'crm-fence-peer.9.sh');
  const host = createAgentTestHost({
    run: (command) => {
      if (command[0] === 'cibadmin')
        return node.beforeCibadmin(command) ?? callTool(command, cluster.answers);
      const ran = drbd.run('haone', command);
      return ran && { ...ran, stdout: ran.stdout.replace('/usr/local/bin/fence', script) };
    },
  });
  const perform = (task: string, meta: Record<string, string>) => {
    const parameters = { drbd_resource: 'r0', CRM_meta_on_node: 'haone', ...meta };
    return agent.perform({ task, resource: 'disk', parameters }, host);
  };
  const node = {
    ...{ drbd, host, perform },
    beforeCibadmin: (() => undefined) as Hook,
    monitor: () => perform('monitor', { CRM_meta_interval: '10000' }),
    setPeer: (state: keyof typeof PEER_STATES): void => {
      const status = `<status><node_state id="2" uname="hatwo" ${PEER_STATES[state]}/></status>`;
      cluster.cib = changeChild(cluster.cib, 'status', () => xmlOf(status));
    },
    suspend: (...causes: ('user' | 'fencing')[]): void => {
      drbd.cutLink();
      drbd.node('haone').suspended = causes;
    },
    isSuspended: () => drbd.node('haone').suspended.length > 0,
    constraints: () => formatXml(cluster.cib).match(/(?<=<rsc_location [^>]*id=")[^"]*/g) ?? [],
  };
  node.setPeer('member');
  return node;
}

void t.test('I/O is resumed only if the peer cannot be promoted', async (t) => {
  for (const version of [8, 9] as const)
    for (const [peer, isResumed] of [
      ['member', true],
      ['fenced', true],
      ['lost', false],
    ] as const) {
      const node = primary({ version });
      node.suspend('fencing');
      node.setPeer(peer);
      const { code, warnings } = await node.monitor();
      t.same(
        [code, node.isSuspended(), JSON.stringify(warnings).includes('is suspended')],
        [8, !isResumed, !isResumed],
        `DRBD ${version}, ${peer}`,
      );
      t.same(node.constraints(), isResumed ? [ORIGINAL] : []);
    }
});

void t.test('a demoted copy is neither resumed nor reported as suspended', async (t) => {
  const node = primary();
  node.suspend('fencing');
  await node.perform('demote', {});
  t.notMatch(JSON.stringify(await node.monitor()), /suspended/);
  t.same([node.isSuspended(), node.constraints()], [true, []]);
});

void t.test('a primary that was forced after an unblock gets its constraint', async (t) => {
  const node = primary();
  node.drbd.cutLink();
  node.drbd.node('haone').suspended = [];
  node.setPeer('fenced');
  await node.monitor();
  t.same(node.constraints(), []);
  node.host.nodeAttributes.set('holdfast-started-alone', new Map([[node.host.node, 'true']]));
  await node.monitor();
  t.same(node.constraints(), [ORIGINAL]);
});

void t.test('a notification resumes I/O, but a probe changes nothing', async (t) => {
  const node = primary();
  node.suspend('fencing');
  await node.perform('monitor', { CRM_meta_interval: '0' });
  t.ok(node.isSuspended());
  await node.perform('notify', { CRM_meta_notify_type: 'post', CRM_meta_notify_operation: 'stop' });
  t.notOk(node.isSuspended());
});

void t.test('a running handler gets a few seconds to finish', async (t) => {
  for (const [resource, pollsToExit, constraints] of [
    ['r0', 3, []],
    ['r0', Infinity, [ORIGINAL]],
    ['r1', 3, [ORIGINAL]],
  ] as const) {
    const node = primary();
    node.suspend('fencing');
    let polls = 0;
    const read = (path: string): string | undefined => {
      if (path === '/proc/7/environ') return `DRBD_RESOURCE=${resource}\0`;
      if (path !== '/proc/7/comm') return undefined;
      if ((polls += 1) < pollsToExit) return 'crm-fence-peer.\n';
      node.drbd.node('haone').suspended = [];
      return undefined;
    };
    const list = (path: string) => (path === '/proc' ? ['7', 'self'] : []);
    Object.assign(node.host, { system: { read, list, readLink: () => undefined } });
    await node.monitor();
    t.same([node.isSuspended(), node.constraints()], [false, constraints]);
  }
});

void t.test('I/O stays suspended in every other case', async (t) => {
  for (const [why, options, causes] of [
    ['the administrator has suspended it', {}, ['user']],
    ['the administrator has also suspended it', {}, ['user', 'fencing']],
    ['the same with DRBD 9', { version: 9 }, ['user', 'fencing']],
    ['the handler works in another way', { handler: 'own-handler' }, ['fencing']],
    ['the peer has written alone', { constraints: constraint(ORIGINAL, 'hatwo') }, ['fencing']],
    ["only the peer's copy is left", { constraints: constraint(COPY, 'hatwo') }, ['fencing']],
  ] as const) {
    const node = primary(options);
    node.suspend(...causes);
    t.same([(await node.monitor()).code, node.isSuspended()], [8, true], why);
  }
});

void t.test('an existing constraint counts only when every member has stored it', async (t) => {
  const node = primary({ constraints: constraint(ORIGINAL, 'haone') });
  node.suspend('fencing');
  node.beforeCibadmin = (command) => (command.includes('--bump') ? { code: 1 } : undefined);
  t.match(await node.monitor(), { code: 8, warnings: [{ code: 'recovery' }] });
  t.ok(node.isSuspended(), 'the change fails');
  node.beforeCibadmin = (command) => {
    if (command.includes('--bump')) node.setPeer('lost');
    return undefined;
  };
  await node.monitor();
  t.ok(node.isSuspended(), 'the peer is lost meanwhile');
  node.beforeCibadmin = () => undefined;
  node.setPeer('fenced');
  await node.monitor();
  t.notOk(node.isSuspended());
});

void t.test('the owner removes its constraint when the copies are in sync', async (t) => {
  const node = primary({ constraints: constraint(ORIGINAL, 'haone') });
  node.drbd.node('hatwo').disk = 'Inconsistent';
  await node.monitor();
  t.same(node.constraints(), [ORIGINAL], 'during the resynchronization');
  node.drbd.cutLink();
  await node.monitor();
  t.same(node.constraints(), [ORIGINAL], 'without a connection');
  node.drbd.mendLink();
  await node.monitor();
  t.same(node.constraints(), []);
  const other = primary({ constraints: constraint(ORIGINAL, 'hatwo') });
  await other.monitor();
  t.same(other.constraints(), [ORIGINAL], 'the peer owns it');
});

void t.test('the peer stays excluded if the connection fails during the removal', async (t) => {
  // The connection fails before the original is deleted, and each later command fails in turn.
  for (let failing = 1; failing <= 12; failing += 1) {
    const node = primary({ constraints: constraint(ORIGINAL, 'haone') });
    let count = 0;
    let wasUnprotected = false;
    node.beforeCibadmin = (command) => {
      if (command.includes('--delete')) node.drbd.cutLink();
      wasUnprotected ||= node.constraints().length === 0;
      return ++count === failing ? { code: 1 } : undefined;
    };
    for (let turn = 0; turn < 2; turn += 1) await node.monitor();
    t.same([wasUnprotected, node.constraints()], [false, [ORIGINAL]], `command ${failing} fails`);
    node.beforeCibadmin = () => undefined;
    node.drbd.mendLink();
    await node.monitor();
    t.same(node.constraints(), []);
  }
});

void t.test('the constraint follows the good disk, although DRBD calls no handler', async (t) => {
  const node = primary();
  node.drbd.node('hatwo').disk = 'Diskless';
  await node.monitor();
  await node.monitor();
  t.same(node.constraints(), [ORIGINAL]);
  node.drbd.node('hatwo').disk = 'UpToDate';
  node.drbd.node('haone').disk = 'Diskless';
  await node.monitor();
  t.same(node.constraints(), [], 'a diskless primary does not block the handover');
});

void t.test(
  "after a blackout, a copy is promoted if the peer's disk has died, unless the peer wrote alone",
  async (t) => {
    for (const owner of [undefined, 'hatwo']) {
      const node = primary({ constraints: owner === undefined ? '' : constraint(ORIGINAL, owner) });
      node.drbd.cutPower('hatwo');
      Object.assign(node.drbd.node('haone'), { role: 'Secondary', disk: 'Consistent' });
      const isForced = async (): Promise<boolean> => {
        await node.perform('promote', { CRM_meta_timeout: '10' });
        return node.host.commands.includes('drbdadm primary --force r0');
      };
      t.notOk(await isForced());
      node.host.nodeAttributes.set('volume-disk-disk', new Map([['hatwo', 'failed']]));
      t.equal(await isForced(), owner === undefined);
    }
  },
);

void t.test(
  'a disk that failed while disconnected is retried unless the peer has the constraint',
  async (t) => {
    for (const owner of ['haone', 'hatwo']) {
      const node = primary({ constraints: constraint(ORIGINAL, owner) });
      node.drbd.cutLink();
      Object.assign(node.drbd.node('haone'), { role: 'Secondary', disk: 'Diskless' });
      await node.monitor();
      t.equal(node.host.commands.includes('drbdadm up r0'), owner === 'haone');
    }
  },
);
