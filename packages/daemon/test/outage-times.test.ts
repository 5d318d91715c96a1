/** Derives the record of a service from log entries and a few observations of its status. Times are in seconds. */
import { type LogFields, note } from '@holdfast/base';
import { serviceStates } from '@holdfast/crm-status';
import { cibFileFindings } from '@holdfast/findings/producers';
import { after, settledCluster } from '@holdfast/readiness/test/support/settled.js';
import { type Cib, newXmlElement } from '@holdfast/cib';
import { readClusterStatus } from '@holdfast/status';
import t from 'tap';
import { type ChangeFacts, recordChanges } from '#src/outages/changes.js';
import { RoleEvents } from '#src/outages/events.js';
import { type History, withChange } from '#src/outages/history.js';
import { observedService, withProbedResources } from '#src/outages/roles.js';
import { ServiceTimelines } from '#src/outages/timelines.js';

const SITE = ['primitive app ocf:holdfast:dummy', 'property stonith-enabled=false'];
const { now } = settledCluster(['a', 'b'], SITE);
const on = (node: string, ...more: readonly string[]): Cib =>
  after(settledCluster(['a', 'b'], [...SITE, `location home app 10: ${node}`, ...more]).cib, []);

const STANDBY = { kind: 'standby', scope: 'node', id: 'a', by: 'anna', sinceMs: 0 } as const;

class Recording {
  #cib = newXmlElement('cib');
  readonly #events = new RoleEvents();
  readonly #timelines = new ServiceTimelines();
  #history: History = { sinceMs: 0, isNew: false, periods: [] };
  #observedAtMs = 0;

  log(at: number, event: Parameters<typeof note>[1], fields: LogFields): this {
    this.#events.add(note('info', event, '', fields), this.#cib, at * 1000);
    return this;
  }

  /** Only a command has a client. */
  change(at: number, attributes: Record<string, string>): this {
    this.log(0, 'transition', {}).#cib = newXmlElement('cib', attributes);
    return this.log(at, 'transition', {});
  }

  /** The operation runs from `from` to `to`. */
  ran(task: string, node: string, [from, to]: [number, number], rc = 0): this {
    const operation = { resource: 'app', task, intervalMs: 0, rc };
    const event = rc === 1 ? 'op-failed' : 'op-done';
    return this.log(to, event, { node, operation, tookMs: (to - from) * 1000 });
  }

  see(at: number, cib: Cib, checks: ChangeFacts['checks'] = []): this {
    const [nowMs, found] = [at * 1000, readClusterStatus(cib, now)];
    const findings = withProbedResources(found, cibFileFindings(found), this.#timelines);
    for (const state of serviceStates(found, findings)) {
      const own = this.#timelines.advance(this.#events.take(), observedService(found, state), {
        now: nowMs,
        isTied: () => true,
      });
      this.#history = recordChanges(state, own.get('app') ?? [], {
        ...{ found, findings, incidents: [], isRehearsal: false, redact: String },
        ...{ nowMs, wallOf: Number, observedAtMs: this.#observedAtMs, enteredAtMs: nowMs },
        ...{ recordedUntilMs: 0, checks, overrides: [STANDBY] },
      }).reduce(withChange, this.#history);
    }
    this.#observedAtMs = nowMs;
    return this;
  }

  get periods(): readonly string[] {
    return this.#history.periods.map(
      ({ fromMs, toMs, cause }) => `${fromMs / 1000}-${(toMs ?? NaN) / 1000} ${cause}`,
    );
  }
}

const serving = (): Recording => new Recording().see(1, on('a'));

void t.test('a move lasts from the beginning of the stop to the end of the start', (t) => {
  const moved = serving().change(9, { 'update-user': 'anna', 'update-client': 'resource move' });
  moved.ran('stop', 'a', [10, 16]).ran('start', 'b', [16, 18]).see(30, on('b'));
  t.same(moved.periods, ['10-18 moved by anna'], 'although no observation has found it down');
  const restarted = serving()
    .change(9, { 'update-user': 'root' })
    .ran('stop', 'a', [10, 11])
    .ran('start', 'a', [11, 12]);
  t.same(restarted.see(13, on('a')).periods, ['10-12 restarted by the cluster']);
  const evacuated = serving();
  evacuated.ran('stop', 'a', [10, 11]).ran('start', 'b', [11, 12]);
  t.same(evacuated.see(13, on('b', 'node 1: a attributes standby=on')).periods, [
    '10-12 a was put in standby by anna',
  ]);
  t.end();
});

void t.test('a recent command is not blamed for what follows a failure', (t) => {
  const command = { 'update-user': 'anna', 'update-client': 'resource start' };
  const failed = serving().change(9, command).ran('stop', 'a', [10, 11]);
  failed.ran('monitor', 'a', [9.5, 12], 1).ran('start', 'b', [12, 13]);
  t.same(failed.see(14, on('b')).periods, ['10-13 app failed on a']);
  const started = serving().change(2, command).ran('start', 'a', [2, 3]);
  started.ran('stop', 'a', [10, 11]).ran('start', 'b', [11, 12]);
  t.same(started.see(14, on('b')).periods, ['10-12 moved by the cluster']);
  t.end();
});

void t.test('a loss begins when the node was last heard', (t) => {
  const lost = serving().log(11, 'power-lost', { node: 'a' }).log(13, 'gather', { silentMs: 3000 });
  lost.log(14, 'node-lost', { node: 'a', active: [{ resource: 'app', isPromoted: false }] });
  lost.log(74, 'fence-confirmed', { node: 'a', isOff: true }).ran('start', 'b', [74, 76]);
  t.same(lost.see(81, on('b')).periods, ['10-76 a lost power; fencing took 1 min']);
  t.end();
});

void t.test('a failed check is recorded from its first failure until it passes', (t) => {
  const failed = serving().ran('monitor', 'a', [10, 10], 1).ran('stop', 'a', [10, 11]);
  t.same(
    failed
      .ran('start', 'a', [11, 12])
      .see(20, on('a'), [{ recovered: { sinceMs: 4000, atMs: 15_000 } }]).periods,
    ['4-15 app failed on a'],
  );
  t.end();
});

void t.test('a live migration, a cleanup and an intended stop are no outages', (t) => {
  const migrated = serving().ran('migrate_to', 'a', [10, 20]).ran('migrate_from', 'b', [20, 21]);
  t.same(migrated.ran('stop', 'a', [21, 22]).see(23, on('b')).periods, []);
  const { status, ...rest } = on('a');
  const nodes = status.nodes.map((each) => ({ ...each, history: [] }));
  const erased = { ...rest, status: { ...status, nodes } };
  const cleaned = serving().see(10, erased).see(12, erased).ran('monitor', 'b', [12, 13], 7);
  t.same(cleaned.ran('monitor', 'a', [12, 14]).see(15, on('a')).periods, []);
  const dead = serving()
    .see(10, erased)
    .ran('monitor', 'a', [12, 13], 7)
    .ran('start', 'a', [13, 14]);
  t.same(dead.see(15, on('a')).periods, ['12-14 app failed on a'], 'unless the probe says so');
  const stopped = on('a', 'rsc_defaults target-role=Stopped');
  t.same(serving().ran('stop', 'a', [10, 11]).see(12, stopped).periods, []);
  t.end();
});
