/** Turns the stored plan of a setup into a change that applies it or rolls it back. */
import { recipeChange } from '@holdfast/crm-status';
import { ok } from '@holdfast/base';
import type { ChangePlan, ChangeStep } from '../change/plan.ts';
import { fetchCib } from '../core/cib/change.ts';
import type { RecipeStep } from '../workloads/common/plan.ts';
import { finishSetup, waitForStandby } from './finish.ts';
import { outlineSetup } from './outline.ts';
import { findRollbackObstacle, type SetupProgress, setupName } from './record.ts';
import type { Session } from './session.ts';
import { hasEffectToUndo, runStep, stepEntry, undoStep } from './steps.ts';

/** The change continues with the step that was interrupted. */
export function setupChange(
  { shell, nodes, workload }: Session,
  { plan, started, wasManaged }: SetupProgress,
  password?: string,
): ChangePlan {
  const name = setupName(workload.name, plan.answers);
  const change = recipeChange(workload.name, name);
  const configured = plan.steps.findIndex(({ kind }) => kind === 'configure');
  const hint =
    (plan.answers['check'] ?? 'none') === 'none' ? '' : ' (with a new --check if that was wrong)';
  return {
    change,
    steps: plan.steps.map((step, index) => ({
      ...stepEntry(step),
      data: {
        plan,
        started: index + 1,
        wasManaged: wasManaged || (configured !== -1 && index >= configured),
      } satisfies SetupProgress,
      run: () => runStep({ shell, nodes, password }, step),
    })),
    from: Math.max(0, started - 1),
    summary: outlineSetup(workload.name, nodes, plan.answers),
    finish: () => finishSetup(shell, plan),
    wait: () => waitForStandby(shell, nodes, name, plan),
    advice: `the setup is incomplete; correct the problem and run ${change.command} again${hint}, or roll it back with ${change.undoCommand ?? ''}`,
  };
}

/** Rolls back the started steps in reverse order. A record can be weeks old, and its resources may be in production. */
export function rollbackChange(
  { shell, nodes, workload, input }: Session,
  progress: SetupProgress,
  needsConsent: boolean,
): ChangePlan {
  const { plan, started, wasManaged } = progress;
  const name = setupName(workload.name, plan.answers);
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
      data: { plan, started: index + 1, wasManaged } satisfies SetupProgress,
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
        ? findRollbackObstacle(current.value.cib, name, progress)
        : current.fault.message;
    },
    question: needsConsent ? 'Roll back these steps?' : null,
    finish: () => Promise.resolve(ok('The setup was rolled back.')),
    advice: `the rollback is incomplete; correct the problem and run ${change.undoCommand ?? ''} again`,
  };
}
