import { assert, nodeName } from '@holdfast/base';
import { parseXml, readConfiguration } from '@holdfast/cib';
import {
  deriveSafeFenceDelay,
  type FencingConfig,
  offInFlightMs,
  readFencingConfig,
} from '@holdfast/fencing';
import t from 'tap';
import type { SafeDelayQuestion } from '#src/safe-delay.js';
import { bmc, config, device, deviceOf, level } from './support/device.ts';

/** Each device is an ID followed by parameters. Both nodes get the same levels. */
function derive(
  devices: readonly string[],
  levels: readonly string[],
  times: Record<string, number>,
  priorityDelayMs = 0,
) {
  const resources = devices.map((line) => {
    const [id = '', ...pairs] = `${line} pcmk_host_list=a,b`.split(' ');
    const values = pairs.map((pair) =>
      pair.replace(/(.*)=(.*)/, `<nvpair id="${id}-$1" name="$1" value="$2"/>`),
    );
    return `<primitive id="${id}" class="stonith" type="fence-pdu"><instance_attributes id="${id}-i">${values.join('')}</instance_attributes></primitive>`;
  });
  const topology = ['a', 'b'].flatMap((node) =>
    levels.map(
      (ids, index) =>
        `<fencing-level id="${node}${index}" target="${node}" index="${index + 1}" devices="${ids}"/>`,
    ),
  );
  const cib = parseXml(
    `<cib><configuration><nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources>${resources.join('')}</resources><fencing-topology>${topology.join('')}</fencing-topology></configuration></cib>`,
  );
  assert(cib.ok, 'the configuration is XML');
  return deriveSafeFenceDelay({
    nodes: [nodeName('a'), nodeName('b')],
    fencer: readFencingConfig(readConfiguration(cib.value).configuration),
    detectMs: 6600,
    priorityDelayMs,
    drilledMs: (target, device) => times[`${target} ${device}`],
  });
}

void t.test('every device must be measured, and a later level adds the earlier timeouts', (t) => {
  const layout = [
    ['bmc pcmk_off_timeout=10s', 'p1', 'p2'],
    ['bmc', 'p1,p2'],
  ] as const;
  const times = { 'b bmc': 4000, 'b p1': 3000 };
  t.equal(derive(...layout, times)?.shortestMs, null);
  t.same(derive(...layout, { ...times, 'b p2': 3000 })?.commands, [
    'crm resource param bmc set pcmk_delay_base a:21s',
  ]);
  t.end();
});

void t.test('other delays of the level are removed', (t) => {
  const devices = ['p1 pcmk_delay_max=2s', 'p2 pcmk_delay_base=b:9s delay=3'];
  t.same(derive(devices, ['p1,p2'], { 'a p1': 1000, 'a p2': 1000 })?.commands, [
    'crm resource param p1 set pcmk_delay_base b:8s',
    'crm resource param p1 delete pcmk_delay_max',
    'crm resource param p2 delete pcmk_delay_base',
    'crm resource param p2 delete delay',
  ]);
  t.end();
});

void t.test("a priority delay covers both directions and the devices' delays", (t) => {
  const commands = (times: Record<string, number>) =>
    derive(['pdu pcmk_delay_max=4s'], [], times, 20_000)?.commands;
  t.same(commands({ 'b pdu': 1000 }), ['crm fence drill a --really']);
  t.same(commands({ 'b pdu': 1000, 'a pdu': 3000 }), [
    'crm configure property priority-fencing-delay=15s',
  ]);
  t.end();
});

void t.test('a delay is at risk once the first level has used up the head start', (t) => {
  const risk = (delay: string, ms: number, priorityMs = 0) =>
    derive(
      [`bmc pcmk_delay_base=${delay}`, 'pdu'],
      ['bmc', 'pdu'],
      { 'b bmc': ms, 'b pdu': 100 },
      priorityMs,
    )?.risk;
  t.equal(risk('a:8s', 1900), null);
  t.equal(risk('a:8s', 2000), 'too-short');
  t.equal(risk('a:20s;b:12s', 2000), 'too-short');
  t.equal(risk('10s', 2000, 9000), null);
  t.equal(risk('b:1s', 2000, 9000), 'too-short');
  t.end();
});

/** Every device needed 1 s in its drill, unless `more` says otherwise. */
function deriveFor(fencer: FencingConfig, more: Partial<SafeDelayQuestion> = {}) {
  return deriveSafeFenceDelay({
    ...{ nodes: [nodeName('a'), nodeName('b')], fencer, detectMs: 6600, priorityDelayMs: 0 },
    drilledMs: () => 1000,
    ...more,
  });
}

const PAIR = config([bmc('a'), bmc('b')]);
const protecting = (node: string, delay: string) =>
  config(['a', 'b'].map((each) => bmc(each, each === node ? { pcmk_delay_base: delay } : {})));

void t.test('the shortest delay covers the skew and 1.5 times the slowest device', (t) => {
  const supplies = config([bmc('a'), device('p1'), device('p2')], [level('b', 1, 'p1', 'p2')]);
  const rows: [string, FencingConfig, Partial<SafeDelayQuestion>, number | undefined][] = [
    ['one device', PAIR, {}, 5000],
    ['a long token timeout', PAIR, { detectMs: 60_000 }, 10_000],
    ['a device that has become slow', PAIR, { queriedMs: () => 4000 }, 10_000],
    ['two supplies', supplies, { drilledMs: (_, id) => (id === 'p1' ? 4000 : 0) }, 13_000],
    ['one node has no device', config([bmc('a')]), {}, undefined],
  ];
  for (const [why, fencer, more, shortestMs] of rows)
    t.equal(deriveFor(fencer, more)?.shortestMs, shortestMs, why);
  t.end();
});

void t.test('without a topology, every device of the protected node gets the delay', (t) => {
  const devices = [
    ...protecting('a', '9s').devices,
    deviceOf('fence_redfish', 'second', { pcmk_host_list: 'a' }),
  ];
  t.strictSame(deriveFor(config(devices))?.commands, [
    'crm resource param bmc-a set pcmk_delay_base a:5s',
    'crm resource param second set pcmk_delay_base a:5s',
  ]);
  t.end();
});

void t.test('a delay is at risk only for a power switch that it is meant to outlast', (t) => {
  const undrilled = { drilledMs: () => undefined };
  const replaced = { ...undrilled, wasDrilled: () => true };
  const sbd = deviceOf('fence-sbd', 'sbd', { pcmk_host_list: 'a b', pcmk_delay_base: 'a:4s' });
  const mixed = config([sbd, bmc('b')], [level('b', 1, 'sbd', 'bmc-b')]);
  const rows: [string, FencingConfig, Partial<SafeDelayQuestion>, string | null][] = [
    ['no delay', PAIR, {}, null],
    ['the first node is protected', protecting('a', '4s'), {}, 'too-short'],
    ['the second node is protected', protecting('b', '4s'), {}, 'too-short'],
    [
      'the cluster adds a delay',
      PAIR,
      { addedMs: (node) => (node === 'a' ? 4000 : 0) },
      'too-short',
    ],
    ['a shared disk', config([sbd]), {}, null],
    ['a shared disk and a power switch', mixed, {}, 'too-short'],
    ['never drilled', protecting('a', '2s'), undrilled, null],
    ['a replaced device', protecting('a', '20s'), replaced, 'unmeasured'],
    [
      'a short delay is worse than a replaced device',
      PAIR,
      {
        ...replaced,
        priorityDelayMs: 4000,
        drilledMs: (node) => (node === 'b' ? 1000 : undefined),
      },
      'too-short',
    ],
  ];
  for (const [why, fencer, more, risk] of rows) t.equal(deriveFor(fencer, more)?.risk, risk, why);
  t.end();
});

void t.test('an "off" can be in flight only to a power switch that may fence the node', (t) => {
  const [pdu, watchdog] = [
    device('pdu', { pcmk_host_list: 'b' }),
    deviceOf('fence-watchdog', 'dog'),
  ];
  const rows: [string, FencingConfig, number][] = [
    ['a BMC', PAIR, 4000],
    ['a PDU', config([device('pdu')]), 7000],
    ['a shared disk', config([deviceOf('fence-sbd', 'sbd')]), 0],
    ["another node's PDU", config([pdu]), 0],
    ['a level overrides the host list', config([pdu], [level('a', 1, 'pdu')]), 7000],
    ['a level with a watchdog', config([pdu, watchdog], [level('a', 1, 'pdu', 'dog')]), 0],
  ];
  for (const [why, fencer, ms] of rows) t.equal(offInFlightMs(fencer, nodeName('a')), ms, why);
  t.end();
});
