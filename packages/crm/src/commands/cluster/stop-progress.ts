/** Progress messages of `crm cluster stop` while the node stops its services. */
import { formatDuration, milliseconds } from '@holdfast/base';
import { findBlockedStops, wayOutText } from '@holdfast/crm-status/explain';
import type { RpcStopProgress } from '@holdfast/ipc';
import { readClusterFacts } from '../explain/facts.ts';
import { callDaemonFromShell, type CrmShell, printShellInfo } from '../../core/shell.ts';
import { readCrmStatus } from '../../core/status.ts';

const LOOK_EVERY_MS = 2000;
/** Number of polls after which a message is repeated. */
const REPEAT_AFTER = 5;

/** Waits for `stopped`, or for Ctrl-C. */
export async function watchStopFromShell<Answer>(
  shell: CrmShell,
  stopped: Promise<Answer>,
  isClusterShutdown = false,
): Promise<Answer | 'interrupted'> {
  const told = new Map<string, number>();
  let looks = 0;
  let isOver = false;
  let explainedAt = -REPEAT_AFTER;
  const look = async (): Promise<void> => {
    const progress = await callDaemonFromShell(shell, 'cluster.stopping', {});
    looks += 1;
    if (!progress.ok) return;
    const { waitsFor } = progress.value;
    // The daemon knows only about operations in progress and failed stops. Other causes require a scheduler run.
    const isIdle = waitsFor.every(({ limitMs }) => limitMs === null);
    const isDue = isIdle && looks - explainedAt >= REPEAT_AFTER;
    if (isDue) explainedAt = looks;
    const all = [...waitsFor, ...(isDue ? await blockedStopWaits(shell) : [])];
    const escalatesInMs = isClusterShutdown ? null : progress.value.escalatesInMs;
    if (!isOver) tellNews(shell, { escalatesInMs, waitsFor: all }, told, looks);
  };
  const timer = setInterval(() => void look(), LOOK_EVERY_MS);
  let forget = (): void => undefined;
  const interrupted = new Promise<'interrupted'>((resolve) => {
    const listen = shell.io.onInterrupt;
    if (listen !== undefined)
      forget = listen(() => {
        resolve('interrupted');
      });
  });
  try {
    return await Promise.race([stopped, interrupted]);
  } finally {
    isOver = true;
    clearInterval(timer);
    forget();
  }
}

/** Returns the stops on this node that the scheduler blocks, each with its cause and fix. */
export async function blockedStopWaits(shell: CrmShell): Promise<RpcStopProgress['waitsFor']> {
  const status = await readCrmStatus(shell);
  if (!status.ok) return [];
  const facts = await readClusterFacts(shell, status.value);
  return findBlockedStops(facts)
    .filter(({ resource, node }) => node.name === facts.cluster.node && resource.isManaged)
    .map(({ resource, node, reason, ways: [way] }) => {
      const fix = way === undefined ? '' : `; fix: ${wayOutText(way)}`;
      const what = `the stop of ${resource.id} on ${node.name}, which is blocked: ${reason}${fix}`;
      return { what, ageMs: null, limitMs: null };
    });
}

/** Reports each reason for waiting when it first appears, and periodically after that. */
function tellNews(
  shell: CrmShell,
  { waitsFor, escalatesInMs }: RpcStopProgress,
  told: Map<string, number>,
  looks: number,
): void {
  for (const { what, ageMs, limitMs } of waitsFor) {
    if (looks - (told.get(what) ?? -REPEAT_AFTER) < REPEAT_AFTER) continue;
    told.set(what, looks);
    const time =
      ageMs === null || limitMs === null
        ? ''
        : `, ${seconds(ageMs)} elapsed (timeout ${seconds(limitMs)})`;
    printShellInfo(shell, `waiting for ${what}${time}`);
  }
  const isStuck = waitsFor.length > 0 && waitsFor.every(({ limitMs }) => limitMs === null);
  if (!isStuck || escalatesInMs === null || told.has(ESCALATION)) return;
  told.set(ESCALATION, looks);
  const left = formatDuration(milliseconds(Math.ceil(escalatesInMs / 1000) * 1000));
  printShellInfo(
    shell,
    `if this is not resolved, this node will leave anyway in ${left} (shutdown-escalation) and the other nodes will fence it`,
  );
}

const ESCALATION = 'escalation';

function seconds(ms: number): string {
  return `${Math.round(ms / 1000)} s`;
}
