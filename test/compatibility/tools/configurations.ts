/** Generates small CIBs that have the same objects, but differ in where their values are set. */
import type { Prng } from '@holdfast/base';
import { happens, pick } from './random.ts';

export type Values = Readonly<Record<string, readonly string[]>>;

const BOOLEAN = ['true', 'false'];
export const META: Values = {
  'target-role': ['Started', 'Stopped'],
  'is-managed': BOOLEAN,
  maintenance: BOOLEAN,
  'resource-stickiness': ['0', '100', 'INFINITY'],
};
export const PARAMETERS: Values = { fake: ['1', 'a b', '7'], state: ['/run/a', '/run/b'] };
export const CAPACITY: Values = { cpu: ['1', '4'], memory: ['512', '64'] };
export const NODE_VALUES: Values = {
  standby: ['on', 'off'],
  rack: ['1', '12', 'top'],
  'master-db': ['5', '-INFINITY'],
};
export const PROPERTIES: Values = {
  'maintenance-mode': BOOLEAN,
  'no-quorum-policy': ['stop', 'freeze'],
  'batch-limit': ['3', '10'],
};
export const OPERATION_VALUES: Values = { timeout: ['30s', '2min'] };
export const NODES = ['left', 'right', 'right2'];
export const RESOURCES = 'web mail shop till cart dbs db pools pool one two box boxed'.split(' ');
export const AGENT = 'class="ocf" provider="pacemaker" type="Dummy"';

const sometimes = (random: Prng, odds: number, text: string): string =>
  happens(random, odds) ? text : '';

function pairs(random: Prng, id: string, values: Values): string {
  const pair = ([name, choices]: readonly [string, readonly string[]]): string =>
    `<nvpair id="${id}-${name}" name="${name}" value="${pick(random, choices)}"/>`;
  return Object.entries(values)
    .map((each) => sometimes(random, 0.45, pair(each)))
    .join('');
}

function rule(id: string, end: string, more = '', score = 'INFINITY'): string {
  return `<rule id="${id}-rule" score="${score}">${more}<date_expression id="${id}-date" operation="lt" end="${end}-01-01 00:00:00Z"/></rule>`;
}

/** Returns up to three sets: the usual one, one with a higher score, and one with a rule. */
function sets(random: Prng, tag: string, id: string, values: Values): string {
  const set = (name: string, attributes = '', first = ''): string =>
    `<${tag} id="${name}"${attributes}>${first}${pairs(random, name, values)}</${tag}>`;
  return [
    sometimes(random, 0.7, set(id)),
    sometimes(random, 0.15, set(`${id}-2`, ' score="10"')),
    sometimes(random, 0.08, set(`${id}-3`, ' score="20"', rule(id, '2001'))),
  ].join('');
}

function resources(random: Prng): string {
  const own = (id: string, tag: string, values: Values): string =>
    sets(random, tag, `${id}-${tag}`, values);
  const meta = (id: string): string => own(id, 'meta_attributes', META);
  const primitive = (id: string): string =>
    `<primitive id="${id}" ${happens(random, 0.15) ? 'template="base"' : AGENT}>${meta(id)}
${sometimes(random, 0.05, '<meta_attributes id-ref="shared"/>')}
${own(id, 'instance_attributes', PARAMETERS)}${own(id, 'utilization', CAPACITY)}
<operations><op id="${id}-monitor" name="monitor" interval="10s"/></operations></primitive>`;
  const group = (id: string, ...members: readonly string[]): string =>
    `<group id="${id}">${meta(id)}${members.map(primitive).join('')}</group>`;
  return `<template id="base" ${AGENT}><meta_attributes id="shared">${pairs(random, 'shared', META)}</meta_attributes></template>
${primitive('web')}${primitive('mail')}${group('shop', 'till', 'cart')}
<clone id="dbs">${meta('dbs')}<meta_attributes id="roles"><nvpair id="promotable" name="promotable" value="true"/></meta_attributes>${primitive('db')}</clone>
<clone id="pools">${meta('pools')}${group('pool', 'one', 'two')}</clone>
<bundle id="box">${meta('box')}<podman image="box"/><network control-port="3121"/>${primitive('boxed')}</bundle>`;
}

function move(random: Prng, resource: string, node: string, isBan: boolean): string {
  const id = isBan ? `cli-ban-${resource}-on-${node}` : `cli-prefer-${resource}`;
  const score = isBan ? '-INFINITY' : 'INFINITY';
  const role = resource === 'dbs' ? pick(random, ['Started', 'Promoted']) : 'Started';
  const start = `<rsc_location id="${id}" rsc="${resource}" role="${role}"`;
  if (happens(random, 0.6)) return `${start} node="${node}" score="${score}"/>`;
  const onNode = `<expression id="${id}-expr" attribute="#uname" operation="eq" value="${node}" type="string"/>`;
  const timed = `${start}>${rule(id, pick(random, ['2001', '2201']), onNode, score)}</rsc_location>`;
  // Pacemaker recognizes the parts of its constraints by their IDs.
  return timed
    .replace(/cli-prefer-(\w+)-(rule|expr)/g, 'cli-prefer-$2-$1')
    .replace(`${id}-date`, isBan ? `${id}-lifetime` : `cli-prefer-lifetime-end-${resource}`);
}

function constraints(random: Prng): string {
  return [
    ...['web', 'shop', 'till', 'dbs'].flatMap((id) =>
      [true, false].map((isBan) => move(random, id, pick(random, NODES), isBan)),
    ),
    '<rsc_location id="home" rsc="web" node="left" score="50"/>',
    '<rsc_colocation id="together" rsc="shop" with-rsc="web" score="INFINITY"/>',
    '<rsc_colocation id="near" rsc="web" with-rsc="dbs" score="10"/>',
    '<rsc_order id="after" first="dbs" then="web"/>',
    '<rsc_ticket id="site" rsc="web" ticket="east"/>',
  ]
    .map((each) => sometimes(random, 0.4, each))
    .join('');
}

function history(id: string, task = 'start'): string {
  const key = '1:1:0:00000000-0000-0000-0000-000000000000';
  return `<lrm_resource id="${id}" ${AGENT}><lrm_rsc_op id="${id}_last_0" operation_key="${id}_${task}_0" operation="${task}" transition-key="${key}" transition-magic="0:0;${key}" call-id="6" rc-code="0" op-status="0" interval="0"/></lrm_resource>`;
}

function status(random: Prng): string {
  const places = [['web'], ['mail'], ['till', 'cart'], ['one', 'two']].map((ids) => ({
    ids,
    node: pick(random, [...NODES, '']),
  }));
  const promoted = pick(random, [...NODES, '']);
  const states = NODES.map((name, index) => {
    const id = index + 1;
    const active = places.flatMap(({ ids, node }) => (node === name ? ids : []));
    const values = { ...NODE_VALUES, 'fail-count-web': ['2'] };
    return `<node_state id="${id}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member">
<transient_attributes id="${id}"><instance_attributes id="status-${id}">${pairs(random, `status-${id}`, values)}</instance_attributes></transient_attributes>
<lrm id="${id}"><lrm_resources>${active.map((each) => history(each)).join('')}
${sometimes(random, 0.7, history('db', name === promoted ? 'promote' : 'start'))}</lrm_resources></lrm></node_state>`;
  });
  const ticket = `<tickets><ticket_state id="east" granted="${pick(random, BOOLEAN)}" owner="1"/></tickets>`;
  return states.join('') + sometimes(random, 0.6, ticket);
}

const ACLS = `<acls><acl_role id="reading"><acl_permission id="read-all" kind="read" xpath="/cib"/></acl_role>
<acl_role id="operating"><acl_permission id="write-resources" kind="write" xpath="//resources"/></acl_role>
<acl_target id="reader"><role id="reading"/></acl_target>
<acl_target id="deployer"><role id="reading"/><role id="operating"/></acl_target></acls>`;

export function randomCib(random: Prng): string {
  const nodes = NODES.map(
    (name, index) =>
      `<node id="${index + 1}" uname="${name}">${sets(random, 'instance_attributes', `nodes-${index + 1}`, NODE_VALUES)}
${sets(random, 'utilization', `nodes-${index + 1}-utilization`, CAPACITY)}</node>`,
  );
  const defaults = (tag: string, values: Values): string =>
    sometimes(
      random,
      0.5,
      `<${tag}>${sets(random, 'meta_attributes', `${tag}-options`, values)}</${tag}>`,
    );
  return `<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="5" num_updates="0" have-quorum="1" dc-uuid="1"><configuration>
<crm_config>${sets(random, 'cluster_property_set', 'cib-bootstrap-options', PROPERTIES)}<cluster_property_set id="fixed">
<nvpair id="fencing" name="stonith-enabled" value="false"/><nvpair id="acl" name="enable-acl" value="${pick(random, BOOLEAN)}"/></cluster_property_set></crm_config>
<nodes>${nodes.join('')}</nodes><resources>${resources(random)}</resources><constraints>${constraints(random)}</constraints>
${defaults('rsc_defaults', META)}${defaults('op_defaults', OPERATION_VALUES)}${ACLS}
<tags><tag id="front"><obj_ref id="web"/></tag></tags></configuration><status>${status(random)}</status></cib>`;
}
