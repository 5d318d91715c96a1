/**
 * Runs every change to the hosts of a pair: it connects, plans, prints, asks, locks, records, applies and waits
 * (`docs/internals/decisions/0040-one-runner.md`).
 */
import { fail, ok } from '@holdfast/base';
import {
  type ChangeRecord,
  type ChangeRecords,
  isSameChange,
  unfinishedChangeAdvice,
} from '@holdfast/crm-status';
import { type ChangeReport, withChangeReport } from '../core/change-report.ts';
import {
  type CrmShell,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../core/shell.ts';
import { applyChange, applyUnrecorded } from './apply.ts';
import { presentPlan, type Consent } from './confirm.ts';
import { type Interruption, withInterruption } from './interruption.ts';
import { findRunningChange, withChangeLock } from './lock.ts';
import { type NodePair, withRecipeNodes } from './nodes.ts';
import { maskPlan, planFields, printPlan, DRY_RUN_TEXT } from './plan-text.ts';
import {
  asChangeFailure,
  type ChangeContext,
  type ChangePlan,
  type Outcome,
  type Planner,
  type PlanOutcome,
} from './plan.ts';
import { healChangeRecords, readChangeRecords } from './records.ts';

export type ChangeOptions = Partial<Consent> & {
  readonly dryRun: boolean;
  readonly json: boolean;
  /** The exit code if the user does not consent. The default is 107. */
  readonly refusalCode?: ShellExitCode;
};

/**
 * Calls `act` with both nodes, or reports why it cannot. A change that must also work without a pair may instead give
 * its plan to `actUnrecorded`, which takes no lock and leaves no record.
 */
export type Connector = (
  shell: CrmShell,
  act: (nodes: NodePair) => Promise<ShellExitCode>,
  actUnrecorded: (planned: PlanOutcome) => Promise<ShellExitCode>,
) => Promise<ShellExitCode>;

type Run = {
  readonly shell: CrmShell;
  readonly options: ChangeOptions;
  readonly report: ChangeReport;
  readonly interruption: Interruption;
};

/** The kinds of changes that create a service, or write its files on both nodes. */
const WRITES_SERVICE_FILES = /^(setup (?!remove)|postgres (set|restore|upgrade)|vm )/;

export function runChange(
  outer: CrmShell,
  options: ChangeOptions,
  planner: Planner,
  connect: Connector = withRecipeNodes,
): Promise<ShellExitCode> {
  return withRun(outer, options, (run) =>
    connect(
      run.shell,
      async (nodes) => exitCodeOf(run.shell, await planAndRun(run, nodes, planner)),
      async (planned) => exitCodeOf(run.shell, await runUnrecorded(run, planned)),
    ),
  );
}

/** Runs a change that needs no pair, and whose effect the cluster reports by itself. */
export function runUnrecordedChange(
  outer: CrmShell,
  options: ChangeOptions,
  planner: (shell: CrmShell) => Promise<PlanOutcome>,
): Promise<ShellExitCode> {
  return withRun(outer, options, async (run) =>
    exitCodeOf(run.shell, await runUnrecorded(run, await planner(run.shell))),
  );
}

function withRun(
  outer: CrmShell,
  options: ChangeOptions,
  act: (run: Run) => Promise<ShellExitCode>,
): Promise<ShellExitCode> {
  return withInterruption(outer, (interruption) =>
    withChangeReport(outer, options, (shell, report) =>
      interruption.race(shell, act({ shell, options, report, interruption })),
    ),
  );
}

export function exitCodeOf(shell: CrmShell, result: Outcome): ShellExitCode {
  if (result.ok) return SHELL_EXIT_OK;
  const { errors, code = SHELL_EXIT_FAILED } = asChangeFailure(result.fault);
  for (const error of errors) reportShellError(shell, error);
  return code;
}

async function runUnrecorded(run: Run, planned: PlanOutcome): Promise<Outcome> {
  if (!planned.ok || planned.value === undefined) return planned;
  const plan = maskPlan(planned.value);
  run.report.planned(planFields(plan));
  if (run.options.dryRun) return dryRun(run, plan);
  return carryOut(run, plan, (begin) => {
    const onBegin = (): void => {
      begin();
      run.interruption.advise('to continue, run the command again');
    };
    return applyUnrecorded({ shell: run.shell, plan, onBegin });
  });
}

async function planAndRun(run: Run, nodes: NodePair, planner: Planner): Promise<Outcome> {
  const { shell, options, report } = run;
  const stored = await readChangeRecords(nodes);
  if (!stored.ok) return stored;
  const { records: unfinished, isDivergent } = stored.value;
  const running = await findRunningChange(nodes, unfinished);
  if (isDivergent && running === undefined && !options.dryRun)
    await withChangeLock({ shell, nodes }, { kind: 'cluster changes', subject: 'all' }, () =>
      healChangeRecords(nodes),
    );
  const context = { shell, nodes, unfinished, running, differs: report.differs };
  const planned = await planner(context);
  // The other change may be the cause of the obstacle.
  if (!planned.ok) return running === undefined ? planned : fail(running.error);
  return planned.value === undefined
    ? planned
    : runPlan(run, maskPlan(planned.value), context, stored.value);
}

async function runPlan(
  run: Run,
  plan: ChangePlan,
  { shell, nodes, running }: ChangeContext,
  stored: ChangeRecords,
): Promise<Outcome> {
  const { options, report } = run;
  const changesHosts = plan.steps.length > 0 && !options.dryRun;
  if (running !== undefined && (changesHosts || running.subject === plan.change.subject))
    return fail(running.error);
  const obstacle = findUnfinishedObstacle(plan, stored.records);
  if (obstacle !== undefined) return fail(obstacle);
  report.planned(planFields(plan));
  if (options.dryRun) return dryRun(run, plan);
  const isIdle =
    plan.steps.length === 0 && !stored.records.some((each) => isSameChange(each, plan.change));
  const done = await carryOut(run, plan, async (onBegin) =>
    isIdle
      ? ((await plan.finish?.()) ?? ok(''))
      : applyChange({ shell, nodes, plan, planned: stored, onBegin }),
  );
  if (done.ok && !isIdle) await recordEqualFiles(shell, plan);
  return done.ok && plan.next !== undefined ? planAndRun(run, nodes, plan.next) : done;
}

/** The user may edit a file before the daemons have noticed the change. */
async function recordEqualFiles(shell: CrmShell, { change }: ChangePlan): Promise<void> {
  if (!WRITES_SERVICE_FILES.test(change.kind)) return;
  const recorded = await (await import('../host/files/record.ts')).recordBaselines(shell);
  if (!recorded.ok)
    printShellWarning(
      shell,
      `could not record which files are equal on the nodes: ${recorded.fault}; run crm resource diff before you edit one`,
    );
}

function findUnfinishedObstacle(
  { change, isRepair = false, steps }: ChangePlan,
  unfinished: readonly ChangeRecord[],
): string | undefined {
  const other = unfinished.find(
    (each) => each.subject === change.subject && each.kind !== change.kind,
  );
  const continues = unfinished.some((each) => isSameChange(each, change));
  return other === undefined || isRepair || continues || steps.length === 0
    ? undefined
    : `crm ${other.kind} for ${other.subject} is unfinished; ${unfinishedChangeAdvice(other)}`;
}

function dryRun({ shell, report }: Run, plan: ChangePlan): Outcome {
  printPlan(shell, plan);
  if (changesSomething(plan) || plan.next !== undefined) report.changed();
  shell.io.out(DRY_RUN_TEXT);
  return ok(undefined);
}

async function carryOut(
  { shell, options, report, interruption }: Run,
  plan: ChangePlan,
  apply: (onBegin: () => void) => Promise<Outcome<string>>,
): Promise<Outcome> {
  const { refusalCode: code = SHELL_EXIT_UNSAFE } = options;
  const confirmed = await presentPlan(shell, plan, options);
  if (!confirmed.ok) return fail({ errors: [confirmed.fault], code });
  const onBegin = (): void => {
    if (changesSomething(plan)) report.changed();
    interruption.advise(unfinishedAdvice(plan));
    interruption.deferHangup();
  };
  const applied = await apply(onBegin);
  if (!applied.ok) return applied;
  printMessage(shell, applied.value);
  if (plan.wait === undefined) return applied;
  interruption.allowHangup();
  interruption.advise(
    plan.delegation === undefined
      ? 'the change is complete, and the cluster continues by itself'
      : `the cluster continues by itself; to follow it, run ${plan.change.command} --status`,
  );
  const waited = await plan.wait(report);
  if (waited.ok) printMessage(shell, waited.value);
  return waited;
}

function changesSomething({ steps, isRenewal = false }: ChangePlan): boolean {
  return steps.length > 0 && !isRenewal;
}

function unfinishedAdvice({ change: { undoCommand, consequence } }: ChangePlan): string {
  const undo = undoCommand === undefined ? [] : [`to roll back, run ${undoCommand}`];
  return [consequence ?? [], 'to continue, run the command again on either node', undo]
    .flat()
    .join('; ');
}

function printMessage({ io }: CrmShell, text: string): void {
  if (text !== '') io.out(`${text}\n`);
}
