/** A cluster that has something to show for every option, and a response to every request. */
import { ok } from '@holdfast/base';
import { parseCorosyncConf } from '@holdfast/corosync-conf';
import type { ClusterStatus, FenceRecord } from '@holdfast/ipc';
import type { Answers } from './call.js';
import { oneCluster, type OneCluster, xmlOf } from './one-cluster.js';

const pairs = (tag: string, id: string, name: string, value: string): string =>
  `<${tag} id="${id}"><nvpair id="${id}-${name}" name="${name}" value="${value}"/></${tag}>`;

const dummy = (id: string, inner = ''): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy">${inner}</primitive>`;

const started = (id: string, rc = 0): string =>
  `<lrm_resource id="${id}" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="${id}_last_0" operation_key="${id}_start_0" operation="start" transition-key="1:1:0:u" call-id="6" rc-code="${rc}" op-status="0" interval="0"/></lrm_resource>`;

const member = (id: number, history: string): string =>
  `<node_state id="${id}" uname="node${id}" in_ccm="true" crmd="online" join="member" expected="member"><transient_attributes id="${id}">${pairs('instance_attributes', `status-${id}`, 'fail-count-bad#start_0', '1')}</transient_attributes><lrm id="${id}"><lrm_resources>${history}</lrm_resources></lrm></node_state>`;

/** `web` and the group `pair` run on node1, `db` on node2 and `pings` on both. `bad` has failed on node2. */
export const BUSY_CIB = `<cib epoch="1" admin_epoch="0" num_updates="0" validate-with="pacemaker-3.0" have-quorum="1" dc-uuid="1"><configuration>
<crm_config>${pairs('cluster_property_set', 'options', 'a', '1')}</crm_config>
<nodes><node id="1" uname="node1">${pairs('instance_attributes', 'nodes-1', 'a', '2')}</node><node id="2" uname="node2"/></nodes>
<resources>
<template id="base" class="ocf" provider="pacemaker" type="Dummy">${pairs('instance_attributes', 'base-ia', 'fake', 'x')}</template>
<primitive id="web" template="base">${pairs('instance_attributes', 'web-ia', 'a', '3')}</primitive>
${dummy('db')}${dummy('bad')}${dummy('idle', pairs('meta_attributes', 'idle-ma', 'target-role', 'Stopped'))}
<group id="pair">${dummy('first')}${dummy('second')}</group><clone id="pings">${dummy('ping')}</clone>
<primitive id="pdu" class="stonith" type="fence_dummy">${pairs('instance_attributes', 'pdu-ia', 'pcmk_host_list', 'node1 node2')}</primitive>
</resources><constraints>
<rsc_location id="cli-ban-web-on-node2" rsc="web" node="node2" score="-INFINITY"/>
<rsc_location id="dated" rsc="db"><rule id="until-2020" score="1"><date_expression id="e1" operation="lt" end="2020-01-01"/></rule></rsc_location>
<rsc_colocation id="with-web" rsc="pair" with-rsc="web" score="10"/><rsc_colocation id="with-pair" rsc="idle" with-rsc="pair" score="10"/>
<rsc_ticket id="needs-site" rsc="idle" ticket="site"/>
</constraints><tags><tag id="data"><obj_ref id="db"/></tag></tags></configuration><status>
${member(1, ['web', 'first', 'second', 'ping'].map((id) => started(id)).join(''))}
${member(2, started('db') + started('ping') + started('bad', 1))}</status></cib>`;

const node = (id: number, name: string, host: number): string =>
  `node {\nring0_addr: 10.0.0.${host}\nring1_addr: 10.0.1.${host}\nname: ${name}\nnodeid: ${id}\n}`;

const CONF = parseCorosyncConf(
  `totem {\nversion: 2\ncluster_name: c\n}\nnodelist {\n${node(1, 'node1', 9)}\n${node(2, 'node2', 8)}\n}\nquorum {\nprovider: corosync_votequorum\n}\n`,
  'corosync.conf',
);

const ENDS = { address: '', localAddress: '', sinceMs: 0 };
const STATUS: ClusterStatus = {
  ...{ cluster: 'c', node: 'node1', nodeId: 1, version: '0.1.0', dc: 'node1', controller: 'idle' },
  ring: {
    ...{ id: '1.5', state: 'operational', members: ['node1', 'node2'], addresses: [] },
    links: [
      { link: 0, node: 'node2', state: 'up', rttMs: 0.4, downs: 0, ...ENDS },
      { link: 1, node: 'node2', state: 'down', rttMs: null, downs: 3, ...ENDS },
    ],
  },
  quorum: {
    ...{ quorate: true, totalVotes: 2, expectedVotes: 2, needed: 2, flags: ['Quorate'] },
    ...{ waitingFor: [], strangers: [], device: null },
  },
  ...{ lost: [], quorumSinceMs: 0, disks: [] },
  warnings: [],
  counters: { retransmitted: 7 },
};

const ATTRIBUTE = {
  name: 'a',
  values: { node1: '1', node2: '2' },
  delayMs: 0,
  isPrivate: false,
  isUtilization: false,
};

const NOW_MS = Date.UTC(2026, 10, 23, 22, 17, 30);

const fence = (state: FenceRecord['state']): FenceRecord => ({
  ...{ id: state, target: 'node2', action: 'off', state, origin: 'node1', tried: [], detail: '' },
  ...{ progress: null, devices: ['pdu'], startedAtMs: NOW_MS - 2000, endedAtMs: NOW_MS - 1000 },
});

/** The file `cib.xml` and standard input also contain the CIB. */
export function busyCluster(): OneCluster {
  const cluster = oneCluster(xmlOf(BUSY_CIB));
  cluster.files.set('cib.xml', BUSY_CIB);
  let nowMs = NOW_MS;
  const done = (): ReturnType<NonNullable<Answers['fence.request']>> => ok({ outcome: 'done' });
  const answers: Answers = {
    ...cluster.answers,
    'input.read': () => new TextEncoder().encode(BUSY_CIB),
    'shell.run': () => ({ code: 0, stdout: '', stderr: '' }),
    'environment.read': () => 'from the environment',
    'time.wait': ({ ms }) => ({ nowMs: (nowMs += ms === 0 ? 0 : 3_600_000) }),
    'conf.read': () => {
      if (!CONF.ok) throw new Error(JSON.stringify(CONF.fault));
      return CONF.value;
    },
    'cluster.status': () => ok(STATUS),
    'corosync.reload': () => ok({ outcome: 'done', changes: [], warnings: [] }),
    'fence.history': () => ok({ entries: [fence('done'), fence('failed')] }),
    'fence.status': () => ok({ targets: [], paths: [] }),
    'attribute.query': () => ok({ attributes: [ATTRIBUTE] }),
    'agent.list': () => ok({ agents: ['ocf:pacemaker:Dummy'] }),
    'agent.metadata': () => ok({ xml: '<resource-agent/>' }),
    'agent.validate': () => ({ rc: 6, reason: 'no address', output: 'ip is required\n' }),
    'resource.run': () => ok({ rc: 0, reason: '', output: '' }),
    'ticket.change': () => ok({ warnings: [] }),
    'resource.cleanup': () => ok({ version: '0.1.0', storedOn: [], durable: true, warnings: [] }),
    ...{ 'fence.request': done, 'fence.confirm': done, 'fence.drill': done, 'fence.cleanup': done },
    ...{ 'attribute.update': done, 'attribute.refresh': done },
    ...{ 'resource.fail': done, 'quorum.expect': done, 'quorum.unblock': done },
  };
  return Object.assign(cluster, { answers });
}
