/** Implements `crm explain commit`, which explains why the last configuration change on any member was refused. */
import { formatCibVersion } from '@holdfast/cib';
import { momentText } from '@holdfast/crm-status';
import {
  type Answer,
  type ClusterFacts,
  diskWayOut,
  explainDiskTrouble,
  explainNoQuorum,
  type FullAnswer,
  timeText,
  wayOut,
  type WayOut,
} from '@holdfast/crm-status/explain';
import type { RefusalRecord } from '@holdfast/ipc';

/** Explains the most recent refusal. `refusals` is sorted newest first. */
export function explainCommit(facts: ClusterFacts, refusals: readonly RefusalRecord[]): FullAnswer {
  const [last] = refusals;
  const record = refusals.flatMap((each) => [
    `${momentText(each.atMs)} ${describeChange(each)}, at version ${each.version}:`,
    ...each.reasons.map((reason) => `  ${reason}`),
  ]);
  const answer = last === undefined ? explainNoRefusal(facts) : explainRefusal(facts, last);
  return { ...answer, record, facts: { refusals } };
}

function describeChange({ words, user, node }: RefusalRecord): string {
  return `${words === '' ? 'a change' : `"${words}"`} by ${user} on ${node}`;
}

/** Returns the condition that would make any change fail right now, if there is one. */
function currentObstacle(facts: ClusterFacts): Answer | undefined {
  const { cluster, found } = facts;
  if (!cluster.quorum.quorate && found.options.quorumPolicy !== 'ignore')
    return explainNoQuorum(facts);
  const [disk] = cluster.disks;
  return disk && explainDiskTrouble(disk);
}

function explainNoRefusal(facts: ClusterFacts): Answer {
  const obstacle = currentObstacle(facts);
  const answer = { state: 'no member has recorded a refused change', sinceMs: null };
  if (obstacle === undefined)
    return { ...answer, reason: 'the cluster is accepting changes', notes: [], ways: [] };
  return {
    ...answer,
    reason: `a change would be refused now: ${obstacle.state}`,
    notes: [obstacle.reason],
    ways: obstacle.ways,
  };
}

function explainRefusal(facts: ClusterFacts, refusal: RefusalRecord): Answer {
  const { atMs, reasons, version, code } = refusal;
  const [reason = `${code}; your ACLs hide the reason`, ...others] = reasons;
  const current = formatCibVersion(facts.found.cib.version);
  const isOutdated = configurationOf(current) !== configurationOf(version);
  const answer = {
    state: `${describeChange(refusal)} was refused at ${timeText(atMs, facts.now)}`,
    reason,
    sinceMs: atMs,
  };
  const more =
    others.length === 0
      ? []
      : [
          others.length === 1
            ? `also: ${others.join('')}`
            : `${others.length} more reasons: crm explain commit --all`,
        ];
  const later = isOutdated
    ? [`the configuration has changed since then (now version ${current})`]
    : [];
  const { notes, ways } = explainRepeat(facts, refusal, isOutdated);
  return { ...answer, notes: [...more, ...notes, ...later], ways };
}

/** Returns the `admin_epoch.epoch` part of a version. */
function configurationOf(version: string): string {
  return version.split('.', 2).join('.');
}

/** Explains what must be fixed before the change can be retried. */
function explainRepeat(
  facts: ClusterFacts,
  refusal: RefusalRecord,
  isOutdated: boolean,
): Pick<Answer, 'notes' | 'ways'> {
  const fault = FAULTS_OF_THE_CHANGE[refusal.code];
  if (fault !== undefined) return { notes: [], ways: [fault] };
  const [disk] = facts.cluster.disks;
  const obstacle = currentObstacle(facts);
  if (obstacle !== undefined) {
    const note =
      disk === undefined
        ? `there is no quorum; ${obstacle.reason}`
        : `on ${disk.node}, ${obstacle.reason}`;
    return {
      notes: [`the change would be refused again: ${note}`],
      ways: disk === undefined ? obstacle.ways : [diskWayOut(disk)],
    };
  }
  const notes = ['no member currently reports a problem'];
  // The change may already have been applied or retried.
  const mayBeMade = isOutdated || refusal.isOutcomeUnknown === true;
  if (mayBeMade)
    return {
      notes,
      ways: [
        wayOut({
          purpose: 'retry the change unless it has already been applied; to check',
          command: 'crm configure history',
        }),
      ],
    };
  return { notes, ways: [repeatWay(refusal)] };
}

const FAULTS_OF_THE_CHANGE: Readonly<Record<string, WayOut>> = {
  invalid: wayOut({ first: 'correct the error above and retry the change' }),
  unsafe: wayOut({ first: 'follow the advice above and retry the change' }),
  stale: wayOut({
    purpose: 'reapply the change to the current configuration; to see what others have changed',
    command: 'crm configure history',
  }),
  forbidden: wayOut({
    purpose: 'make the change as root, or assign the user a role; to list the roles',
    command: 'crm configure show type:role',
  }),
};

/** Suggests retrying, with the exact command if the recorded one can be run as is. */
function repeatWay({ words }: RefusalRecord): WayOut {
  const isWhole = /^(configure|resource|node|maintenance) [\w .:=@%,+/-]+$/.test(words);
  return wayOut(isWhole ? { command: `crm ${words}` } : { first: 'retry the change' });
}
