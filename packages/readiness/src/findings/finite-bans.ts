/**
 * Finds the constraints that prevented a promotion of ocf:holdfast:postgres up to 0.4.0, and are now outweighed by the
 * base of its promotion scores. They are only reported, because a cluster from a later release may use the same score
 * as a mere preference, and would lose its failover if the scheduler treated it as a ban.
 */
import {
  type ColocationConstraint,
  compilePosixRegex,
  type LocationConstraint,
  namesMatchingPattern,
  parseCibScore,
  type Rule,
} from '@holdfast/cib';
import { newFinding } from '@holdfast/crm-status';
import type { Finding } from '@holdfast/ipc';
import { type Cluster, replicatedResources } from '@holdfast/status';

/** The promotion score of a standby up to 0.4.0, and since then. A promotion needs a sum of at least 0. */
const STANDBY_SCORE = { old: 100, current: 100_100 };

type Scores = readonly (number | undefined)[];

export function finiteBanFindings(found: Cluster): readonly Finding[] {
  const databases = replicatedResources(found).filter(({ volume }) => volume === undefined);
  return databases.flatMap(({ id: subject, clone }) =>
    found.cib.configuration.constraints.flatMap((constraint) => {
      const ids = [subject, clone.xmlId];
      const scores =
        constraint.kind === 'location'
          ? locationScores(found, constraint, ids)
          : constraint.kind === 'colocation'
            ? colocationScores(constraint, ids)
            : [];
      const score = scores.find(isOutweighed);
      if (score === undefined) return [];
      const text = `the score ${score} of ${constraint.id} does not prevent a promotion of ${subject}, as it did before 0.5.0`;
      const fix = `crm configure edit ${constraint.id}, and set the score to -inf for a ban, or to -${STANDBY_SCORE.old} for a preference`;
      return newFinding('finite-ban', text, { subject, fix });
    }),
  );
}

function isOutweighed(score: number | undefined): boolean {
  return score !== undefined && score < -STANDBY_SCORE.old && score >= -STANDBY_SCORE.current;
}

function isPromotedRole(role: string | undefined): boolean {
  return /^(promoted|master)$/i.test(role ?? '');
}

/** Returns the scores that the constraint adds to a promotion of one of the resources. */
function locationScores(
  found: Cluster,
  constraint: LocationConstraint,
  ids: readonly string[],
): Scores {
  return rolesIn(constraint, ids).flatMap((role) => [
    ...(isPromotedRole(role) ? [constraint.score] : []),
    ...constraint.rules
      .filter((rule) => isPromotedRole(rule.role ?? role))
      .flatMap((rule) => ruleScores(found, rule)),
  ]);
}

/** Returns the role of each reference to one of the resources. */
function rolesIn(
  { what, role }: LocationConstraint,
  ids: readonly string[],
): readonly (string | undefined)[] {
  switch (what.kind) {
    case 'resource':
      return ids.includes(what.id) ? [role] : [];
    case 'pattern':
      return matchesAny(what.pattern, ids) ? [role] : [];
    case 'sets':
      return what.sets
        .filter(({ resources }) => resources.some((id) => ids.includes(id)))
        .map((set) => set.role ?? role);
  }
}

function matchesAny(text: string, ids: readonly string[]): boolean {
  const isInverted = text.startsWith('!');
  const pattern = compilePosixRegex(text.slice(Number(isInverted)));
  const matches = pattern && namesMatchingPattern(pattern, ids);
  return matches !== undefined && (isInverted ? matches.length < ids.length : matches.length > 0);
}

function ruleScores({ nodes }: Cluster, { score, scoreAttribute }: Rule): Scores {
  return scoreAttribute === undefined
    ? [parseCibScore(score)]
    : nodes.map(({ attributes }) => parseCibScore(attributes.get(scoreAttribute)));
}

function colocationScores({ what, score }: ColocationConstraint, ids: readonly string[]): Scores {
  if (what.kind === 'pair')
    return ids.includes(what.dependent) && isPromotedRole(what.dependentRole) ? [score] : [];
  return what.sets
    .filter(
      ({ role, resources }) => isPromotedRole(role) && resources.some((id) => ids.includes(id)),
    )
    .map((set) => set.score ?? score);
}
