/** Lists manual moves and bans with their ages. Moves and bans remain in effect until an administrator clears them. */
import { type LocationConstraint, manualMoveKind, parseRuleDate } from '@holdfast/cib';
import { type Cluster, statusTimeText } from '@holdfast/status';
import { formatAge } from './fence-text.ts';

/** An "until done" move that still exists after this time is considered stuck. */
const DONE_MS_MAX = 60_000;

export type ManualMove = {
  readonly id: string;
  readonly resource: string;
  readonly kind: 'move' | 'ban';
  readonly node: string;
  /** What was done, by whom and when, such as `moved to haone by root just now`. */
  readonly text: string;
  /** Whether the cluster is about to remove the constraint itself. */
  readonly isPassing: boolean;
};

export function manualMoves({ cib }: Cluster, now: Date): readonly ManualMove[] {
  return cib.configuration.constraints.flatMap((constraint) =>
    constraint.kind === 'location' ? (manualMove(constraint, now) ?? []) : [],
  );
}

function manualMove(constraint: LocationConstraint, now: Date): ManualMove | undefined {
  const { id, what, manual } = constraint;
  const kind = what.kind === 'resource' ? manualMoveKind(id, what.id) : undefined;
  if (what.kind !== 'resource' || kind === undefined) return undefined;
  const { node, end } = placeAndEnd(constraint);
  if (end !== undefined && end <= now.getTime()) return undefined;
  const verb = kind === 'move' ? 'moved to' : 'banned from';
  const age = manual === undefined ? '' : ` by ${manual.by} ${formatAge(manual.at, now.getTime())}`;
  const until = end === undefined ? '' : `, until ${statusTimeText(new Date(end))}`;
  return {
    ...{ id, kind, node, resource: what.id },
    text: `${verb} ${node}${age}${until}${doneText(constraint, now)}`,
    isPassing: isPassing(constraint, now),
  };
}

function isPassing({ manual }: LocationConstraint, now: Date): boolean {
  return manual?.isUntilDone === true && now.getTime() - manual.at < DONE_MS_MAX;
}

function doneText(constraint: LocationConstraint, now: Date): string {
  if (constraint.manual?.isUntilDone !== true) return '';
  if (isPassing(constraint, now)) return ', until done';
  return ', until done: the resource is not running there yet, or would move back (resource-stickiness is too low)';
}

/** Returns the node and the expiry time. If the constraint has a lifetime, both are in its rule. */
function placeAndEnd({ node, rules }: LocationConstraint): {
  readonly node: string;
  readonly end: number | undefined;
} {
  const expressions = rules.flatMap((rule) => rule.expressions);
  const named = expressions.find(
    (each) => each.kind === 'attribute' && each.attribute === '#uname',
  );
  const date = expressions.find((each) => each.kind === 'date');
  const end = date?.kind === 'date' ? date.element.attributes['end'] : undefined;
  const seconds = parseRuleDate(end ?? '', date?.timeZone);
  return {
    node: node ?? (named?.kind === 'attribute' ? (named.value ?? '') : ''),
    end: seconds === undefined ? undefined : seconds * 1000,
  };
}
