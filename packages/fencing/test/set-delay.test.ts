/** Tests how `crm fence race --set` writes a delay into the CIB. */
import { clusterOption, readConfiguration } from '@holdfast/cib';
import { readFencingConfig, withSafeFenceDelay } from '@holdfast/fencing';
import t from 'tap';
import type { FenceDelayChange } from '#src/safe-delay.js';
import { cibWith } from './support/cib.ts';

const BASE = 'pcmk_delay_base';
const PRIORITY = { device: null, name: 'priority-fencing-delay', value: '9s' };
const SET_BASE = { device: 'pdu', name: BASE, value: 'a:9s' };
const DELETE_DELAY = { device: 'pdu', name: 'delay', value: null };

const values = (id: string, name: string, value: string, rule = '') =>
  `<instance_attributes id="${id}">${rule}<nvpair id="${id}-v" name="${name}" value="${value}"/></instance_attributes>`;
const stonith = (id: string, content = '') =>
  `<primitive id="${id}" class="stonith" type="fence-pdu">${content}</primitive>`;
const rule = (operation: string) =>
  `<rule id="r" score="0"><expression id="e" attribute="x" operation="${operation}"/></rule>`;

function apply(resources: string, changes: FenceDelayChange[], properties = '') {
  const cib = cibWith(`<crm_config>${properties}</crm_config><resources>${resources}</resources>`);
  return withSafeFenceDelay(cib, { shortestMs: 9000, commands: [], changes });
}

void t.test('only the named parameters of the named device change', (t) => {
  const rows: [string, string, FenceDelayChange[], object[]][] = [
    ['no parameters yet', stonith('bmc') + stonith('pdu'), [SET_BASE], [{}, { [BASE]: 'a:9s' }]],
    [
      'a device in a group',
      `<group id="g"><!-- note -->${stonith('pdu', values('s', 'delay', '3'))}</group>`,
      [SET_BASE, DELETE_DELAY],
      [{ [BASE]: 'a:9s' }],
    ],
    [
      'a set with a rule is left alone',
      stonith('pdu', values('ruled', 'ip', 'x', rule('defined'))),
      [SET_BASE],
      [{ [BASE]: 'a:9s' }],
    ],
  ];
  for (const [why, resources, changes, expected] of rows) {
    const result = apply(resources, changes);
    const config = result.ok && readFencingConfig(readConfiguration(result.value).configuration);
    t.strictSame(config && config.devices.map(({ parameters }) => parameters), expected, why);
  }
  const hasNewSet = (content: string) =>
    JSON.stringify(apply(stonith('pdu', content), [SET_BASE])).includes('"pdu-delay"');
  t.strictSame(
    ['', values('s', 'ip', 'x')].map(hasNewSet),
    [true, false],
    'an existing set is used',
  );
  t.end();
});

void t.test('a priority delay is a cluster property', (t) => {
  const result = apply('', [PRIORITY]);
  const read = result.ok && readConfiguration(result.value);
  t.equal(read && clusterOption(read.configuration, 'priority-fencing-delay'), 9000);
  t.end();
});

void t.test('a change that another attribute set would override is refused', (t) => {
  const twice = (name: string) =>
    values('s', name, '4') + values('ruled', name, '3', rule('not_defined'));
  const overridden = (name: string) => stonith('pdu', twice(name));
  const property = twice(PRIORITY.name).replaceAll('instance_attributes', 'cluster_property_set');
  for (const [result, fault] of [
    [apply(overridden(BASE), [SET_BASE]), /^pcmk_delay_base of pdu comes .* set it to a:9s there/],
    [apply(overridden('delay'), [DELETE_DELAY]), /^delay of pdu comes .* delete it there/],
    [apply('', [SET_BASE]), /^pcmk_delay_base of pdu /],
    [apply('', [PRIORITY], property), /^priority-fencing-delay of the cluster comes /],
  ] as const)
    t.match(result, { ok: false, fault });
  t.end();
});

void t.test('no delay is set before every level has been drilled', (t) => {
  const commands = ['crm fence drill a --really'];
  t.match(withSafeFenceDelay(cibWith(''), { shortestMs: null, commands, changes: [] }), {
    fault: 'first run crm fence drill a --really',
  });
  t.end();
});
