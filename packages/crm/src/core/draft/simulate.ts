/** Predicts what the cluster would do if the draft were committed. */
import { epochMs } from '@holdfast/base';
import { changeChild, type Cib, cibConfigurationElement, readCibElement } from '@holdfast/cib';
import { readClusterStatus, statusWithAssumedDigests } from '@holdfast/status';
import { withCibStatus } from '../cib/change.ts';
import {
  askAboutRecordLoss,
  asksAboutRecordLoss,
  mayScriptLoseRecords,
  warnOfRecordLoss,
} from '../cib/data-records.ts';
import {
  askConfirmation,
  type ConfigureDraft,
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../shell.ts';

/** Matches the actions that disrupt a running service. */
const DISTURBING = /^(stop|move|migrate|restart|recover|demote|fence|re-promote)\b/;

/** Returns the scheduler's actions, such as `start web (haone)`. The scheduler is loaded on demand. */
async function decisionsFor(shell: CrmShell, cib: Cib): Promise<readonly string[]> {
  const { schedule } = await import('@holdfast/scheduler');
  const { notes } = schedule({ cib, now: epochMs(shell.io.now()) });
  return notes.filter(({ event }) => event === 'decision').map(({ text }) => text);
}

/** Returns the CIB with the current status, before and after the draft's changes. */
export async function cibsAround(
  shell: CrmShell,
  { before, cib }: ConfigureDraft,
): Promise<Record<'now' | 'then', Cib>> {
  const live = await withCibStatus(shell, before);
  const edited = changeChild(live, 'configuration', () => cibConfigurationElement(cib));
  const now = readCibElement(live).cib;
  const status = statusWithAssumedDigests(readClusterStatus(now, epochMs(shell.io.now())));
  return { now, then: { ...readCibElement(edited).cib, status } };
}

/**
 * In an interactive session, shows the effects of a commit and asks for confirmation if they would disrupt a running
 * service.
 */
export async function confirmDraftEffects(
  shell: CrmShell,
  draft: ConfigureDraft,
): Promise<boolean> {
  const isCopy = shell.cibFile !== undefined;
  if (!shell.isDialogue || isCopy || shell.io.confirm === undefined || shell.options.isForced)
    return true;
  return (await tellDraftEffects(shell, draft)) === 'harmless' || askConfirmation(shell, 'Commit?');
}

/** Like `confirmDraftEffects`, but also states the loss, and asks, if the draft removes or overrides a data record. */
export async function confirmCommit(
  shell: CrmShell,
  draft: ConfigureDraft,
  {
    isForced,
    confirmWithinMs,
  }: { readonly isForced: boolean; readonly confirmWithinMs: number | undefined },
): Promise<boolean> {
  // The daemon leaves the records alone in a commit that can be rolled back.
  const hasLoss = confirmWithinMs === undefined && warnOfRecordLoss(shell, draft);
  if (isForced) return true;
  if (!hasLoss) return confirmDraftEffects(shell, draft);
  if (!asksAboutRecordLoss(shell)) return mayScriptLoseRecords(shell, draft);
  await tellDraftEffects(shell, draft);
  return askAboutRecordLoss(shell);
}

/**
 * Asks the user to confirm the restoration of an earlier version. In an interactive session, confirmation is requested
 * by the subsequent commit instead.
 */
export async function confirmVersionEffects(
  shell: CrmShell,
  draft: ConfigureDraft,
): Promise<boolean> {
  return shell.isDialogue || confirmImmediateEffects(shell, draft);
}

/**
 * Shows the effects of a change that is applied without a separate commit, and asks for confirmation if a user is
 * present.
 */
export async function confirmImmediateEffects(
  shell: CrmShell,
  draft: ConfigureDraft,
): Promise<boolean> {
  const effects = await tellDraftEffects(shell, draft);
  if (effects === 'harmless' || shell.io.confirm === undefined) return true;
  return askConfirmation(shell, 'Commit?');
}

/** Prints what the cluster will do, and returns `disturbing` if a running service would be disrupted. */
async function tellDraftEffects(
  shell: CrmShell,
  draft: ConfigureDraft,
): Promise<'harmless' | 'disturbing'> {
  const { now, then } = await cibsAround(shell, draft);
  const pending = await decisionsFor(shell, now);
  const effects = (await decisionsFor(shell, then)).filter((each) => !pending.includes(each));
  if (effects.length === 0) return 'harmless';
  shell.io.out(`The cluster will then:\n${effects.map((each) => `  ${each}\n`).join('')}`);
  return effects.some((each) => DISTURBING.test(each)) ? 'disturbing' : 'harmless';
}

/**
 * Implements `simulate [scores]`, which shows the cluster's complete reaction to the draft in the format of `crm
 * simulate`.
 */
export async function simulateDraft(
  shell: CrmShell,
  draft: ConfigureDraft,
  isWithScores: boolean,
): Promise<ShellExitCode> {
  const { then: cib } = await cibsAround(shell, draft);
  const { describeWhatIfSimulationFault, simulateWhatIf } = await import('@holdfast/scheduler');
  const now = epochMs(shell.io.now());
  const simulated = simulateWhatIf({ cib, now, timeLine: undefined });
  if (!simulated.ok) return reportShellError(shell, describeWhatIfSimulationFault(simulated.fault));
  shell.io.out(simulated.value.summary());
  if (isWithScores) shell.io.out(simulated.value.scores());
  return SHELL_EXIT_OK;
}
