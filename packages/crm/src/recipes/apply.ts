/** Applies a confirmed plan or rolls it back, and records the progress before each step. */
import { ok, type Result } from '@holdfast/base';
import { findingBlocks } from '@holdfast/crm-status';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../core/shell.ts';
import { stepTitle } from './plan-text.ts';
import type { RecipePlan, RecipeStep } from '../workloads/common/plan.ts';
import { waitUntilRedundant } from './redundancy.ts';
import { waitUntilServing } from '../workloads/common/readiness.ts';
import {
  currentOwner,
  type RecipeRecord,
  type RecordLocation,
  removeRecord,
  writeRecord,
} from './record.ts';
import { runCrmCommands } from '../workloads/common/resources.ts';
import { runStep, undoStep } from './steps.ts';
import type { StepResult } from '../workloads/common/host-steps.ts';

export type RecipeRun = RecordLocation & {
  readonly shell: CrmShell;
  /** The directory to which a rollback copies the disks of a guest. */
  readonly to?: string | undefined;
};

/** Stores changes to the record on both nodes. */
type SaveProgress = (changes: Partial<RecipeRecord>) => Promise<StepResult>;

/** Runs the remaining steps, starting with the one that was interrupted, and waits until a failover is possible. */
export async function applyPlan(
  run: RecipeRun,
  record: RecipeRecord,
  password: string | undefined,
): Promise<ShellExitCode> {
  const { shell, nodes, recipe } = run;
  const { plan } = record;
  const result = await withRecord(run, record, async (save) => {
    for (const [index, step] of plan.steps.entries()) {
      if (index < record.started - 1) continue;
      shell.io.out(`[${index + 1}/${plan.steps.length}] ${stepTitle(step)}\n`);
      const wasManaged =
        record.wasManaged ||
        plan.steps.slice(0, index + 1).some(({ kind }) => kind === 'configure');
      const saved = await save({ started: index + 1, wasManaged });
      const done = saved.ok ? await runStep({ shell, nodes, password }, step) : saved;
      if (!done.ok) return done;
    }
    return finish(run, plan);
  });
  if (!result.ok) {
    reportShellError(shell, result.fault);
    const hint =
      (plan.answers['check'] ?? 'none') === 'none' ? '' : ' (with a new --check if that was wrong)';
    return reportShellError(
      shell,
      `the setup is incomplete; correct the problem and run crm setup ${recipe} again${hint}, or roll it back with crm setup ${recipe} --undo`,
    );
  }
  shell.io.out(`\n${[result.value, ...plan.summary].join('\n')}\n`);
  shell.io.out(await rehearsalAdvice(shell));
  return SHELL_EXIT_OK;
}

async function finish(
  { shell, nodes }: RecipeRun,
  { goal, started, trialGroup }: RecipePlan,
): Promise<Result<string, string>> {
  if (goal !== undefined) return waitUntilRedundant(shell, nodes, goal);
  if (started === undefined) return ok('The resources run.');
  const serving = await waitUntilServing(shell, started);
  if (!serving.ok || trialGroup === undefined) return serving;
  const tied = await runCrmCommands(shell, [
    ['resource', 'meta', trialGroup, 'set', 'critical', 'true'],
  ]);
  return tied.ok ? waitUntilServing(shell, started) : tied;
}

/** Includes the power cycles if the fence devices have yet to be proven. */
async function rehearsalAdvice(shell: CrmShell): Promise<string> {
  const readiness = await callDaemonFromShell(shell, 'cluster.readiness', {});
  const { causes = [], unproven = [] } = readiness.ok ? readiness.value : {};
  if (causes.some((cause) => findingBlocks(cause, 'rehearsal')))
    return '\nBefore crm cluster rehearse can prove the failover, fix the problems that this command lists:\n\n    crm explain readiness\n';
  const shouldCycle =
    unproven.some(({ code }) => code === 'not-drilled') &&
    !causes.some((cause) => findingBlocks(cause, 'power-cycle'));
  return `\nBefore you rely on the cluster, rehearse a failover:\n\n    crm cluster rehearse${shouldCycle ? ' --power-cycle' : ''}\n`;
}

/** Rolls back the started steps in reverse order. An interrupted rollback can be repeated. */
export async function rollBack(
  run: RecipeRun,
  record: RecipeRecord,
  isDryRun: boolean,
): Promise<ShellExitCode> {
  const { shell, recipe } = run;
  const { plan } = record;
  const steps = [...plan.steps.slice(0, record.started).entries()]
    .filter(([, step]) => hasEffectToUndo(step))
    .toReversed();
  const keptNoteOf = (step: RecipeStep): string | undefined =>
    record.wasManaged && 'keptNote' in step ? step.keptNote : undefined;
  if (isDryRun) {
    for (const [, step] of steps) {
      const kept = keptNoteOf(step);
      shell.io.out(
        kept === undefined ? `would roll back: ${stepTitle(step)}\n` : `would keep: ${kept}\n`,
      );
    }
    return SHELL_EXIT_OK;
  }
  const result = await withRecord(run, record, async (save) => {
    for (const [index, step] of steps) {
      const kept = keptNoteOf(step);
      if (kept !== undefined) {
        printShellWarning(shell, kept);
        continue;
      }
      shell.io.out(`rolling back: ${stepTitle(step)}\n`);
      const undone = await undoStep(
        { ...run, plan, wasManaged: record.wasManaged, password: undefined },
        step,
      );
      const saved = undone.ok ? await save({ started: index }) : undone;
      if (!saved.ok) return saved;
    }
    return ok(undefined);
  });
  if (!result.ok) {
    reportShellError(shell, result.fault);
    const text = `the rollback is incomplete; correct the problem and run crm setup ${recipe} --undo again`;
    return reportShellError(shell, text);
  }
  shell.io.out('The setup was rolled back.\n');
  return SHELL_EXIT_OK;
}

function hasEffectToUndo(step: RecipeStep): boolean {
  if (step.kind === 'commands') return step.undo.length > 0;
  return !['verify-disk', 'copy', 'images'].includes(step.kind);
}

/** Runs `act` as the owner of the record. The record is removed if `act` succeeds, and kept otherwise. */
async function withRecord<Value>(
  run: RecipeRun,
  initial: RecipeRecord,
  act: (save: SaveProgress) => Promise<Result<Value, string>>,
): Promise<Result<Value, string>> {
  let record: RecipeRecord = { ...initial, owner: await currentOwner(run.nodes) };
  const save: SaveProgress = async (changes) => {
    const written = await writeRecord(run, { ...record, ...changes });
    if (written.ok) record = written.value;
    return written;
  };
  const result = await act(save);
  if (!result.ok) {
    // If this write fails, the next run still finds that the owner has exited.
    await save({ owner: null });
    return result;
  }
  const removed = await removeRecord(run);
  return removed.ok ? result : removed;
}
