import t from 'tap';
import {
  describeCibFault,
  emptyCib,
  readConfiguration,
  setCibClusterProperty,
  unreadableOptionValues,
  verifyConfiguration,
} from '@holdfast/cib';
import { cibWith, primitive } from './support/cases.js';

void t.test('Kine must not be open to local users by default', (t) => {
  const errorsWith = (name: string, value: string): readonly string[] => {
    const parameters = `<instance_attributes id="i"><nvpair id="n" name="${name}" value="${value}"/></instance_attributes>`;
    const kine = `<primitive id="k" class="ocf" provider="holdfast" type="kine">${parameters}</primitive>`;
    return verifyConfiguration(cibWith(`<resources><clone id="c">${kine}</clone></resources>`))
      .filter(({ severity }) => severity === 'error')
      .map(describeCibFault);
  };
  t.match(errorsWith('options', '--debug'), [/^k: .*every local user.*listen_address=unix:/]);
  t.same(errorsWith('listen_address', '127.0.0.1:2379'), []);
  t.same(errorsWith('client_ca_file', '/ca.crt'), []);
  t.same(errorsWith('options', '--listen-address unix:///k'), []);
  t.end();
});

void t.test('errors are reported, and parsing continues', (t) => {
  const dummy = primitive('a');
  const table: readonly [configuration: string, fault: RegExp][] = [
    [`<resources>${dummy}${dummy}</resources>`, /^a: id="a": is used twice/],
    [
      '<resources><primitive id="x" class="ocf" provider="p"/></resources>',
      /^x: type="": is missing/,
    ],
    ['<resources><primitive id="x" template="T"/></resources>', /^x: template="T": there is no/],
    ['<resources><group id="g"/></resources>', /^g: a group needs at least one/],
    ['<resources><clone id="c"/></resources>', /^c: a clone must contain/],
    ['<resources><thing id="c"/></resources>', /^c: <thing> is not a valid resource type/],
    ['<resources><bundle id="b"><rkt image="i"/></bundle></resources>', /^b: a bundle needs/],
    [
      `<resources>${primitive('a', '<meta_attributes id-ref="none"/>')}</resources>`,
      /id-ref="none": must refer to exactly one/,
    ],
    [
      '<constraints><rsc_location id="l" rsc="a" node="n" score="much"/></constraints>',
      /^l: score="much": expected/,
    ],
    [
      '<constraints><rsc_location id="l" node="n" score="1"/></constraints>',
      /^l: rsc="": is missing/,
    ],
    [
      '<constraints><rsc_location id="l" rsc="a" role="Boss" node="n" score="1"/></constraints>',
      /^l: role="Boss": expected/,
    ],
    [
      '<constraints><rsc_colocation id="c" rsc="a" score="1"/></constraints>',
      /^c: with-rsc="": is missing/,
    ],
    [
      '<constraints><rsc_order id="o" first="a" then="b" kind="mandatory"/></constraints>',
      /^o: kind="mandatory": expected Mandatory/,
    ],
    [
      '<constraints><rsc_order id="o" first="a" then="b" symmetrical="maybe"/></constraints>',
      /symmetrical="maybe": expected true/,
    ],
    ['<constraints><rsc_ticket id="k" rsc="a"/></constraints>', /^k: ticket="": is missing/],
    [
      '<constraints><rsc_odd id="k"/></constraints>',
      /^k: <rsc_odd> is not a valid constraint type/,
    ],
    ['<nodes><node id="1" uname=""/></nodes>', /^1: uname="": is missing/],
    [
      '<fencing-topology><fencing-level id="f" target="n" index="10" devices="d"/></fencing-topology>',
      /^f: index="10": expected a level/,
    ],
    [
      '<fencing-topology><fencing-level id="f" index="1" devices="d"/></fencing-topology>',
      /^f: target="": specifies no target/,
    ],
  ];
  for (const [configuration, fault] of table) {
    const { faults } = readConfiguration(cibWith(`${configuration}<tags><tag id="t"/></tags>`));
    t.ok(
      faults.some((each) => fault.test(describeCibFault(each))),
      `${String(fault)} in ${faults.map(describeCibFault).join('; ')}`,
    );
  }
  const { configuration } = readConfiguration(
    cibWith(`<resources><odd id="o"/>${dummy}</resources><constraints>
      <rsc_location id="bad" rsc="a" node="n" score="x"/><rsc_location id="good" rsc="a" node="n" score="10abc"/></constraints>`),
  );
  t.equal(configuration.resources.length, 1);
  t.match(
    configuration.constraints,
    [{ id: 'good', score: 10 }],
    'the invalid constraint is ignored',
  );
  t.end();
});

void t.test('runaway expansion of rule references is cut off', (t) => {
  const rule = (n: number): string =>
    `<rule id="r${n}">${`<rule id-ref="r${n + 1}"/>`.repeat(10)}</rule>`;
  const location = (n: number): string =>
    `<rsc_location id="l${n}" rsc="a">${rule(n)}</rsc_location>`;
  const many = Array.from({ length: 12 }, (_, n) => location(n)).join('');
  const { configuration, faults } = readConfiguration(
    cibWith(`<constraints>${many}</constraints>`),
  );
  t.equal(configuration.constraints.length, 12);
  t.ok(faults.some(({ what }) => /circular|too long/.test(what)));
  t.end();
});

const FENCED = '<primitive id="shot" class="stonith" type="fence_x"/>';

void t.test('likely mistakes are reported with a fix', (t) => {
  const property = (name: string, value: string): string =>
    `<crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="p" name="${name}" value="${value}"/></cluster_property_set></crm_config>`;
  const web = (inside: string): string =>
    `<resources>${FENCED}${primitive('web', inside)}</resources>`;
  const meta = (name: string, value: string): string =>
    web(
      `<meta_attributes id="m"><nvpair id="p" name="${name}" value="${value}"/></meta_attributes>`,
    );
  const ops = (inside: string): string => web(`<operations>${inside}</operations>`);
  const nodes = (...names: string[]): string =>
    `<nodes>${names.map((name, at) => `<node id="${at}" uname="${name}"/>`).join('')}</nodes>`;
  const table: readonly [configuration: string, fault: RegExp, severity: string][] = [
    [
      property('no-quorum-polcy', 'stop'),
      /unknown property; did you mean no-quorum-policy\?/,
      'warning',
    ],
    [property('no-quorum-policy', 'halt'), /"halt": expected one of stop, freeze/, 'error'],
    [property('stonith-timeout', 'soon'), /"soon": expected a duration/, 'error'],
    [property('fencing-timeout', 'soon'), /"soon": expected a duration/, 'error'],
    [property('batch-limit', 'many'), /"many": expected an integer/, 'error'],
    [property('symmetric-cluster', 'perhaps'), /"perhaps": expected true or false/, 'error'],
    [meta('resource-stickyness', '5'), /did you mean resource-stickiness\?/, 'warning'],
    [meta('resource-stickiness', 'very'), /"very": expected a number, INFINITY/, 'error'],
    [meta('target-role', 'Running'), /expected one of Started, Stopped/, 'error'],
    [
      ops('<op id="o" name="monitor" interval="soon"/>'),
      /^o: interval="soon": expected a duration/,
      'error',
    ],
    [
      ops('<op id="o" name="monitor" interval="9" timout="3"/>'),
      /did you mean timeout\?/,
      'warning',
    ],
    [
      ops(
        '<op id="o" name="monitor" interval="10"/><op id="q" name="monitor" interval="10s" role="Promoted"/>',
      ),
      /^q: interval="10s": o has the same name and interval/,
      'warning',
    ],
    [ops('<op id="o" name="start" interval="10"/>'), /only monitor can be recurring/, 'warning'],
    [
      ops('<op id="o" name="stop" interval="0" on-fail="ignore"/>'),
      /can run on two nodes/,
      'warning',
    ],
    [
      `${web('')}<constraints><rsc_location id="l" rsc="wbe" node="n" score="1"/></constraints>`,
      /^l: rsc="wbe": there is no resource with this id; did you mean web\?/,
      'error',
    ],
    [
      `${web('')}<constraints><rsc_colocation id="c" rsc="web" with-rsc="db" score="1"/></constraints>`,
      /^c: with-rsc="db": there is no resource/,
      'error',
    ],
    [
      `${web('')}<constraints><rsc_order id="o"><resource_set id="s"><resource_ref id="nope"/></resource_set></rsc_order></constraints>`,
      /^o: resource_ref="nope": there is no resource/,
      'error',
    ],
    [
      `${nodes('haone', 'hatwo')}${web('')}<constraints><rsc_location id="l" rsc="web" node="haoen" score="1"/></constraints>`,
      /^l: node="haoen": no node with this name has been seen yet; did you mean haone\?/,
      'warning',
    ],
    [nodes('a', 'A'), /^1: uname="A": two nodes have this name/, 'error'],
    [
      `${web('')}<fencing-topology><fencing-level id="f" target="n" index="1" devices="shut"/></fencing-topology>`,
      /^f: devices="shut": there is no fence device with this id; did you mean shot\?/,
      'error',
    ],
    [
      `${nodes('a', 'b', 'c')}${property('no-quorum-policy', 'ignore')}`,
      /both partitions of a split cluster would run all resources/,
      'warning',
    ],
  ];
  for (const [configuration, fault, severity] of table) {
    const faults = verifyConfiguration(cibWith(configuration));
    const found = faults.find((each) => fault.test(describeCibFault(each)));
    t.equal(
      found?.severity,
      severity,
      `${String(fault)} in ${faults.map(describeCibFault).join('; ')}`,
    );
  }
  t.end();
});

void t.test(
  'a valid configuration has no errors, and characters invalid in XML are reported',
  (t) => {
    t.strictSame(verifyConfiguration(emptyCib()), []);
    const sound = `<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources>${FENCED}
    <primitive id="two" class="stonith" type="fence_x"><instance_attributes id="i">
      <nvpair id="d" name="pcmk_delay_base" value="a:5s;b:0"/></instance_attributes></primitive>
    <group id="g">${primitive('web')}</group></resources>
    <tags><tag id="all"><obj_ref id="g"/></tag></tags>
    <constraints><rsc_location id="l" rsc="all" node="A" score="INFINITY"/></constraints>`;
    t.strictSame(verifyConfiguration(cibWith(sound)), []);
    const odd = setCibClusterProperty(emptyCib(), 'cluster-name', 'a\u0000b');
    t.match(verifyConfiguration(odd).map(describeCibFault), [
      /contains characters that are not allowed in XML/,
    ]);
    t.end();
  },
);

void t.test('instances and replicas above the limit are reported', (t) => {
  const clone = (max: number): string =>
    `<resources><clone id="c"><meta_attributes id="m"><nvpair id="x" name="clone-max" value="${max}"/></meta_attributes>${primitive('a')}</clone></resources>`;
  const bundle = (replicas: number): string =>
    `<resources><bundle id="b"><podman image="i" replicas="${replicas}"/></bundle></resources>`;
  const table: readonly [configuration: string, fault: string | undefined][] = [
    [clone(250), undefined],
    [clone(251), 'x: clone-max="251": only 250 will be created and the rest will be ignored'],
    [bundle(100), undefined],
    [bundle(101), 'b: replicas="101": only 100 will be created and the rest will be ignored'],
  ];
  for (const [configuration, fault] of table) {
    const faults = verifyConfiguration(cibWith(configuration)).map(describeCibFault);
    const named = faults.find((each) => each.includes('will be created'));
    t.equal(named?.split(';')[0], fault, configuration);
  }
  t.end();
});

void t.test('ignored or misinterpreted values are listed for the status display', (t) => {
  const rows: readonly [inside: string, fault: RegExp][] = [
    [
      '<nodes><node id="1" uname="haone"><instance_attributes id="n"><nvpair id="s" name="standby" value="maybe"/></instance_attributes></node></nodes>',
      /^s: standby="maybe": expected true or false/,
    ],
    [
      '<resources><bundle id="b"><podman image="x" replicas="two"/></bundle></resources>',
      /^b: replicas="two": expected an integer/,
    ],
    [
      '<constraints><rsc_location id="l" rsc="a" node="haone" score="-INF"/></constraints>',
      /^l: score="-INF": expected a number, INFINITY/,
    ],
    [
      '<constraints><rsc_order id="o" first="a" then="b" first-action="Promote"/></constraints>',
      /^o: first-action="Promote": expected one of start, stop/,
    ],
    [
      '<constraints><rsc_colocation id="c" rsc="a" with-rsc="b" score="1" influence="some"/></constraints>',
      /^c: influence="some": expected true or false/,
    ],
    [
      '<constraints><rsc_ticket id="t" rsc="a" ticket="x" loss-policy="panic"/></constraints>',
      /^t: loss-policy="panic": expected one of stop, demote/,
    ],
    [
      '<crm_config><cluster_property_set id="p"><nvpair id="q" name="stonith-timeout" value="soon"/></cluster_property_set></crm_config>',
      /"soon": expected a duration/,
    ],
  ];
  for (const [inside, fault] of rows) {
    const cib = cibWith(inside);
    const [found] = unreadableOptionValues(cib).map(describeCibFault);
    t.match(found, fault);
    t.equal(unreadableOptionValues(cib), unreadableOptionValues(cib), 'the result is cached');
  }
  t.end();
});

void t.test('an unreachable bundle is an error, because it is ignored', (t) => {
  const bundle = (network: string): string =>
    `<resources><bundle id="b"><podman image="i"/>${network}${primitive('a')}</bundle></resources>`;
  const errors = (network: string): readonly string[] =>
    verifyConfiguration(cibWith(bundle(network)))
      .filter(({ severity }) => severity === 'error')
      .map(describeCibFault);
  t.match(errors(''), [/^b: .*a is unreachable inside/]);
  t.same(errors('<network control-port="3121"/>'), []);
  t.end();
});
