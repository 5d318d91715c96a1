import t from 'tap';
import {
  clusterOption,
  type Configuration,
  describeCibFault,
  instanceAttributesOf,
  metaAttributesOf,
  readCib,
  readConfiguration,
  readCibStatus,
  statusToXml,
  mergeNvSets,
} from '@holdfast/cib';
import { cibWith, COLLECTIONS, primitive } from './support/cases.js';

function read(configuration: string): Configuration {
  return readConfiguration(cibWith(configuration)).configuration;
}

function faultsOf(configuration: string): readonly string[] {
  return readConfiguration(cibWith(configuration)).faults.map(describeCibFault);
}

function pairs(tag: string, id: string, values: Record<string, string>, attributes = ''): string {
  const inside = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<${tag} id="${id}" ${attributes}>${inside.join('')}</${tag}>`;
}

for (const { name: collection, skip, countMin, cases } of COLLECTIONS) {
  void t.test(`every ${collection} CIB is parsed completely`, { skip }, (t) => {
    const all = cases();
    for (const { name, text } of all) {
      const got = readCib(text);
      if (!got.ok) {
        t.fail(`${name}: ${JSON.stringify(got.fault)}`);
        continue;
      }
      const { root, cib } = got.value;
      const { configuration, status } = cib;
      const written = [...text.matchAll(/<node [^>]*uname=/g)].length;
      if (configuration.nodes.length !== written) t.fail(`${name}: the XML has ${written} nodes`);
      const again = readCibStatus({ ...root, children: [statusToXml(status)] });
      if (JSON.stringify(again) !== JSON.stringify(status))
        t.fail(`${name}: the status changes in a round trip`);
    }
    t.ok(all.length >= countMin, `${all.length} CIBs`);
    t.end();
  });
}

void t.test('a primitive overrides its template', (t) => {
  const { resources } = read(`<resources>
    <template id="T" class="ocf" provider="heartbeat" type="IPaddr2">
      ${pairs('instance_attributes', 'T-i', { ip: '10.0.0.1', nic: 'eth0' })}
      ${pairs('meta_attributes', 'T-m', { 'resource-stickiness': '5', priority: '7' })}
      <operations>
        <op id="T-start" name="start" interval="0" timeout="33"/>
        <op id="T-mon" name="monitor" interval="10"/>
        <op id="T-mon-p" name="monitor" interval="9" role="Promoted"/>
      </operations>
    </template>
    <primitive id="ip" template="T">
      ${pairs('instance_attributes', 'ip-i', { ip: '10.0.0.2' })}
      ${pairs('meta_attributes', 'ip-m', { priority: '8' })}
      <operations><op id="ip-mon" name="monitor" interval="30" role="Started"/></operations>
    </primitive></resources>`);
  const [ip] = resources;
  if (ip?.kind !== 'primitive') {
    t.fail('expected a primitive');
    t.end();
    return;
  }
  t.strictSame(ip.agent, { class: 'ocf', provider: 'heartbeat', type: 'IPaddr2' });
  t.strictSame(Object.fromEntries(instanceAttributesOf(ip)), { ip: '10.0.0.2', nic: 'eth0' });
  t.strictSame(Object.fromEntries(mergeNvSets(ip.meta)), {
    priority: '8',
    'resource-stickiness': '5',
  });
  t.strictSame(
    ip.operations.map(({ id }) => id),
    ['ip-mon', 'T-start', 'T-mon-p'],
    'an op replaces a template op with the same name and role, regardless of interval',
  );
  t.end();
});

void t.test('references to sets, pairs, rules and operations are resolved', (t) => {
  const configuration = read(`<resources>
    ${primitive(
      'a',
      `${pairs('instance_attributes', 'shared', { x: '1' })}
       <operations id="ops"><op id="a-mon" name="monitor" interval="5"/></operations>`,
    )}
    ${primitive(
      'b',
      `<instance_attributes id-ref="shared"/>
       <instance_attributes id="b-i"><nvpair id-ref="shared-x" name="y"/></instance_attributes>
       <operations id-ref="ops"/>`,
    )}</resources>
    <constraints>
      <rsc_location id="l1" rsc="a"><rule id="r" score="5"><expression id="e" attribute="k" operation="defined"/></rule></rsc_location>
      <rsc_location id="l2" rsc="b"><rule id-ref="r"/></rsc_location>
    </constraints>`);
  const [, b] = configuration.resources;
  if (b?.kind !== 'primitive') {
    t.fail('expected a primitive');
    t.end();
    return;
  }
  t.strictSame(Object.fromEntries(instanceAttributesOf(b)), { x: '1', y: '1' });
  t.strictSame(
    b.operations.map(({ id }) => id),
    ['a-mon'],
  );
  const [, second] = configuration.constraints;
  t.match(second, { kind: 'location', rules: [{ id: 'r', score: '5' }] });
  t.end();
});

void t.test('legacy syntax keeps its meaning', (t) => {
  const configuration = read(`
    <crm_config>${pairs('cluster_property_set', 'cib-bootstrap-options', {
      no_quorum_policy: 'freeze',
      stonith_enabled: 'off',
      'default-resource-stickiness': '100',
      default_action_timeout: '45s',
    })}</crm_config>
    <nodes><node id="1" uname="n1" type="normal"/><node id="2" uname="gw" type="ping"/></nodes>
    <resources>
      <master id="ms"><meta_attributes id="ms-m"><nvpair id="ms-mm" name="master-max" value="1"/></meta_attributes>
        ${primitive('drbd', '<operations><op id="o" name="monitor" interval="10" role="Master"><instance_attributes id="oi"><nvpair id="oit" name="timeout" value="7"/><nvpair id="oid" name="depth" value="1"/></instance_attributes></op></operations>')}
      </master>
      <primitive id="fence" class="stonith" type="fence_x">${pairs('instance_attributes', 'f', {
        pcmk_off_cmd: 'cut',
        pcmk_arg_map: 'port:plug',
      })}</primitive>
      <primitive id="old" class="upstart" type="x"/>
    </resources>
    <constraints>
      <rsc_location id="two" rsc="drbd">
        <rule id="r1" score="1"/><rule id="r2" score="2"/>
      </rsc_location>
      <rsc_location id="life" rsc="drbd" node="n1" score="9"><lifetime><rule id="lr"><date_expression id="ld" operation="lt" end="2020-01-01"/></rule></lifetime></rsc_location>
      <rsc_order id="o1" first="a" then="b" score="0"/><rsc_order id="o2" first="a" then="b" score="5"/>
    </constraints>`);
  t.equal(clusterOption(configuration, 'no-quorum-policy'), 'freeze');
  t.equal(clusterOption(configuration, 'stonith-enabled'), false);
  const [ms, fence] = configuration.resources;
  if (ms?.kind !== 'clone' || ms.child.kind !== 'primitive') {
    t.fail('expected a clone');
    t.end();
    return;
  }
  t.equal(ms.promotable, true);
  t.equal(metaAttributesOf(configuration, ms).get('promotable'), 'true');
  t.equal(metaAttributesOf(configuration, ms.child, {}, [ms]).get('resource-stickiness'), '100');
  const [op] = ms.child.operations;
  t.strictSame(Object.fromEntries(mergeNvSets(op?.instance ?? [])), { depth: '1' });
  if (fence?.kind !== 'primitive') {
    t.fail('expected a fence device');
    t.end();
    return;
  }
  t.strictSame(Object.fromEntries(instanceAttributesOf(fence)), {
    pcmk_off_action: 'cut',
    pcmk_host_argument: 'plug',
  });
  t.equal(configuration.resources.length, 2, 'resources of a removed agent class are ignored');
  t.strictSame(
    configuration.nodes.map(({ name, kind }) => `${name} ${kind}`),
    ['n1 member', 'gw member'],
  );
  t.strictSame(
    configuration.constraints.map((each) =>
      each.kind === 'location'
        ? `${each.id} ${each.node ?? '-'} ${each.rules.map(({ score }) => score).join()}`
        : `${each.id} ${each.kind === 'order' ? each.orderKind : ''}`,
    ),
    ['two - 1', 'two - 2', 'life - 9', 'o1 Optional', 'o2 Mandatory', 'ping-node-2 gw '],
  );
  t.end();
});

void t.test('the set with the higher score takes precedence, then the later set', (t) => {
  const set = (id: string, value: string, score = ''): string =>
    pairs('meta_attributes', id, { priority: value }, score);
  const value = (...sets: string[]): string | undefined => {
    const [resource] = read(`<resources>${primitive('a', sets.join(''))}</resources>`).resources;
    return mergeNvSets(resource?.meta ?? []).get('priority');
  };
  t.equal(value(set('x', '1'), set('y', '2')), '2', 'the later set wins');
  t.equal(value(set('x', '1', 'score="3"'), set('y', '2')), '1', 'the higher score wins');
  t.equal(
    value(set('x', '#default'), set('y', '2')),
    undefined,
    '#default removes the value of a higher-precedence set',
  );
  t.equal(
    value(set('x', '2'), set('y', '#default')),
    '2',
    '#default does not remove the value of a lower-precedence set',
  );
  t.equal(
    value(
      '<meta_attributes id="x"><nvpair id="1" name="priority" value="1"/><nvpair id="2" name="priority" value="2"/></meta_attributes>',
    ),
    '1',
    'within a set, the first pair wins',
  );
  t.equal(
    value(
      set('x', '1'),
      '<meta_attributes id="y"><nvpair id="n" name="priority"/></meta_attributes>',
    ),
    '1',
    'a pair without a value is ignored',
  );
  const bootstrap = read(`<crm_config>
      ${pairs('cluster_property_set', 'cib-bootstrap-options', { 'batch-limit': '1' })}
      ${pairs('cluster_property_set', 'other', { 'batch-limit': '2' }, 'score="INFINITY"')}
    </crm_config>`);
  t.equal(
    clusterOption(bootstrap, 'batch-limit'),
    1,
    'cib-bootstrap-options has the highest precedence',
  );
  t.end();
});

void t.test('a set with an invalid rule is ignored', (t) => {
  const rules = [
    '<rule id="r"><strange id="s"/></rule>',
    '<rule id="r" boolean-op="xor"/>',
    '<rule id-ref="nowhere"/>',
    '<rule id="r"><rule id-ref="r"/></rule>',
  ];
  for (const rule of rules) {
    const set = `<meta_attributes id="m">${rule}<nvpair id="n" name="priority" value="1"/></meta_attributes>`;
    const cib = `<resources>${primitive('a', set)}</resources>`;
    const [resource] = read(cib).resources;
    t.equal(mergeNvSets(resource?.meta ?? []).get('priority'), undefined, rule);
    t.ok(faultsOf(cib).length > 0, `${rule}: reported`);
  }
  t.end();
});
