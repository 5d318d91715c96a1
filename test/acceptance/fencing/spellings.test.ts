/**
 * Tests that the fencer, the race forecast, verify and the scheduler interpret every spelling of a fencing option
 * identically.
 */
import t from 'tap';
import { epochMs, nodeName } from '@holdfast/base';
import { type Cib, readCib } from '@holdfast/cib';
import { bench } from '@holdfast/fencer/test/support/bench.js';
import { forecastRace, readFencingConfig, verifyFencing } from '@holdfast/fencing';
import { schedule } from '@holdfast/scheduler';

const haone = nodeName('haone');
const hatwo = nodeName('hatwo');

type Given = {
  readonly instance?: Readonly<Record<string, string>>;
  readonly meta?: Readonly<Record<string, string>>;
};

function pairs(id: string, values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join('');
}

/** Returns the CIB of a two-node cluster with one power device that has the given attributes. */
function clusterWith({ instance = {}, meta = {} }: Given): Cib {
  const parameters = { pcmk_host_list: 'haone hatwo', ...instance };
  const read = readCib(
    `<cib have-quorum="1" dc-uuid="1"><configuration><crm_config/><nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"/></nodes>
    <resources><primitive id="pdu" class="stonith" type="fence_x"><meta_attributes id="m">${pairs('m', meta)}</meta_attributes><instance_attributes id="i">${pairs('i', parameters)}</instance_attributes></primitive></resources><constraints/></configuration>
    <status><node_state id="1" uname="haone" in_ccm="true" crmd="online" join="member" expected="member"/><node_state id="2" uname="hatwo" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`,
  );
  if (!read.ok) throw new Error('the test writes no CIB');
  return read.value.cib;
}

/** Returns the delay and the agent timeout that the fencer uses to power off hatwo. */
function shotAt(cib: Cib): { waitMs?: number; timeoutMs?: number } {
  const { state, ask, respond } = bench(readFencingConfig(cib.configuration));
  ask('f', hatwo, 'off', 0);
  const first = state.jobs.get(hatwo)?.phase;
  if (first?.kind === 'delaying') respond(0, first.waitMs);
  const phase = state.jobs.get(hatwo)?.phase;
  if (phase?.kind !== 'running') return {};
  return { waitMs: phase.startedAt, timeoutMs: phase.killAt - phase.startedAt };
}

/** Returns the predicted delay before hatwo is fenced. */
function forecast(cib: Cib): number | undefined {
  const race = forecastRace({
    nodes: [haone, hatwo],
    fencer: readFencingConfig(cib.configuration),
    detectMs: 0,
    isQuorate: () => true,
    executorOf: (_, side) => side[0],
    priorityDelayMs: () => 0,
  });
  return race.cuts[0]?.shots.find(({ target }) => target === hatwo)?.leastMs;
}

function errorsIn(cib: Cib): readonly string[] {
  return verifyFencing(cib.configuration).flatMap(({ severity, attribute, what }) =>
    severity === 'error' ? [`${attribute}: ${what}`] : [],
  );
}

void t.test('a delay', (t) => {
  const rows: readonly (readonly [ms: number, ...texts: string[]])[] = [
    [0, '0', '0s', 'haone:5s', 'hatwo:0;haone:5s'],
    [15_000, '15', '15s', '15S', '15sec', '15seconds', ' 15 s', '15000ms', 'PT15S'],
    [15_000, 'hatwo:15s', 'HATWO:15seconds', 'haone:0;hatwo:15', 'haone:0 hatwo:15', '15s;haone:0'],
    [120_000, '2min', '2minutes', '2m', 'PT2M', 'hatwo:2minutes'],
  ];
  for (const [ms, ...texts] of rows) {
    for (const text of texts) {
      const cib = clusterWith({ instance: { pcmk_delay_base: text } });
      t.equal(shotAt(cib).waitMs, ms, `the fencer: ${text}`);
      t.equal(forecast(cib), ms, `the forecast: ${text}`);
      t.same(errorsIn(cib), [], `verify: ${text}`);
    }
  }
  for (const text of ['soon', '5x', 'hatwo:soon', 'hatwo:5s,haone:0', '-5']) {
    const cib = clusterWith({ instance: { pcmk_delay_base: text } });
    t.equal(shotAt(cib).waitMs, 60_000, `an invalid delay is not treated as zero: ${text}`);
    t.equal(forecast(cib), 60_000, `the forecast: ${text}`);
    t.match(errorsIn(cib)[0], /^pcmk_delay_base: /, `verify: ${text}`);
  }
  t.end();
});

void t.test('a timeout', (t) => {
  for (const text of ['120', '120s', '2min', '2minutes', 'PT2M', '120000ms']) {
    const cib = clusterWith({ instance: { pcmk_off_timeout: text } });
    t.equal(shotAt(cib).timeoutMs, 120_000, `the fencer: ${text}`);
    t.same(errorsIn(cib), [], `verify: ${text}`);
  }
  const cib = clusterWith({ instance: { pcmk_off_timeout: 'soon' } });
  t.equal(shotAt(cib).timeoutMs, 60_000, 'an invalid timeout falls back to stonith-timeout');
  t.match(errorsIn(cib)[0], /^pcmk_off_timeout: /);
  t.end();
});

void t.test('a target-role', (t) => {
  for (const [role, isUsed] of [
    ['Stopped', false],
    ['stopped', false],
    ['STOPPED', false],
    ['Started', true],
    ['started', true],
  ] as const) {
    const cib = clusterWith({ meta: { 'target-role': role } });
    t.equal(shotAt(cib).timeoutMs !== undefined, isUsed, `the fencer: ${role}`);
    const { graph } = schedule({ cib, now: epochMs(0) });
    t.equal(JSON.stringify(graph).includes('"task":"start"'), isUsed, `the scheduler: ${role}`);
  }
  t.end();
});
