/** A pair on which the database of a recipe runs. */
import type { RecipeGoal } from '#src/workloads/common/plan.js';

export const NODES = ['haone', 'hatwo'];
export const CONF = `totem {\nversion: 2\n}\nnodelist {\n${NODES.map((name, index) => `node {\nring0_addr: 192.0.2.${index + 1}\nname: ${name}\nnodeid: ${index + 1}\n}\n`).join('')}}\n`;

export const GOAL: RecipeGoal = {
  replicated: 'db',
  clone: 'db-clone',
  dependents: [],
  replica: { kind: 'postgres', psql: 'psql' },
};

export type ClusterState = {
  readonly promoted?: string;
  readonly peerScore?: string;
  readonly peerAttribute?: string;
  readonly property?: string;
  readonly startCode?: number;
  readonly constraints?: string;
};

/** Returns a CIB in which the clone of the plan already runs. */
export function cibText(state: ClusterState): string {
  const {
    promoted = 'haone',
    peerScore = '10',
    peerAttribute = 'x',
    property = 'x',
    startCode = 0,
  } = state;
  const pair = (id: string, name: string, value: string): string =>
    `<nvpair id="${id}" name="${name}" value="${value}"/>`;
  const states = NODES.map((name, index) => {
    const [task, code] = name === promoted ? ['promote', 0] : ['start', startCode];
    return `<node_state id="${index + 1}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="t${index}"><instance_attributes id="a${index}">${pair(`s${index}`, 'master-db', peerScore)}${name === promoted ? '' : pair('p', peerAttribute, 'true')}</instance_attributes></transient_attributes>
      <lrm id="l${index}"><lrm_resources><lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
        <lrm_rsc_op id="db_last_0" operation="${task}" operation_key="db_${task}_0" call-id="1" rc-code="${code}" op-status="0" interval="0" transition-key="1:1:0:x"/>
      </lrm_resource></lrm_resources></lrm></node_state>`;
  });
  return `<cib have-quorum="1" admin_epoch="0" epoch="7" num_updates="0" validate-with="pacemaker-3.7"><configuration>
    <crm_config><cluster_property_set id="o">${pair('o1', property, 'false')}</cluster_property_set></crm_config>
    <nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"/></nodes>
    <resources><primitive id="pdu" class="stonith" type="fence_dummy"/>
      <clone id="db-clone"><meta_attributes id="m">${pair('m1', 'promotable', 'true')}</meta_attributes>
      <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/></clone></resources>
    <constraints>${state.constraints ?? ''}</constraints></configuration><status>${states.join('')}</status></cib>`;
}
