/** The progress that a setup stores in its record, and the choice of the unfinished setup that a command means. */
import { fail, ok, type Result } from '@holdfast/base';
import { answerSetupUnattended, type SetupAnswers } from '@holdfast/bootstrap';
import type { ChangeRecord } from '@holdfast/crm-status';
import type { RecipePlan } from '../workloads/common/plan.ts';
import { givenAnswers } from './answers.ts';
import type { Session } from './session.ts';

export type SetupProgress = {
  readonly plan: RecipePlan;
  /** The number of steps that have been started. The last of them may be incomplete. */
  readonly started: number;
  /** Whether the cluster may have started the resources. This remains set during a rollback. */
  readonly wasManaged: boolean;
};

const APPLICATION_OPTIONS = ['service', 'compose', 'domain'];
export const IDENTIFYING_OPTIONS = ['name', 'address', ...APPLICATION_OPTIONS];
/** The rollback of one setup would damage another one with the same value. */
const EXCLUSIVE_OPTIONS = ['address', 'disk', 'mount', ...APPLICATION_OPTIONS];

export function progressOf({ data }: ChangeRecord): SetupProgress | undefined {
  const progress = data as Partial<SetupProgress> | undefined;
  return Array.isArray(progress?.plan?.steps) ? (progress as SetupProgress) : undefined;
}

export function setupName(recipe: string, answers: SetupAnswers): string {
  return answers['name'] ?? recipe;
}

/** Returns the unfinished setup that the options name. Without `--undo`, they may also correct it. */
export function findUnfinishedSetup(session: Session): Result<SetupProgress | undefined, string> {
  const { unfinished, definition, input } = session;
  const given = givenAnswers(input);
  const named = unfinished
    .filter(({ kind }) => kind === `setup ${definition.name}`)
    .flatMap((record) => progressOf(record) ?? [])
    .filter(({ plan }) => isNamed(session, plan.answers));
  const exact = named.filter(({ plan }) => agree(IDENTIFYING_OPTIONS, given, plan.answers));
  const found = exact.length > 0 ? exact : named;
  const names = found.map(({ plan }) => setupName(definition.name, plan.answers));
  return found.length > 1
    ? fail(`several setups are unfinished (${names.join(', ')}); select one with --name`)
    : ok(found[0]);
}

function isNamed({ nodes, definition, input }: Session, stored: SetupAnswers): boolean {
  const given = givenAnswers(input);
  const name = setupName(definition.name, stored);
  if (given['name'] !== undefined) return given['name'] === name;
  if (input.undo) return agree(IDENTIFYING_OPTIONS, given, stored);
  const names = nodes.map((node) => node.name);
  const { answers } = answerSetupUnattended((known) => definition.questions(names, known), given);
  return answers['name'] === name || agree(APPLICATION_OPTIONS, given, stored);
}

function agree(options: readonly string[], given: SetupAnswers, stored: SetupAnswers): boolean {
  return options.every((option) => (given[option] ?? stored[option]) === stored[option]);
}

/** Returns the reason why a new setup must wait for an unfinished one. */
export function findSharedWithUnfinished(
  unfinished: readonly ChangeRecord[],
  answers: SetupAnswers,
): string | undefined {
  for (const record of unfinished) {
    const stored = progressOf(record)?.plan.answers ?? {};
    const option = EXCLUSIVE_OPTIONS.find(
      (each) => each in stored && stored[each] !== 'none' && stored[each] === answers[each],
    );
    if (option !== undefined || (record.subject === answers['name'] && progressOf(record)))
      return `the unfinished setup of ${record.subject} has the same --${option ?? 'name'}; finish it with ${record.command}, or roll it back with ${record.undoCommand ?? ''}`;
  }
  return undefined;
}
