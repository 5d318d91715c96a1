/** Classifies a decision by what has changed in the scheduler's input since its previous result. */
import { type Cib, formatCibVersion } from '@holdfast/cib';

/** Each cause with a summary of the part of the input that it stands for. The first that differs is the cause. */
const PARTS = {
  membership: ({ status, dc, quorate }: Cib) => [
    ...[dc, quorate],
    ...status.nodes.map(({ name, inCluster, join, expected }) => [name, inCluster, join, expected]),
  ],
  configuration: ({ version }: Cib) => formatCibVersion({ ...version, numUpdates: 0 }),
  failure: (cib: Cib) => attributesOf(cib, true),
  attribute: (cib: Cib) => attributesOf(cib, false),
};

/** `other` covers finished operations, cleanups of resources that had not failed, and timers. */
export type DecisionCauseKind = keyof typeof PARTS | 'other';

export class DecisionCounter {
  readonly counts: Record<DecisionCauseKind, number> = {
    ...{ membership: 0, configuration: 0, failure: 0, attribute: 0, other: 0 },
  };
  #previous: Readonly<Record<string, string>> = {};

  /** Call this for every current result of the scheduler. `isDecision` is false if there was nothing new to do. */
  add(cib: Cib, isDecision: boolean): void {
    const kinds = Object.keys(PARTS) as (keyof typeof PARTS)[];
    const parts = Object.fromEntries(kinds.map((kind) => [kind, JSON.stringify(PARTS[kind](cib))]));
    const cause = kinds.find((kind) => parts[kind] !== this.#previous[kind]) ?? 'other';
    this.#previous = parts;
    if (isDecision) this.counts[cause] += 1;
  }
}

function attributesOf({ status }: Cib, isAboutFailures: boolean): unknown {
  return status.nodes.map(({ transientAttributes }) =>
    Object.entries(transientAttributes).filter(
      ([name]) => /^(fail-count|last-failure)-/.test(name) === isAboutFailures,
    ),
  );
}
