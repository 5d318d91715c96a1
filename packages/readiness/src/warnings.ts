/** Interprets the warnings of agents. A warning can reveal a problem before the promotion score reflects it. */
import { splitWarningFix } from '@holdfast/findings';
import type { ResourceWarningRecord } from '@holdfast/ipc';
import { isDeclaredHarmless } from '@holdfast/status';
import type { Obstacle } from './model.ts';
import type { Move } from './services.ts';

/** The codes by which an agent reports that the instance on its own node could not be promoted. */
const NOT_PROMOTABLE: ReadonlySet<string> = new Set([
  'cannot-query',
  'disk-lost',
  'disk-stalled',
  'no-quorum',
  'not-promotable',
  'not-ready',
  'not-replicating',
  'not-up-to-date',
  'setup-settings',
  'suspended',
  'unsafe-configuration',
]);

/** The code by which a promoted instance reports that no other instance could replace it. */
const NO_STANDBY = 'no-standby';

/** The code that explains a missing promotion score. */
const DISK_SPACE = 'disk-space';

/** The codes by which a promoted volume reports that it serves the data of a peer. */
const NEEDS_PEER: ReadonlySet<string> = new Set(['disk-lost', 'not-up-to-date']);

/** The codes by which the active instance reports state that a failover would lose. */
const STAYS_BEHIND: ReadonlySet<string> = new Set(['guest-local-disk', 'slot-sync']);

type Promotion = {
  readonly resource: string;
  readonly from: string;
  readonly to: string;
  /** In a pair, a primary that does not replicate can only mean the candidate. */
  readonly isPair?: boolean;
};

/** Returns the warnings that predict that the promotion would fail or lose data. */
export function warningsAgainst(
  warnings: readonly ResourceWarningRecord[],
  { resource, from, to, isPair = false }: Promotion,
): readonly Obstacle[] {
  const own = warningsOf(warnings, resource);
  const candidate = own.filter(({ node, code }) => node === to && NOT_PROMOTABLE.has(code));
  const primary = own.filter(
    ({ node, code, isHarmless }) =>
      node === from &&
      (code === NO_STANDBY ||
        code === 'unsafe-configuration' ||
        (isPair && code === 'not-replicating' && isHarmless !== true)),
  );
  return [...candidate, ...primary].slice(0, 1).map(obstacleOf);
}

/** Returns the warnings of the instance that would take over, except those that the agent or the user calls harmless. */
export function standbyWarnings(
  warnings: readonly ResourceWarningRecord[],
  { resource, to }: Move,
): readonly Obstacle[] {
  return warningsOf(warnings, resource.xmlId)
    .filter(
      ({ node, code, isHarmless }) =>
        node === to && isHarmless !== true && !isDeclaredHarmless(resource, code),
    )
    .map((each) => ({
      ...obstacleOf({
        ...each,
        message: each.message.replace(/(; fix: .*)?$/s, ` (${each.code})$1`),
      }),
      code: 'standby-warning',
    }));
}

/** Returns the warnings that the next node could not take an address, or would lack some of the service's data. */
export function conflictWarnings(
  warnings: readonly ResourceWarningRecord[],
  { resource }: Move,
): readonly Obstacle[] {
  return warningsOf(warnings, resource.xmlId)
    .filter(
      ({ code }) =>
        code === 'address-conflict' ||
        (STAYS_BEHIND.has(code) && !isDeclaredHarmless(resource, code)),
    )
    .map(obstacleOf);
}

/** Returns the warnings that explain why the candidate has no promotion score. */
export function warningsExplaining(
  warnings: readonly ResourceWarningRecord[],
  promotion: Promotion,
): readonly Obstacle[] {
  const full = warningsOf(warnings, promotion.resource).filter(
    ({ node, code }) => node === promotion.to && code === DISK_SPACE,
  );
  return [...full.map(obstacleOf), ...warningsAgainst(warnings, promotion)];
}

/** Returns the warnings that show that the instance on this node has no usable data of its own. */
export function missingDataWarnings(
  warnings: readonly ResourceWarningRecord[],
  resource: string,
  node: string,
): readonly Obstacle[] {
  return warningsOf(warnings, resource)
    .filter((each) => each.node === node && NEEDS_PEER.has(each.code))
    .map(obstacleOf);
}

function warningsOf(
  warnings: readonly ResourceWarningRecord[],
  id: string,
): readonly ResourceWarningRecord[] {
  return warnings.filter(({ resource }) => resource.replace(/:\d+$/, '') === id);
}

/** The log is suggested only if the agent names no command itself. */
function obstacleOf({ resource, node, message, sinceMs }: ResourceWarningRecord): Obstacle {
  const { text, fix } = splitWarningFix(message);
  return {
    code: 'agent-warning',
    subject: `${resource} on ${node}`,
    text: `${resource} on ${node} reports: ${text}`,
    fix:
      fix ??
      (/\bcrm \w/.test(text) ? null : `see crm resource log ${resource.replace(/:\d+$/, '')}`),
    sinceMs,
  };
}
