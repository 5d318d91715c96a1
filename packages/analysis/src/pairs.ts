/** Selects the pairs of failures that can reveal something that the single failures do not. */
import type { Failure } from './failures.ts';
import type { Outcome } from './run/outcome.ts';

type Single = {
  readonly label: string;
  readonly failures: readonly Failure[];
  readonly outcome: Outcome;
};

/**
 * The first failure of a pair is one that the cluster survives and that lasts, such as a silent fence device or a dead
 * node. The second is any other failure that is not already unsafe on its own. If neither failure switches a node off
 * or interrupts a service, their order does not matter, and only one order is simulated.
 */
export function pairsOf(rows: readonly Single[]): readonly Omit<Single, 'outcome'>[] {
  return rows.flatMap((first, index) =>
    isLasting(first)
      ? rows
          .filter(
            (second, other) =>
              other !== index &&
              second.outcome.verdict !== 'unsafe' &&
              !(other < index && isLatent(first) && isLatent(second)),
          )
          .map((second) => ({
            label: `${first.label}+${second.label}`,
            failures: [...first.failures, ...second.failures],
          }))
      : [],
  );
}

function isLasting({ failures, outcome }: Single): boolean {
  const isRepaired = failures.every(
    ({ fault }) => fault.kind !== 'hardware' && fault.kind !== 'silent',
  );
  return outcome.cause === undefined && (!isRepaired || outcome.unconfirmed.length > 0);
}

function isLatent(row: Single): boolean {
  const { verdict, switchedOff, unpowered, unconfirmed } = row.outcome;
  return (
    isLasting(row) &&
    verdict === 'continues' &&
    switchedOff.length + unpowered.length + unconfirmed.length === 0
  );
}
