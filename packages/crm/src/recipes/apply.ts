/** Turns the stored plan of a setup into a change that applies it or rolls it back. */
import { recipeChange } from '@holdfast/crm-status';
import { listOf, ok } from '@holdfast/base';
import type { ChangePlan, ChangeStep } from '../change/plan.ts';
import { fetchCib } from '../core/cib/change.ts';
import type { RecipeStep } from '../workloads/common/plan.ts';
import { finishSetup, waitForStandby } from './finish.ts';
import { findRollbackObstacle, setupName, type SetupProgress, storedProgress } from './record.ts';
import type { Session } from './session.ts';
import { hasEffectToUndo, resumptionIndex, runStep, stepEntry, undoStep } from './steps.ts';
import { type AnyAnswers, NONE, optionName } from '../workloads/common/answers.ts';

/** The change continues with the step that was interrupted. */
export function setupChange(
  session: Session,
  progress: SetupProgress,
  password?: string,
): ChangePlan {
  const { shell, nodes, workload } = session;
  const { plan, answers, started, wasManaged } = progress;
  const name = setupName(workload, answers);
  const change = recipeChange(workload.name, name);
  const configured = plan.steps.findIndex(({ kind }) => kind === 'configure');
  const [check] = workload.roles.checks ?? [];
  const hint =
    check === undefined || (answers[check.option] ?? NONE) === NONE
      ? ''
      : ` (with a new --${optionName(check.option)} if that was wrong)`;
  return {
    change,
    steps: plan.steps.map((step, index) => ({
      ...stepEntry(step),
      data: storedProgress(workload, {
        ...progress,
        started: index + 1,
        wasManaged: wasManaged || (configured !== -1 && index >= configured),
      }),
      run: () => runStep({ shell, nodes, password }, step),
    })),
    from: resumptionIndex(plan.steps, started),
    summary: outlineSetup(session, answers),
    finish: () => finishSetup(shell, plan),
    wait: () => waitForStandby(shell, nodes, name, plan),
    advice: `the setup is incomplete; correct the problem and run ${change.command} again${hint}, or roll it back with ${change.undoCommand ?? ''}`,
  };
}

/** Returns the few lines above the question. */
function outlineSetup({ nodes, workload }: Session, answers: AnyAnswers): readonly string[] {
  const { application, data } = workload.describe(answers);
  const names = listOf(nodes.map(({ name }) => name));
  return [
    `${setupName(workload, answers)}: ${application}`,
    data === undefined
      ? `No files are replicated between ${names}.`
      : `Replicate ${data} between ${names}.`,
  ];
}

/** Rolls back the started steps in reverse order. A record can be weeks old, and its resources may be in production. */
export function rollbackChange(
  { shell, nodes, workload, input }: Session,
  progress: SetupProgress,
  needsConsent: boolean,
): ChangePlan {
  const { plan, answers, started, wasManaged } = progress;
  const name = setupName(workload, answers);
  const change = recipeChange(workload.name, name);
  const effective = [...plan.steps.slice(0, started).entries()]
    .filter(([, step]) => hasEffectToUndo(step))
    .toReversed();
  const keptNoteOf = (step: RecipeStep): string | undefined =>
    wasManaged && 'keptNote' in step ? step.keptNote : undefined;
  const context = { shell, nodes, plan, wasManaged, to: input.to };
  const steps = effective
    .filter(([, step]) => keptNoteOf(step) === undefined)
    .map(([index, step]): ChangeStep => ({
      title: `rolling back: ${stepEntry(step).title}`,
      details: step.kind === 'commands' ? step.undo : [],
      impact: step.kind === 'configure' ? `STOP and delete the resources of ${name}.` : undefined,
      data: storedProgress(workload, { ...progress, started: index + 1 }),
      run: () => undoStep(context, step),
    }));
  const preview = effective.map(([, step]) => {
    const kept = keptNoteOf(step);
    return kept === undefined
      ? `would roll back: ${stepEntry(step).title}\n`
      : `would keep: ${kept}\n`;
  });
  return {
    change,
    steps,
    text: input.dryRun || (needsConsent && !input.yes) ? preview.join('') : '',
    summary: [`Roll back the unfinished setup of ${name}.`],
    warnings: input.dryRun ? [] : effective.flatMap(([, step]) => keptNoteOf(step) ?? []),
    recheck: async () => {
      const current = await fetchCib(shell);
      return current.ok
        ? findRollbackObstacle(workload, current.value.cib, progress)
        : current.fault.message;
    },
    question: needsConsent ? 'Roll back these steps?' : null,
    finish: () => Promise.resolve(ok('The setup was rolled back.')),
    advice: `the rollback is incomplete; correct the problem and run ${change.undoCommand ?? ''} again`,
  };
}
