import { epochMs } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { parseXml, readConfiguration } from '@holdfast/cib';
import type { FailoverForecast, ReadinessInput } from '@holdfast/readiness';
import t from 'tap';
import { OverrideRecorder } from '#src/readiness/overrides.js';
import { ReadinessTracker } from '#src/readiness/tracker.js';
import { answerForecastRequest } from '#src/scheduler/forecasts.js';

const input = { now: epochMs(1000) } as ReadinessInput;
const READY: FailoverForecast = { state: 'ready', nodes: [], causes: [], recheckAtMs: undefined };
const NOT_READY: FailoverForecast = {
  ...READY,
  state: 'not-ready',
  causes: [{ code: 'standby', subject: 'b', text: 'b is on standby', fix: null, nodes: ['a'] }],
};

const LATENT: FailoverForecast = {
  ...NOT_READY,
  causes: [{ code: 'power-loss', subject: 'a', text: 'only a BMC', fix: null, nodes: ['a'] }],
};

void t.test('a forecast is reused, and each change of the verdict raises one alert', async (t) => {
  const alerts: string[] = [];
  let [forecast, calculations] = [READY, 0];
  const tracker = new ReadinessTracker(
    {
      read: () => ({ input, identity: [forecast] }),
      calculate: () => {
        calculations += 1;
        return Promise.resolve(forecast);
      },
      isSettled: () => true,
      overrides: () => [{ kind: 'standby', scope: 'node', id: 'b', by: 'ann', sinceMs: 5 }],
      explain: (causes) =>
        causes.map((each) =>
          each.code === 'standby' ? { ...each, fix: 'crm cluster patch' } : each,
        ),
      rehearsal: () => ({ leader: null, result: null, last: null, failedCycles: [] }),
      log: () => undefined,
      alert: (_, text) => alerts.push(text),
    },
    { checkMs: 1, waitMs: 60_000, unsettledMsMax: 60_000 },
  );
  await Promise.all([tracker.current(), tracker.current()]);
  t.match(await tracker.current(), { state: 'ready', isCurrent: true });
  t.equal(calculations, 1);
  for (const [index, next] of [LATENT, NOT_READY, READY].entries()) {
    forecast = next;
    tracker.update();
    await eventually('an alert is raised', () => alerts.length > index);
  }
  tracker.close();
  t.same(alerts, [
    'failover is NOT ready: only a BMC',
    'failover is NOT ready: b is on standby (set by ann); fix: crm cluster patch',
    'failover is ready and proven',
  ]);
});

void t.test('an outdated forecast is never reported as ready', async (t) => {
  const afterChange = async (forecast: FailoverForecast): Promise<unknown> => {
    let isChanged = false;
    const tracker = new ReadinessTracker({
      read: () => ({ input, identity: [isChanged] }),
      calculate: () => (isChanged ? new Promise(() => undefined) : Promise.resolve(forecast)),
      isSettled: () => true,
      overrides: () => [],
      explain: (causes) => [...causes],
      rehearsal: () => ({ leader: null, result: null, last: null, failedCycles: [] }),
      log: () => undefined,
      alert: () => undefined,
    });
    t.match(await tracker.current(), { state: forecast.state, isCurrent: true });
    isChanged = true;
    return tracker.current(1);
  };
  t.match(await afterChange(READY), { state: 'unknown', isCurrent: false });
  t.match(await afterChange(NOT_READY), { state: 'not-ready', isCurrent: false });
});

void t.test('a forecast gives way to a real decision, and its errors are returned', (t) => {
  t.same(answerForecastRequest({ input, interrupted: Int32Array.of(1) }), { forecast: undefined });
  t.match(answerForecastRequest({ input, interrupted: Int32Array.of(0) }), { error: /TypeError/ });
  t.end();
});

function committed(
  epoch: number,
  user: string,
  standby: string,
): Parameters<OverrideRecorder['update']>[0] {
  const root =
    parseXml(`<cib epoch="${epoch}" update-user="${user}" cib-last-written="Sun Dec 27 09:00:00 2026">
    <configuration><nodes><node id="1" uname="a"><instance_attributes id="s">
    <nvpair id="p" name="standby" value="${standby}"/></instance_attributes></node></nodes></configuration></cib>`);
  if (!root.ok) throw new Error(root.fault.what);
  return { root: root.value, configuration: readConfiguration(root.value).configuration };
}

void t.test(
  'the author of a setting survives later commits and a restart, and is never guessed',
  (t) => {
    let saved = 'damaged';
    const save = (text: string): void => {
      saved = text;
    };
    const recorder = new OverrideRecorder(committed(1, 'root', 'off'), saved, save);
    recorder.update(committed(2, 'ann', 'on'));
    recorder.update(committed(3, 'bob', 'on'));
    const restarted = new OverrideRecorder(committed(3, 'bob', 'on'), saved, save);
    t.match(restarted.records, [{ kind: 'standby', id: 'a', by: 'ann', sinceMs: Number }]);
    restarted.update(committed(4, 'bob', 'off'));
    restarted.update(committed(9, 'bob', 'on'));
    t.match(restarted.records, [{ by: null, sinceMs: null }]);
    t.end();
  },
);
