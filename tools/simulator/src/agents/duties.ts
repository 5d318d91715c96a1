/**
 * Checks that the monitors of a real agent do their work while the situation calls for it. The checks after the final
 * repair cannot see such an omission, because the repair has removed the situation.
 */
import type { Performed } from '@holdfast/agent';
import { attributeRecords } from '@holdfast/attributes';
import { OCF } from '@holdfast/base';
import { attributesHere } from '@holdfast/controller';
import type { AgentRun, Host } from '@holdfast/world';
import { wereCallsDisturbedSince } from './call-faults.ts';

export type Duty<Place> = {
  readonly checker: string;
  /** Describes the omission, as a clause that follows the name of the node. */
  readonly omission: string;
  /** The number of consecutive monitors, and the time, that the agent may need. The defaults are 1 and 0. */
  readonly monitors?: number;
  readonly withinMs?: number;
  /** Evaluated before and after each monitor. */
  readonly applies: (place: Place) => boolean;
  readonly isDone: (place: Place) => boolean;
};

/** An operation that must not fail if the condition holds before and after it. A failure is a `needless-failure`. */
export type Success<Place> = { readonly task: string; readonly applies: (place: Place) => boolean };

export type AgentRules<Place> = {
  readonly duties: readonly Duty<Place>[];
  readonly successes: readonly Success<Place>[];
  /** Returns true for the result of a monitor that could not finish its work. */
  readonly isExcused: (result: Performed) => boolean;
};

type Neglect = { readonly monitors: number; readonly sinceMs: number };

export const RUNNING_CODES: readonly number[] = [
  ...[OCF.ok, OCF.promoted, OCF.degraded, OCF.promotedDegraded],
];

type Holder = Pick<Host, 'daemon'> & { readonly name: string };

/** Returns the value that the host's daemon has for one of its own transient attributes. */
export function ownAttribute({ daemon, name }: Holder, attribute: string): string | undefined {
  const all = daemon === undefined ? [] : attributeRecords(attributesHere(daemon.node.controller));
  return all.find((each) => each.name === attribute)?.values[name];
}

export function hasPromotionScore(host: Holder, resource: string): boolean {
  return Number(ownAttribute(host, `master-${resource}`)) > 0;
}

export class Duties<Place extends { readonly host: Host }> {
  readonly #place: Place;
  readonly #rules: AgentRules<Place>;
  #neglected = new Map<Duty<Place>, Neglect>();

  constructor(place: Place, rules: AgentRules<Place>) {
    this.#place = place;
    this.#rules = rules;
  }

  /** Call this when an operation starts. Returns the check of its result. */
  watch({ op }: AgentRun): (result: Performed) => void {
    if (op.task === 'notify') return () => undefined;
    const place = this.#place;
    const { host } = place;
    const { duties, successes, isExcused } = this.#rules;
    const before = this.#neglected;
    const sinceMs = host.now();
    const view = host.daemon?.node.controller.view;
    const isCalm = (): boolean =>
      host.daemon?.isCurrent() === true &&
      host.daemon.node.controller.view === view &&
      !wereCallsDisturbedSince(host, sinceMs);
    const wasCalm = isCalm();
    const due = op.intervalMs > 0 ? duties.filter(({ applies }) => applies(place)) : [];
    const expected = successes.filter(({ task, applies }) => task === op.task && applies(place));
    this.#neglected = new Map();
    return (result) => {
      if (!wasCalm || !isCalm()) return;
      const isRunning = RUNNING_CODES.includes(result.code);
      if (result.code === OCF.error && expected.some(({ applies }) => applies(place)))
        host.context.report(
          'needless-failure',
          `the ${op.task} of ${op.resource} on ${host.name} fails without a cause: ${result.reason}`,
        );
      for (const duty of isRunning && !isExcused(result) ? due : [])
        if (duty.applies(place) && !duty.isDone(place))
          this.#count(duty, before.get(duty), sinceMs);
    };
  }

  #count(duty: Duty<Place>, past: Neglect | undefined, startMs: number): void {
    const { host } = this.#place;
    const { monitors = 1, withinMs = 0 } = duty;
    const neglect = { monitors: (past?.monitors ?? 0) + 1, sinceMs: past?.sinceMs ?? startMs };
    this.#neglected.set(duty, neglect);
    if (neglect.monitors >= monitors && startMs - neglect.sinceMs >= withinMs)
      host.context.report(duty.checker, `${host.name} ${duty.omission}`);
  }
}
