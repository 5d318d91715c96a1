/**
 * Keeps the failover forecast current. It is recalculated when the cluster has settled after a change, and when a
 * client asks for an outdated one. Only a settled cluster is reported in the log and to alert programs.
 */
import { errorStack, monotonicNow, note, type Note, wallClockNow } from '@holdfast/base';
import { within } from '@holdfast/base/time-limit';
import { failoverSummary } from '@holdfast/crm-status';
import { isLatentCause, isSameForecastCause } from '@holdfast/findings';
import type { FailoverReadiness, OverrideRecord, ReadinessCause } from '@holdfast/ipc';
import type { FailoverForecast } from '@holdfast/readiness';
import type { RehearsalRecord } from '../rehearsal/record.ts';
import { withRehearsal } from '../rehearsal/verdict.ts';
import type { ForecastCalculator } from './calculator.ts';
import type { ReadinessReading } from './input.ts';

export type ReadinessDrivers = {
  readonly read: () => ReadinessReading | undefined;
  readonly calculate: ForecastCalculator;
  /** Returns false while a transition is in progress. */
  readonly isSettled: () => boolean;
  readonly overrides: () => readonly OverrideRecord[];
  /** Adds what the calculation cannot know, such as the reason for a standby. */
  readonly explain: (causes: readonly ReadinessCause[]) => ReadinessCause[];
  readonly rehearsal: () => Pick<RehearsalRecord, 'leader' | 'result' | 'last' | 'failedCycles'>;
  readonly log: (entry: Note) => void;
  readonly alert: (isReady: boolean, description: string) => void;
};

export const READINESS_TIMES = {
  /** The interval at which an active cluster is checked for changes. */
  checkMs: 1000,
  /** The longest time that a client waits for a calculation. */
  waitMs: 1000,
  /** A cluster that does not settle within this time is judged anyway. */
  unsettledMsMax: 30_000,
};

/** After a calculation, the next one waits this many times its duration, which limits the CPU load. */
const PAUSE_FACTOR = { background: 20, requested: 2 };
/** A calculation that took less than this may be repeated for a client at once. */
const CHEAP_MS = 250;
/** A calculation may fail only because the host is overloaded, so it is repeated even if nothing changes. */
const RETRY_MS = 300_000;

type Verdict = Omit<FailoverReadiness, 'isCurrent' | 'overrides'>;

/** Owns a timer until `close` is called. */
export class ReadinessTracker {
  readonly #drivers: ReadinessDrivers;
  readonly #times: typeof READINESS_TIMES;
  #verdict: Verdict = unknownVerdict(wallClockNow());
  #identity: readonly unknown[] = [];
  #recheckAtMs = Infinity;
  #last = { endedAt: 0, tookMs: 0 };
  #running: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #changedAt: number | undefined;
  #severity = severityOf([]);
  #isClosed = false;

  constructor(drivers: ReadinessDrivers, times = READINESS_TIMES) {
    this.#drivers = drivers;
    this.#times = times;
  }

  /** Call this after each input that may change the forecast. The node's clock input ensures that time-based changes are noticed. */
  update(): void {
    if (this.#timer !== undefined || this.#isClosed) return;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#check();
    }, this.#times.checkMs).unref();
  }

  async current(waitMs = this.#times.waitMs): Promise<FailoverReadiness> {
    const until = monotonicNow() + waitMs;
    let reading = this.#drivers.read();
    // A calculation may give way to a real decision, or be outdated when it ends.
    for (let tries = 0; tries < 3 && reading !== undefined; tries += 1) {
      const isPaused = this.#last.tookMs > CHEAP_MS && this.#isPausing(PAUSE_FACTOR.requested);
      const leftMs = until - monotonicNow();
      if (this.#isCurrent(reading) || isPaused || leftMs <= 0) break;
      await within(this.#calculate(reading), leftMs);
      reading = this.#drivers.read();
    }
    const overrides = this.#drivers.overrides();
    const { state, sinceMs } = this.#verdict;
    const isCurrent = reading !== undefined && this.#isCurrent(reading);
    // The change may be the one that prevents a failover, so only a warning outlives its input.
    if (isCurrent || (reading !== undefined && state === 'not-ready'))
      return withRehearsal(
        { ...this.#explained(), isCurrent, overrides },
        this.#drivers.rehearsal(),
      );
    return withRehearsal(
      { ...unknownVerdict(sinceMs), isCurrent: false, overrides },
      this.#drivers.rehearsal(),
    );
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  #explained(): Verdict {
    return { ...this.#verdict, causes: this.#drivers.explain(this.#verdict.causes) };
  }

  #isCurrent({ identity, input }: ReadinessReading): boolean {
    return (
      input.now < this.#recheckAtMs &&
      identity.length === this.#identity.length &&
      identity.every((part, index) => part === this.#identity[index])
    );
  }

  #isPausing(factor: number): boolean {
    return monotonicNow() < this.#last.endedAt + factor * this.#last.tookMs;
  }

  #check(): void {
    const reading = this.#drivers.read();
    if (reading === undefined) return;
    const isCurrent = this.#isCurrent(reading);
    if (isCurrent && this.#changedAt === undefined && !this.#hasNews()) return;
    this.#changedAt ??= monotonicNow();
    const isOverdue = monotonicNow() - this.#changedAt >= this.#times.unsettledMsMax;
    const isDue = isOverdue || this.#drivers.isSettled();
    if (isDue && isCurrent) this.#announce();
    else {
      if (isDue && !this.#isPausing(PAUSE_FACTOR.background))
        void this.#calculate(reading).then(() => {
          if (isOverdue) this.#announce();
        });
      this.update();
    }
  }

  #hasNews(): boolean {
    const { state, causes } = this.#verdict;
    return (state === 'ready' || state === 'not-ready') && severityOf(causes) !== this.#severity;
  }

  #announce(): void {
    this.#changedAt = undefined;
    if (!this.#hasNews() || this.#isClosed) return;
    const rehearsal = this.#drivers.rehearsal();
    // A rehearsal takes the standby away on purpose, and reports its own failure.
    const isLed = this.#verdict.nodes.some(({ node }) => node === rehearsal.leader);
    if (isLed && rehearsal.result === null) return;
    this.#severity = severityOf(this.#verdict.causes);
    const isReady = this.#severity === 'none';
    const text = `failover is ${failoverSummary(withRehearsal(this.#explained(), rehearsal))}`;
    this.#drivers.log(
      isReady
        ? note('notice', 'failover-ready', text)
        : note('warning', 'failover-not-ready', text),
    );
    this.#drivers.alert(isReady, text);
  }

  /** Starts a calculation, unless one is already running. */
  #calculate(reading: ReadinessReading): Promise<void> {
    this.#running ??= this.#run(reading).finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  async #run({ input, identity }: ReadinessReading): Promise<void> {
    const startedAt = monotonicNow();
    try {
      const forecast = await this.#drivers.calculate(input);
      if (forecast === undefined) return;
      this.#accept(forecast, input.now);
      this.#recheckAtMs = forecast.recheckAtMs ?? Infinity;
    } catch (cause) {
      // A forecast is only advice, so its failure must not terminate the daemon.
      const text = `failover readiness could not be calculated: ${errorStack(cause)}`;
      this.#drivers.log(note('error', 'failover-unknown', text));
      this.#verdict = unknownVerdict(input.now);
      this.#recheckAtMs = input.now + RETRY_MS;
    }
    this.#identity = identity;
    this.#last = { endedAt: monotonicNow(), tookMs: monotonicNow() - startedAt };
  }

  #accept({ state, nodes, causes: found, unproven = [] }: FailoverForecast, nowMs: number): void {
    const before = this.#verdict;
    const overrides = this.#drivers.overrides();
    const causes = found.map((cause): ReadinessCause => {
      const setting = overrides.find(
        ({ kind, id }) => kind === cause.code && (id || 'maintenance-mode') === cause.subject,
      );
      const seen = before.causes.find((each) => isSameForecastCause(each, cause));
      const recordedMs = cause.sinceMs ?? setting?.sinceMs ?? nowMs;
      const sinceMs = Math.min(recordedMs, seen?.sinceMs ?? nowMs);
      return { ...cause, sinceMs, by: cause.by ?? setting?.by ?? null };
    });
    const sinceMs = state === before.state ? before.sinceMs : nowMs;
    const isProven = state === 'ready' && unproven.length === 0;
    this.#verdict = { state, sinceMs, nodes, causes, isProven, unproven };
  }
}

/** A cluster may have a latent cause for years, which must not suppress the alerts about other causes. */
function severityOf(causes: readonly ReadinessCause[]): 'none' | 'latent' | 'acute' {
  if (causes.length === 0) return 'none';
  return causes.every(isLatentCause) ? 'latent' : 'acute';
}

function unknownVerdict(sinceMs: number): Verdict {
  return { state: 'unknown', sinceMs, nodes: [], causes: [], isProven: false, unproven: [] };
}
