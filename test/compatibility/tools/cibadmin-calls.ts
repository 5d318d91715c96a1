/** Generates the options of `cibadmin`, with XML that is valid or has one mistake. */
import type { Prng } from '@holdfast/base';
import { AGENT } from './configurations.ts';
import { happens, pick } from './random.ts';

const OBJECTS: readonly (readonly [section: string, xml: string])[] = [
  ['resources', `<primitive id="new" ${AGENT}/>`],
  ['resources', `<primitive id="mail" ${AGENT} description="changed"/>`],
  ['resources', '<primitive id="cart"/>'],
  ['resources', `<group id="shop"><primitive id="new" ${AGENT}/></group>`],
  ['resources', `<resources><clone id="news"><primitive id="new" ${AGENT}/></clone></resources>`],
  [
    'resources',
    '<op id="web-monitor" name="monitor" interval="20s" on-fail="restart" role="Started"/>',
  ],
  ['resources', '<nvpair id="web-utilization-cpu" name="cpu" value="value++"/>'],
  [
    'resources',
    '<primitive id="web"><meta_attributes id="more" score="30"><nvpair id="more-p" name="priority" value="value+=2"/></meta_attributes></primitive>',
  ],
  [
    'constraints',
    '<rsc_location id="home" rsc="web" node="right" score="100" resource-discovery="never"/>',
  ],
  ['constraints', '<rsc_location id="home" score="score+=5"/>'],
  [
    'constraints',
    '<rsc_location id="new" rsc="mail"><rule id="r" score="5" boolean-op="or"><expression id="e" attribute="rack" operation="eq" value="1" type="string"/></rule></rsc_location>',
  ],
  [
    'constraints',
    '<rsc_order id="after" first="mail" then="web" kind="Optional" first-action="start" symmetrical="false"/>',
  ],
  [
    'constraints',
    '<rsc_colocation id="near" rsc="mail" with-rsc="dbs" with-rsc-role="Promoted" score="INFINITY"/>',
  ],
  [
    'constraints',
    '<rsc_order id="new"><resource_set id="s" sequential="true"><resource_ref id="web"/><resource_ref id="mail"/></resource_set></rsc_order>',
  ],
  ['constraints', '<rsc_ticket id="site" rsc="mail" ticket="west" loss-policy="stop"/>'],
  ['constraints', '<constraints/>'],
  ['nodes', '<node id="4" uname="fourth" type="member"/>'],
  [
    'crm_config',
    '<cluster_property_set id="cib-bootstrap-options"><nvpair id="delay" name="cluster-delay" value="30s"/></cluster_property_set>',
  ],
  [
    'rsc_defaults',
    '<meta_attributes id="rsc_defaults-options"><nvpair id="limit" name="migration-threshold" value="3"/></meta_attributes>',
  ],
  ['tags', '<tag id="front"><obj_ref id="mail"/></tag>'],
  ['alerts', '<alert id="new" path="/bin/true"><recipient id="to" value="root"/></alert>'],
  ['acls', '<acl_role id="new"><acl_permission id="p" kind="deny" reference="web"/></acl_role>'],
  ['status', '<node_state id="2" expected="down"/>'],
  ['cib', '<cib admin_epoch="admin_epoch++"/>'],
];

const XPATHS = [
  '//constraints',
  '//rsc_location',
  "//primitive[@id='mail']",
  "//group[@id='shop']",
  "//nvpair[@name='target-role']",
  '//op',
  '//op/@interval',
  '//nothing',
];

function mistyped(random: Prng, xml: string): string {
  const attributes = [...xml.matchAll(/ ([\w-]+)="([^"]*)"/g)];
  if (attributes.length === 0) return xml;
  const [whole, name = '', value = ''] = pick(random, attributes);
  const values = ['', value.slice(0, -1), value.toUpperCase(), value.toLowerCase(), `1 ${value}`];
  return xml.replace(
    whole,
    pick(random, ['', ` ${name}s="${value}"`, ...values.map((each) => ` ${name}="${each}"`)]),
  );
}

function patch(random: Prng, section: string, xml: string): string {
  const path = `/cib/configuration/${section}`;
  const change = pick(random, [
    `<change operation="create" path="${path}" position="0">${xml}</change>`,
    `<change operation="delete" path="${path}/primitive[@id='mail']"/>`,
  ]);
  return `<diff format="2">${change}</diff>`;
}

export function cibadminOptions(random: Prng): readonly (readonly string[])[] {
  const force = happens(random, 0.8) ? [['--force']] : [];
  if (happens(random, 0.04)) return [[pick(random, ['--erase', '--bump', '--upgrade'])], ...force];
  const xpath = ['--xpath', pick(random, XPATHS)];
  if (happens(random, 0.1)) return [[pick(random, ['--delete', '--delete-all'])], xpath, ...force];
  const [section, valid] = pick(random, OBJECTS);
  const xml = happens(random, 0.35) ? mistyped(random, valid) : valid;
  if (happens(random, 0.07)) return [['--patch'], ['-X', patch(random, section, xml)]];
  const command = pick(random, [
    '--create',
    '--create',
    '--modify',
    '-Mc',
    '--replace',
    '--delete',
  ]);
  const unusual = pick(random, [[], [], xpath, ['-o', 'configuration'], ['-o', 'nodes']]);
  return [[command], happens(random, 0.7) ? ['-o', section] : unusual, ['-X', xml]];
}
