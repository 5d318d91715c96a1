/** Runs alert programs without waiting for them, and tracks which ones are failing. */
import {
  type AlertCall,
  type AlertCallEnd,
  type AlertEvent,
  type AlertInput,
  alertFailureText,
  alertQueueKey,
  eventAlertCalls,
  type IncidentEvent,
  isRelayableAlertFailure,
  isTemporaryAlertFailure,
  newAlertState,
  receivesIncidents,
  stepAlerts,
  testAlertCalls,
} from '@holdfast/alerts';
import { type EpochMs, nodeName, wallClockNow } from '@holdfast/base';
import { installedVersion } from '@holdfast/base/installation';
import type { CibAlert } from '@holdfast/cib';
import type { AlertFailureRecord, RpcAlertTestResult } from '@holdfast/ipc';
import type { Runners } from '@holdfast/runners';
import type { DaemonLog } from '../process/log.ts';

type Failure = Omit<AlertFailureRecord, 'node'>;

/** `to` is the result of `alertQueueKey`. */
export type RelayedIncident = {
  readonly event: IncidentEvent;
  readonly at: EpochMs;
  readonly to: string;
};

export type IncidentDelivery = Omit<RelayedIncident, 'to'> & {
  readonly sentTo: readonly string[];
  /** Has another member make the call, and resolves with true if one has succeeded. */
  readonly relay: (incident: RelayedIncident, timeoutMs: number) => Promise<boolean>;
  /** Called when a recipient has accepted the message, or has rejected it for good. */
  readonly onDone: (to: string) => void;
};

const FAILURES_MAX = 100;

export class AlertCaller {
  readonly #runners: Pick<Runners, 'callAlert'>;
  readonly #log: Pick<DaemonLog, 'write'>;
  readonly #onChange: () => void;
  readonly #state = newAlertState(installedVersion());
  readonly #failures = new Map<string, Failure>();
  readonly #deliveries = new WeakMap<AlertCall, IncidentDelivery>();
  #configured: readonly CibAlert[] = [];
  #revision = 0;

  /** `onChange` is called when an alert starts or stops failing. */
  constructor(
    runners: Pick<Runners, 'callAlert'>,
    log: Pick<DaemonLog, 'write'>,
    onChange: () => void,
  ) {
    this.#runners = runners;
    this.#log = log;
    this.#onChange = onChange;
  }

  /** The alerts and recipients whose most recent call failed. */
  get failures(): readonly Failure[] {
    return [...this.#failures.values()];
  }

  /** Increases when an entry is added to `failures` or removed from it. */
  get revision(): number {
    return this.#revision;
  }

  /** Forgets the failures and the retries of alerts that were changed or deleted. */
  configure(alerts: readonly CibAlert[]): void {
    const before = this.#configured;
    if (alerts === before) return;
    this.#configured = alerts;
    const changed = before
      .map(({ id }) => id)
      .filter((id) => definitionOf(before, id) !== definitionOf(alerts, id));
    for (const alert of changed) this.#take({ kind: 'changed', alert });
    for (const [key, { alert }] of this.#failures) {
      if (!changed.includes(alert)) continue;
      this.#failures.delete(key);
      this.#revision += 1;
    }
  }

  tell(event: AlertEvent, alerts: readonly CibAlert[]): void {
    this.configure(alerts);
    if (alerts.length > 0) this.#take({ kind: 'event', event, alerts, at: wallClockNow() });
  }

  /** Queues the message for each idle recipient that lacks it. Returns false if no recipient lacks it. */
  offerIncident(delivery: IncidentDelivery): boolean {
    const { event, at, sentTo } = delivery;
    const calls = eventAlertCalls(this.#state, this.#configured, event, at).filter(
      (call) => !sentTo.includes(alertQueueKey(call)),
    );
    for (const call of calls) {
      if (this.#state.queues.has(alertQueueKey(call))) continue;
      this.#deliveries.set(call, delivery);
      this.#take({ kind: 'call', call });
    }
    return calls.length > 0;
  }

  /** Stops retrying the messages that were offered. */
  withdrawIncidents(): void {
    for (const alert of this.#configured)
      if (receivesIncidents(alert, wallClockNow()))
        this.#take({ kind: 'changed', alert: alert.id });
  }

  /** Makes one attempt on behalf of another member, which records the result. */
  async relayIncident({ event, at, to }: RelayedIncident): Promise<boolean> {
    const call = eventAlertCalls(this.#state, this.#configured, event, at).find(
      (each) => alertQueueKey(each) === to,
    );
    return call !== undefined && alertFailureText(call, await this.#run(call)) === undefined;
  }

  /** Calls the program as a real event would: as the same user, and with the same parameters and timeout. */
  test(alert: CibAlert, node: string, nodeId: number): Promise<readonly RpcAlertTestResult[]> {
    const self = { node: nodeName(node), nodeId: String(nodeId) };
    const results = testAlertCalls(this.#state, alert, self, wallClockNow()).map(async (call) => {
      const end = await this.#call(call);
      return { recipient: call.recipient, failure: alertFailureText(call, end) ?? null };
    });
    return Promise.all(results);
  }

  #take(input: AlertInput): void {
    for (const effect of stepAlerts(this.#state, input)) {
      if (effect.kind === 'note') this.#log.write(effect);
      else if (effect.kind === 'pause')
        setTimeout(() => {
          this.#take({ kind: 'resume', call: effect.call });
        }, effect.delayMs).unref();
      else
        void this.#call(effect.call).then((end) => {
          this.#take({ kind: 'ended', call: effect.call, end });
        });
    }
  }

  async #call(call: AlertCall): Promise<AlertCallEnd> {
    const configured = this.#configured;
    const delivery = this.#deliveries.get(call);
    const end = await (delivery === undefined ? this.#run(call) : this.#deliver(call, delivery));
    if (definitionOf(configured, call.alert) === definitionOf(this.#configured, call.alert))
      this.#record(call, alertFailureText(call, end));
    return end;
  }

  async #deliver(
    call: AlertCall,
    { event, at, relay, onDone }: IncidentDelivery,
  ): Promise<AlertCallEnd> {
    const to = alertQueueKey(call);
    let end = await this.#run(call);
    const isRelayed =
      isRelayableAlertFailure(call, end) && (await relay({ event, at, to }, call.timeoutMs));
    if (isTemporaryAlertFailure(call, end)) {
      if (!isRelayed) return end;
      end = { kind: 'exited', code: 0, words: '' };
    }
    onDone(to);
    return end;
  }

  #run(call: AlertCall): Promise<AlertCallEnd> {
    return new Promise((resolve) => {
      this.#runners.callAlert(call, resolve);
    });
  }

  #record({ alert, recipient }: AlertCall, reason: string | undefined): void {
    const key = `${alert} ${recipient}`;
    const known = this.#failures.get(key);
    if (reason === undefined) this.#failures.delete(key);
    else if (known !== undefined || this.#failures.size < FAILURES_MAX) {
      const { failures = 0, sinceMs = wallClockNow() } = known ?? {};
      this.#failures.set(key, { alert, recipient, reason, failures: failures + 1, sinceMs });
    }
    if (this.#failures.has(key) === (known !== undefined)) return;
    this.#revision += 1;
    this.#onChange();
  }
}

function definitionOf(alerts: readonly CibAlert[], id: string): string {
  return JSON.stringify(alerts.find((alert) => alert.id === id) ?? null);
}
