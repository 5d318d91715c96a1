/** Tests that cached verification results for unchanged objects match a full verification of the document. */
import {
  applyCibChange,
  changeChild,
  cibChangeBetween,
  cibConfigurationElement,
  parseXml,
  verifyConfiguration,
  type XmlElement,
} from '@holdfast/cib';
import t from 'tap';

const OPS = `<operations><op id="ID-m" name="monitor" interval="10s" on-fail="fence" colour="red"/>
<op id="ID-s" name="stop" interval="5000" on-fail="ignore" depth="3"/></operations>`;
const META = `<meta_attributes id="ID-meta"><nvpair id="ID-mt" name="migration-threshold" value="3"/>
<nvpair id="ID-st" name="resource-stickiness" value="-5"/><nvpair id="ID-i" name="interleave" value="si"/></meta_attributes>`;

function primitive(id: string, attribute = ''): string {
  return `<primitive id="${id}" class="ocf" provider="p" type="D" ${attribute}>${OPS}${META}<nonsense/></primitive>`
    .replaceAll('ID', id)
    .replaceAll('\n', '');
}

type Parts = {
  readonly properties?: string;
  readonly defaults?: string;
  readonly resources?: string;
  readonly constraints?: string;
};

function cibOf({
  properties = '',
  defaults = '',
  resources = '',
  constraints = '',
}: Parts): XmlElement {
  const pairs = (text: string): string =>
    text.replaceAll(/(\S+)=(\S+)/g, '<nvpair id="pair-$1" name="$1" value="$2"/>');
  const parsed = parseXml(`<cib><configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">${pairs(properties)}</cluster_property_set></crm_config>
<nodes><node id="1" uname="one"/><node id="2" uname="two"/></nodes>
<resources>${resources}</resources><constraints>${constraints}</constraints>
<rsc_defaults><meta_attributes id="defaults">${pairs(defaults)}</meta_attributes></rsc_defaults>
</configuration></cib>`);
  if (!parsed.ok) throw new Error(parsed.fault.what);
  return parsed.value;
}

const [A, B] = [primitive('a'), primitive('b')];
const BAN = '<rsc_location id="ban" rsc="a" node="one" score="-INFINITY" rolle="x"/>';
const STEPS: readonly (readonly [string, Parts])[] = [
  ['a resource', { resources: A }],
  ['another one', { resources: A + B }],
  ['fencing is off', { properties: 'stonith-enabled=false', resources: A + B }],
  ['failures are forgotten', { defaults: 'failure-timeout=5s', resources: A + B }],
  ['a constraint', { resources: A + B, constraints: BAN }],
  ['what it names is gone', { resources: B, constraints: BAN }],
  ['in a clone', { resources: `<clone id="c">${A}</clone>${B}` }],
  [
    'in a promotable one',
    {
      resources: `<clone id="c"><meta_attributes id="cm"><nvpair id="cp" name="promotable" value="true"/></meta_attributes>${A}</clone>${B}`,
    },
  ],
  ['in a group', { resources: `<group id="g">${A}${B}</group>` }],
  ['one attribute is another', { resources: primitive('a', 'tipe="E"') + B }],
  ['opt-in', { properties: 'symmetric-cluster=false', resources: A + B }],
];

void t.test('incremental verification matches full verification after each change', (t) => {
  let current = cibOf({});
  for (const [what, parts] of STEPS) {
    const next = cibOf(parts);
    const change = cibChangeBetween(
      cibConfigurationElement(current),
      cibConfigurationElement(next),
    );
    const changed = applyCibChange(cibConfigurationElement(current), change);
    if (!changed.ok) throw new Error(what);
    current = changeChild(current, 'configuration', () => changed.value);
    const faults = verifyConfiguration(current);
    t.ok(faults.length > 5, what);
    t.same(faults, verifyConfiguration(next), what);
  }
  t.end();
});
