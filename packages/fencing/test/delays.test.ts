/** Tests the delay of a device, and the range in which the first command for a node is sent. */
import { nodeName } from '@holdfast/base';
import { readConfiguration } from '@holdfast/cib';
import {
  agentDischargeParameters,
  type FenceDevice,
  fenceHeadStartMs,
  type FenceLevel,
  firstFenceWait,
} from '@holdfast/fencing';
import t from 'tap';
import { delayBounds } from '#src/delays.js';
import { cibWith } from './support/cib.ts';
import { config, device, deviceOf, level } from './support/device.ts';

const [A, B] = [nodeName('a'), nodeName('b')];

void t.test("an invalid delay counts as 60 s, unless the node's own entry is valid", (t) => {
  const invalid = { leastMs: 60_000, mostMs: 60_000, isCapped: false, isUnreadable: true };
  const valid = (ms: number) => ({ leastMs: ms, mostMs: ms, isCapped: false, isUnreadable: false });
  const rows: [Record<string, string>, object][] = [
    [{ pcmk_delay_base: 'b:5s;c:soon' }, invalid],
    [{ pcmk_delay_base: 'a:5s;c:soon' }, valid(5000)],
    [{ pcmk_delay_base: '5s,10s' }, invalid],
    [{ pcmk_delay_base: 'a:5s:10s' }, invalid],
    [{ pcmk_delay_base: '2 min' }, valid(120_000)],
    [{ pcmk_delay_base: '5s', pcmk_delay_max: '5s' }, valid(5000)],
  ];
  for (const [parameters, bounds] of rows)
    t.strictSame(delayBounds(device('pdu', parameters), A), bounds, JSON.stringify(parameters));
  t.end();
});

void t.test('the first wait spans every level up to one that is sure to fence the node', (t) => {
  const asked = (id: string, delay: string) => deviceOf('fence_virsh', id, { delay });
  const listed = (id: string, delay: string) =>
    deviceOf('fence_virsh', id, { delay, pcmk_host_list: 'a' });
  const supply = (id: string, delay: string, more = {}) => device(id, { ip: id, delay, ...more });
  const rows: [string, FenceDevice[], FenceLevel[], [number, number]][] = [
    ['no device', [], [], [0, 0]],
    ['a host list', [listed('1', '5'), listed('2', '9')], [], [5, 5]],
    ['devices that are queried', [asked('1', '5'), asked('2', '9')], [], [5, 9]],
    ['a query before a list', [asked('1', '5'), listed('2', '2'), asked('3', '9')], [], [2, 5]],
    [
      'a topology',
      [asked('1', '5'), asked('2', '9')],
      [level('a', 1, '1'), level('a', 2, '2')],
      [5, 5],
    ],
    ['either supply may be skipped', [supply('1', '5'), supply('2', '2')], [], [2, 7]],
    [
      'one supply is certain',
      [supply('1', '5', { pcmk_host_list: 'a' }), supply('2', '2'), asked('3', '9')],
      [],
      [5, 7],
    ],
  ];
  for (const [why, devices, levels, [least, most]] of rows)
    t.strictSame(
      firstFenceWait(config(devices, levels), A),
      { leastMs: 1000 * least, mostMs: 1000 * most },
      why,
    );
  t.end();
});

void t.test('a head start is the least difference between the delays of two nodes', (t) => {
  const { configuration } = readConfiguration(
    cibWith(`<resources><primitive id="pdu" class="stonith" type="fence-pdu"><instance_attributes id="i">
      <nvpair id="base" name="pcmk_delay_base" value="a:15s;b:2s"/></instance_attributes></primitive></resources>`),
  );
  t.strictSame(
    [fenceHeadStartMs(configuration, A, B), fenceHeadStartMs(configuration, B, A)],
    [13_000, -13_000],
  );
  t.end();
});

void t.test('an agent that would wait for the discharge is told not to', (t) => {
  const rows: [string, Record<string, string>, boolean][] = [
    ['fence-pdu', {}, true],
    ['fence_holdfast_pdu', {}, true],
    ['fence-ipmi', {}, false],
    ['fence-ipmi', { discharge_time: '5s' }, true],
    ['fence_apc', {}, false],
    ['acme-fence-pdu', {}, false],
  ];
  for (const [agent, parameters, waits] of rows)
    t.strictSame(
      agentDischargeParameters(deviceOf(agent, 'x', parameters)),
      waits ? { discharge_time: '0' } : {},
      agent,
    );
  t.end();
});
