/**
 * Compares two copies of a PostgreSQL database by their timelines and last commits. The time of the latest checkpoint
 * says nothing, because a stale copy may have written one later than the current copy.
 */
import { findWalFork, parseWalLocation, readWalHistory, type WalHistory } from './postgres-wal.ts';

export type PostgresLineage = {
  readonly timeline: number;
  readonly history: WalHistory;
  /** The copy has run as a primary, and may have commits of its own. */
  readonly wasPrimary: boolean;
  /** Undefined if no commit was found in the remaining WAL. */
  readonly lastCommit: { readonly location: bigint; readonly time: string } | undefined;
};

export type PostgresCopy = PostgresLineage & { readonly node: string };

export type PostgresRelation = { readonly text: string } & (
  | { readonly kind: 'equal' | 'diverged' }
  /** `current` has every commit of `stale`. */
  | { readonly kind: 'continues'; readonly current: PostgresCopy; readonly stale: PostgresCopy }
);

/**
 * Prints the lineage of the data directory $1 with the programs in $2, whether or not the server runs. The segments are
 * searched from the newest, for at most 5 s. Each is read together with the next one, in which a record may end.
 */
export const READ_POSTGRES_LINEAGE = String.raw`export LC_ALL=C TZ=UTC
segments=$(ls -r -- "$1/pg_wal/" | grep -E '^[0-9A-F]{24}$')
timeline=$(printf %.8s "$segments")
echo "timeline=$timeline"
sed -nE 's|^([0-9]+)\s+([0-9A-F/]+).*|parent=\1 \2|p' "$1/pg_wal/$timeline.history" 2>/dev/null
if [ -e "$1.alone" ] || { [ ! -e "$1/backup_label" ] && "$2/pg_controldata" "$1" | grep -qE 'state: *(in production|in crash|shut down$|shutting)'; }; then
  echo primary=yes
fi
deadline=$(($(date +%s) + 5)); next=
for name in $segments; do
  [ "$(date +%s)" -lt "$deadline" ] || break
  [ "$(printf %.8s "$next")" = "$(printf %.8s "$name")" ] || next=
  commit=$("$2/pg_waldump" --path="$1/pg_wal" --rmgr=Transaction "$name" $next 2>/dev/null | grep -aE '^rmgr: .* desc: (COMMIT|PREPARE)' | tail -n 1 |
    sed -nE 's|.* lsn: ([0-9A-F/]+), .* ([0-9-]{10} [0-9:]{8})(\.[0-9]+) UTC.*|commit=\1 \2\3|p')
  [ -z "$commit" ] || { echo "$commit"; break; }
  next=$name
done`;

/** Parses the output of `READ_POSTGRES_LINEAGE`. Returns undefined if the copy has no readable WAL. */
export function parsePostgresLineage(output: string): PostgresLineage | undefined {
  const timeline = Number.parseInt(/^timeline=(\w+)$/m.exec(output)?.[1] ?? '', 16);
  if (Number.isNaN(timeline)) return undefined;
  const [, place = '', time = ''] = /^commit=(\S+) ([\d :.-]+)$/m.exec(output) ?? [];
  const location = parseWalLocation(place);
  return {
    timeline,
    history: readWalHistory(timeline, output.replaceAll(/^parent=/gm, '')),
    wasPrimary: /^primary=yes$/m.test(output),
    lastCommit: location === undefined ? undefined : { location, time },
  };
}

export function describePostgresLineage({ timeline, lastCommit }: PostgresLineage): string {
  const time = lastCommit?.time.replace(/\.\d+$/, ' UTC') ?? 'unknown';
  return `timeline ${timeline}, last commit ${time}`;
}

/** The copies must have the same system identifier. */
export function comparePostgresCopies(one: PostgresCopy, other: PostgresCopy): PostgresRelation {
  const fork = findWalFork(one.history, other.history);
  if (fork === undefined) return compareOnOneTimeline(one, other);
  const [earlier, later] = one.timeline <= other.timeline ? [one, other] : [other, one];
  const hasNoOwnCommit = ({ lastCommit }: PostgresCopy): boolean =>
    lastCommit !== undefined && lastCommit.location < fork.location;
  if (hasNoOwnCommit(earlier))
    return continues(
      later,
      earlier,
      `its timeline ${later.timeline} continues timeline ${fork.timeline}`,
    );
  if (hasNoOwnCommit(later))
    return continues(earlier, later, `${later.node} has committed nothing since they diverged`);
  const verb = one.lastCommit && other.lastCommit ? 'has' : 'may have';
  const text = `the copies have diverged from timeline ${fork.timeline}, and each ${verb} commits that the other lacks`;
  return { kind: 'diverged', text };
}

/** Two servers that were both primaries can have written different WAL at the same locations. */
function compareOnOneTimeline(one: PostgresCopy, other: PostgresCopy): PostgresRelation {
  const [a, b] = [one.lastCommit, other.lastCommit];
  if (a !== undefined && b !== undefined) {
    if (a.location === b.location && a.time === b.time)
      return { kind: 'equal', text: 'the copies have the same commits' };
    const [stale, current] = a.location < b.location ? [one, other] : [other, one];
    if (!stale.wasPrimary)
      return continues(current, stale, `${stale.node} was a standby on the same timeline`);
  }
  const text = `the copies are both on timeline ${one.timeline}, but may have diverged`;
  return { kind: 'diverged', text };
}

function continues(current: PostgresCopy, stale: PostgresCopy, reason: string): PostgresRelation {
  const text = `${current.node} has every commit of ${stale.node}, because ${reason}`;
  return { kind: 'continues', current, stale, text };
}
