/** Fake daemons for a two-node cluster in various failure states. */
import { parseXml } from '@holdfast/cib';
import type { ClusterStatus, FenceRecord, RefusalRecord } from '@holdfast/ipc';
import type { CrmShell } from '#src/core/shell.js';
import type { Test } from 'tap';
import { shellFor } from './crm.js';
import { fakeDaemon, type FakeDaemon } from './fake-daemon.js';

/** The current time used by `shellFor`. */
export const NOW = Date.UTC(2026, 10, 25);

const NODE_STATES = {
  member: 'in_ccm="true" crmd="online" join="member" expected="member"',
  lost: 'in_ccm="false" crmd="offline" join="member" expected="member"',
  down: 'in_ccm="false" crmd="offline" join="down" expected="down"',
};

const op = (task: string, callId: number, rc: number, more = ''): string =>
  `<lrm_rsc_op id="web_${rc === 0 ? 'last' : 'last_failure'}_0" operation="${task}" operation_key="web_${task}_0" call-id="${callId}" rc-code="${rc}" op-status="0" interval="0" last-rc-change="${NOW / 1000 - 60}" transition-key="1:1:0:x" ${more}/>`;

export const STARTED = op('start', 1, 0);
export const STOP_FAILED = op('stop', 2, 1, 'exit-reason="it is busy"');

const APP = `<primitive id="app" class="ocf" provider="pacemaker" type="Dummy"></primitive>
  </resources><constraints><rsc_order id="web-then-app" first="web" then="app"/></constraints>`;
const APP_HISTORY = `<lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy">${STOP_FAILED.replaceAll('web', 'app')}</lrm_resource>`;

export type Situation = {
  readonly hatwo?: keyof typeof NODE_STATES;
  /** The operation history of web on hatwo. */
  readonly ops?: string;
  readonly isFencing?: boolean;
  readonly webMeta?: string;
  readonly device?: string;
  /** Adds `app`, which is ordered after web and has failed to stop on hatwo. */
  readonly hasApp?: boolean;
  readonly status?: Partial<ClusterStatus>;
  readonly quorum?: Partial<ClusterStatus['quorum']>;
  readonly daemon?: Partial<Pick<FakeDaemon, 'arbitrator' | 'fences' | 'fencing' | 'refusals'>>;
};

function cibText({
  hatwo = 'member',
  ops = '',
  isFencing = true,
  webMeta = '',
  device = 'pdu',
  hasApp = false,
  quorum,
}: Situation): string {
  const history =
    ops &&
    `<lrm id="2"><lrm_resources><lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">${ops}</lrm_resource>${hasApp ? APP_HISTORY : ''}</lrm_resources></lrm>`;
  return `<cib have-quorum="${quorum?.quorate === false ? 0 : 1}" admin_epoch="0" epoch="7" num_updates="0" validate-with="pacemaker-3.7"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="${isFencing}"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"/></nodes>
    <resources>
      <primitive id="${device}" class="stonith" type="fence_dummy"><meta_attributes id="d"><nvpair id="d1" name="target-role" value="Stopped"/></meta_attributes></primitive>
      <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="m">${webMeta}</meta_attributes></primitive>
    ${hasApp ? APP : '</resources><constraints/>'}</configuration>
    <status><node_state id="1" uname="haone" ${NODE_STATES.member}/><node_state id="2" uname="hatwo" ${NODE_STATES[hatwo]}>${history}</node_state></status></cib>`;
}

type Caller = {
  readonly ask: (line: string) => Promise<{ code: number; out: string; err: string }>;
  readonly shell: CrmShell;
};

export async function given(t: Test, situation: Situation): Promise<Caller> {
  const cib = parseXml(cibText(situation));
  if (!cib.ok) throw new Error(cib.fault.what);
  const daemon = Object.assign(await fakeDaemon(t, cib.value), situation.daemon);
  const { ring, quorum } = daemon.status;
  const link = {
    link: 0,
    node: 'hatwo',
    state: 'down',
    rttMs: null,
    downs: 1,
    address: '10.0.1.2',
    localAddress: '10.0.1.1',
    sinceMs: 0,
  } as const;
  const alone = {
    ring: { ...ring, members: ['haone'], links: [link] },
    lost: [{ node: 'hatwo', sinceMs: NOW - 50_000 }],
  };
  daemon.status = {
    ...daemon.status,
    ...((situation.hatwo ?? 'member') === 'member' ? {} : alone),
    quorum: { ...quorum, ...situation.quorum },
    ...situation.status,
  };
  const shell = await shellFor(daemon, false, '/nonexistent');
  t.teardown(() => shell.place.shell.client?.close());
  const ask = async (line: string) => {
    Object.assign(shell.said, { out: '', err: '' });
    return { code: await shell.run(line), ...shell.said };
  };
  return { ask, shell: shell.place.shell };
}

export const fence = (more: Partial<FenceRecord>): FenceRecord => ({
  ...{ id: 'f', target: 'hatwo', action: 'reboot', state: 'done', origin: 'haone', tried: [] },
  ...{ reason: 'peer is no longer part of the cluster', detail: 'hatwo is off, proven in 90 ms' },
  ...{ progress: null, devices: ['pdu'], startedAtMs: NOW - 49_000, endedAtMs: NOW - 48_000 },
  ...more,
});
export const FAILED = fence({ state: 'failed', detail: 'pdu: no answer', devices: [] });

export const givenUp = (
  levels: readonly (readonly string[])[],
  reason: string,
): FakeDaemon['fencing'] => ({
  targets: [
    {
      node: 'hatwo',
      levels,
      attempts: { failures: 2, reason, nextAtMs: null },
      isHeld: false,
      isMember: false,
      budgetMs: 0,
    },
  ],
  paths: [],
});

export const BROKEN_DEVICE: Situation = {
  hatwo: 'lost',
  ops: STARTED,
  daemon: { fences: [FAILED, FAILED], fencing: givenUp([['pdu']], 'pdu: no answer') },
};

export const refusal = (more: Partial<RefusalRecord>): Situation['daemon'] & object => ({
  refusals: [
    {
      ...{
        node: 'hatwo',
        atMs: NOW - 5000,
        user: 'ann',
        words: 'resource stop web',
        code: 'failed',
        version: '0.7.0',
      },
      reasons: ['haone could not store the change (ENOSPC)'],
      ...more,
    },
  ],
});
export const FULL_DISK = {
  disks: [
    {
      node: 'haone',
      trouble: 'ENOSPC: no space',
      folder: '/var/lib/holdfast',
      mountPoint: '/var',
      sinceMs: NOW - 9000,
    },
  ],
};
export const NO_QUORUM = { quorate: false, totalVotes: 1, needed: 2, flags: [] };
export const meta = (name: string, value: string): string =>
  `<nvpair id="m-${name}" name="${name}" value="${value}"/>`;
