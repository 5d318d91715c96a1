import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import {
  type AlertCall,
  type AlertCallEnd,
  type AlertEvent,
  newAlertState,
  stepAlerts,
} from '@holdfast/alerts';
import { epochMs, nodeName } from '@holdfast/base';
import { GOLDEN } from '@holdfast/base/test/needs.js';
import { type CibAlert, parseXml, readConfiguration } from '@holdfast/cib';
import { formatTimestamp } from '#src/timestamp.js';

const AT = epochMs(1795472300150);
const NODE = nodeName('node1');

function alertsOf(xml: string): readonly CibAlert[] {
  const cib = `<cib><configuration><alerts>${xml}</alerts></configuration></cib>`;
  const parsed = parseXml(cib);
  if (!parsed.ok) throw new Error(parsed.fault.what);
  return readConfiguration(parsed.value).configuration.alerts;
}

let ids = 0;

function values(tag: string, pairs: Readonly<Record<string, string>>): string {
  ids += 1;
  const inside = Object.entries(pairs).map(
    ([name, value]) => `<nvpair id="${tag}${ids}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<${tag} id="${tag}${ids}">${inside.join('')}</${tag}>`;
}

const failed: AlertEvent = {
  kind: 'resource',
  node: NODE,
  resource: 'r1',
  task: 'monitor',
  intervalMs: 10_000,
  rc: 1,
  targetRc: 0,
  status: 0,
  execMs: 0,
  description: 'error',
};
const joined: AlertEvent = { kind: 'node', node: NODE, nodeId: '1', state: 'member' };
const fenced: AlertEvent = { kind: 'fencing', node: NODE, isGood: true, description: 'off' };
const attribute = (name: string, value: string | null = '1'): AlertEvent => ({
  ...{ kind: 'attribute', node: NODE, nodeId: '1', name, value },
});

function callsFor(
  alerts: readonly CibAlert[],
  event: AlertEvent,
  state = newAlertState('2.1.5'),
): readonly AlertCall[] {
  return stepAlerts(state, { kind: 'event', event, alerts, at: AT }).flatMap((effect) =>
    effect.kind === 'call-alert' ? [effect.call] : [],
  );
}

const RECORDED = 'runtime/alert-env.txt';

void t.test('a failed monitor produces the recorded alert environment', (t) => {
  const [, first = ''] = readFileSync(join(GOLDEN, RECORDED), 'utf8').split(/^=== .*\n/m);
  const recorded = Object.fromEntries(
    first
      .trim()
      .split('\n')
      .map((line) => line.split('=', 2)),
  ) as Record<string, string>;
  const alerts = alertsOf(
    `<alert id="a" path="/p">${values('instance_attributes', { myvar: 'v1' })}<recipient id="a-1" value="other"/><recipient id="a-2" value="rcpt1"/></alert>`,
  );
  const call = callsFor(alerts, failed)[1];
  const given = { ...call?.parameters, ...call?.environment };
  // Timestamps differ from the recording, because they use whole milliseconds and this host's time zone.
  const isTime = (name: string): boolean => /_timestamp(_usec)?$/.test(name);
  t.same(Object.keys(given).sort(), Object.keys(recorded).sort());
  for (const [name, value] of Object.entries(recorded))
    if (!isTime(name)) t.equal(given[name], value, name);
  t.equal(given['CRM_alert_timestamp_usec'], '150000');
  t.end();
});

void t.test('each kind of event sets only its own variables', (t) => {
  const [all] = [alertsOf('<alert id="a" path="/p"><select><select_attributes/></select></alert>')];
  const environment = (event: AlertEvent): Readonly<Record<string, string>> => {
    const usual = alertsOf('<alert id="a" path="/p"/>');
    const [call] = callsFor(event.kind === 'attribute' ? all : usual, event);
    const entries = Object.entries(call?.environment ?? {});
    return Object.fromEntries(
      entries
        .filter(([name]) => name.startsWith('CRM_alert_') && !name.includes('timestamp'))
        .map(([name, value]) => [name.slice('CRM_alert_'.length), value]),
    );
  };
  const common = { version: '2.1.5', recipient: '', node_sequence: '1', node: 'node1' };
  t.same(environment(joined), { ...common, kind: 'node', nodeid: '1', desc: 'member' });
  t.same(environment(fenced), {
    ...{ ...common, kind: 'fencing', desc: 'off', rc: '0', task: 'st_notify_fence' },
  });
  const told = { ...common, kind: 'attribute', nodeid: '1', attribute_name: 'a' };
  t.same(environment(attribute('a')), { ...told, attribute_value: '1' });
  t.same(environment(attribute('a', null)), told);
  t.end();
});

void t.test('alerts are called only for the events that they select', (t) => {
  const select = (inside: string): readonly CibAlert[] =>
    alertsOf(`<alert id="a" path="/p"><select>${inside}</select></alert>`);
  const events = [joined, fenced, failed, attribute('a'), attribute('b')];
  const table: readonly [readonly CibAlert[], readonly boolean[], string][] = [
    [alertsOf('<alert id="a" path="/p"/>'), [true, true, true, false, false], 'all but attributes'],
    [select(''), [true, true, true, false, false], 'an empty selection says nothing'],
    [select('<select_nodes/>'), [true, false, false, false, false], 'nodes'],
    [select('<select_fencing/>'), [false, true, false, false, false], 'fencing'],
    [select('<select_resources/>'), [false, false, true, false, false], 'resources'],
    [select('<select_attributes/>'), [false, false, false, true, true], 'every attribute'],
    [
      select('<select_nodes/><select_attributes><attribute id="x" name="a"/></select_attributes>'),
      [true, false, false, true, false],
      'attributes by name, with nodes',
    ],
  ];
  for (const [alerts, expected, what] of table)
    t.same(
      events.map((event) => callsFor(alerts, event).length === 1),
      expected,
      what,
    );
  t.end();
});

void t.test("recipients inherit the alert's settings and can override them", (t) => {
  const alerts = alertsOf(`<alert id="a" path="/p">
    ${values('meta_attributes', { timeout: '5s', 'timestamp-format': '%s' })}
    ${values('instance_attributes', { one: 'a', two: 'a' })}
    <recipient id="r1" value="x"/>
    <recipient id="r2" value="y">${values('meta_attributes', { enabled: 'false' })}</recipient>
    <recipient id="r3" value="z">
      ${values('meta_attributes', { timeout: '0' })}${values('instance_attributes', { two: 'b' })}
    </recipient></alert>`);
  const state = newAlertState('1');
  const calls = [...callsFor(alerts, failed, state), ...callsFor(alerts, joined, state)];
  t.same(
    calls.map(({ recipient, timeoutMs, parameters }) => ({ recipient, timeoutMs, parameters })),
    [
      { recipient: 'r1', timeoutMs: 5000, parameters: { one: 'a', two: 'a' } },
      { recipient: 'r3', timeoutMs: 30_000, parameters: { one: 'a', two: 'b' } },
      { recipient: 'r1', timeoutMs: 5000, parameters: { one: 'a', two: 'a' } },
      { recipient: 'r3', timeoutMs: 30_000, parameters: { one: 'a', two: 'b' } },
    ],
  );
  t.same(
    calls.map(({ environment }) => environment['CRM_alert_node_sequence']),
    ['1', '2', '3', '4'],
    'every call has its own sequence number',
  );
  t.equal(calls[0]?.environment['CRM_alert_timestamp'], '1795472300');
  const off = `<alert id="a" path="/p">${values('meta_attributes', { enabled: 'no' })}<recipient id="r" value="x">${values('meta_attributes', { enabled: 'yes' })}</recipient></alert>`;
  t.same(callsFor(alertsOf(off), joined), [], 'a disabled alert is disabled for all recipients');
  t.end();
});

void t.test('a hung alert does not delay others, and its queue is bounded', (t) => {
  const alerts = alertsOf(
    '<alert id="slow" path="/p"/><alert id="quick" path="/q"><recipient id="q" value="x"/></alert>',
  );
  const state = newAlertState('1');
  const began = new Map<string, AlertCall[]>([
    ['slow', []],
    ['quick', []],
  ]);
  const notes: string[] = [];
  const take = (effects: ReturnType<typeof stepAlerts>): void => {
    for (const effect of effects) {
      if (effect.kind === 'note') notes.push(effect.event);
      else began.get(effect.call.alert)?.push(effect.call);
    }
  };
  for (let count = 1; count <= 600; count += 1) {
    take(stepAlerts(state, { kind: 'event', event: joined, alerts, at: AT }));
    const call = began.get('quick')?.at(-1);
    t.equal(began.get('quick')?.length, count);
    if (call !== undefined)
      take(stepAlerts(state, { kind: 'ended', call, end: { kind: 'exited', code: 0, words: '' } }));
  }
  t.equal(began.get('slow')?.length, 20);
  t.same(notes, ['alert-dropped'], 'logged once');
  for (let next = 0; next < (began.get('slow')?.length ?? 0); next += 1) {
    const call = began.get('slow')?.[next];
    if (call !== undefined)
      take(stepAlerts(state, { kind: 'ended', call, end: { kind: 'timed-out' } }));
  }
  t.equal(began.get('slow')?.length, 520, 'the queued calls have run');
  t.equal(notes.filter((event) => event === 'alert-failed').length, 520);
  t.equal(notes.at(-1), 'alert-dropped');
  t.equal(state.queues.size, 0);
  t.end();
});

void t.test('a temporary failure is retried in order, and within limits', (t) => {
  const exited = (code: number) => ({ kind: 'exited', code, words: '' }) as const;
  /** Sends three events, of which the first attempts end with `end`. */
  const send = (path: string, end: AlertCallEnd, failures: number, isChanged = false) => {
    const [state, alerts] = [newAlertState('1'), alertsOf(`<alert id="a" path="${path}"/>`)];
    const effects = [1, 2, 3].flatMap(() =>
      stepAlerts(state, { kind: 'event', event: joined, alerts, at: AT }),
    );
    const seen = { delivered: [] as number[], pauses: [] as number[], attempts: 0 };
    for (const effect of effects) {
      if (effect.kind === 'pause') {
        seen.pauses.push(effect.delayMs / 1000);
        if (isChanged) stepAlerts(state, { kind: 'changed', alert: 'a' });
        effects.push(...stepAlerts(state, { kind: 'resume', call: effect.call }));
      }
      if (effect.kind !== 'call-alert') continue;
      seen.attempts += 1;
      const isGood = seen.attempts > failures;
      if (isGood) seen.delivered.push(effect.call.sequence);
      effects.push(
        ...stepAlerts(state, { kind: 'ended', call: effect.call, end: isGood ? exited(0) : end }),
      );
    }
    t.equal(state.queues.size, 0);
    return seen;
  };
  t.same(send('/p', exited(75), 9), {
    delivered: [1, 2, 3],
    pauses: [2, 4, 8, 16, 32, 60, 60],
    attempts: 12,
  });
  t.same(send('alert_webhook', { kind: 'timed-out' }, 3).delivered, [1, 2, 3]);
  t.same(send('/p', exited(1), 1).delivered, [2, 3], 'other failures are final');
  t.same(send('/p', exited(75), 3, true).delivered, [], 'a changed alert is not retried');
  t.same(send('/p', exited(75), 1500).delivered, [2, 3], 'the oldest event is given up');
  t.end();
});

void t.test('timestamps use the format of date(1)', (t) => {
  const at = epochMs(new Date(2026, 0, 4, 15, 7, 9, 50).getTime());
  const table: readonly [format: string, expected: string][] = [
    ['%H:%M:%S.%06N', '15:07:09.050000'],
    ['%F %T,%3N', '2026-01-04 15:07:09,050'],
    ['%N', '050000000'],
    ['%a %e %b %y, day %j, %I %p', 'Sun  4 Jan 26, day 004, 03 PM'],
    ['100%% %Q', '100% %Q'],
  ];
  for (const [format, expected] of table) t.equal(formatTimestamp(format, at), expected);
  t.match(formatTimestamp('%z', at), /^[+-]\d{4}$/);
  t.end();
});
