/** The progress that a setup stores in its record, and the choice of the unfinished setup that a command means. */
import { fail, ok, type Result, systemdUnitName } from '@holdfast/base';
import { answerSetupUnattended, type SetupAnswers } from '@holdfast/bootstrap';
import type { XmlElement } from '@holdfast/cib';
import { everyResourceElement } from '@holdfast/crm-language';
import type { ChangeRecord } from '@holdfast/crm-status';
import { repeatedAnswer } from '../workloads/common/application.ts';
import { objectId } from '../workloads/common/objects.ts';
import { configuredObjects, type RecipePlan } from '../workloads/common/plan.ts';
import { findDependents, idOf } from '../workloads/common/setups.ts';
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
const CORRECTABLE_OPTIONS = ['check', 'ready'];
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
  const { unfinished, workload, input } = session;
  const given = givenAnswers(input);
  const named = unfinished
    .filter(({ kind }) => kind === `setup ${workload.name}`)
    .flatMap((record) => progressOf(record) ?? [])
    .filter(({ plan }) => isNamed(session, plan.answers));
  const exact = named.filter(({ plan }) => agree(IDENTIFYING_OPTIONS, given, plan.answers));
  const found = exact.length > 0 ? exact : named;
  const names = found.map(({ plan }) => setupName(workload.name, plan.answers));
  return found.length > 1
    ? fail(`several setups are unfinished (${names.join(', ')}); select one with --name`)
    : ok(found[0]);
}

function isNamed({ nodes, workload, input }: Session, stored: SetupAnswers): boolean {
  const given = givenAnswers(input);
  const name = setupName(workload.name, stored);
  if (given['name'] !== undefined) return given['name'] === name;
  const compared = Object.keys(given).filter((option) => !CORRECTABLE_OPTIONS.includes(option));
  if (input.undo) return agree(compared, given, stored);
  const names = nodes.map((node) => node.name);
  const { answers } = answerSetupUnattended((known) => workload.questions(names, known), given);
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
    const { subject, command, undoCommand = '' } = record;
    const stored = progressOf(record)?.plan.answers;
    if (stored === undefined) continue;
    const ending = `finish it with ${command}, or roll it back with ${undoCommand}`;
    const option = ['name', ...EXCLUSIVE_OPTIONS].find((each) =>
      valuesOf(stored[each]).some((value) => valuesOf(answers[each]).includes(value)),
    );
    if (option !== undefined)
      return `the unfinished setup of ${subject} has the same --${option}; ${ending}`;
    if (`${answers['with'] ?? ''}-`.startsWith(`${subject}-`))
      return `--with: the setup of ${subject} is unfinished; ${ending}`;
  }
  return undefined;
}

/** An answer may list several units or disks, and a disk may name its node. */
function valuesOf(answer = 'none'): readonly string[] {
  return answer
    .split(/\n|,(?=[\w.-]+=\/)/)
    .map((value) => value.replace(/^[\w.-]+=(?=\/)|\.service$|\/$/g, ''))
    .filter((value) => value !== 'none');
}

/** Returns the reason why a rollback would damage resources that have been added since the setup. */
export function findRollbackObstacle(
  cib: XmlElement,
  name: string,
  { plan }: SetupProgress,
): string | undefined {
  const own = configuredObjects(plan).map(objectId);
  const units = repeatedAnswer(plan.answers['service']).filter((each) =>
    /\.(service|timer)$/.test(each),
  );
  const user = everyResourceElement(cib).find(
    ({ attributes: { id = '', class: standard, type = '' } }) =>
      !own.includes(id) && standard === 'systemd' && units.includes(systemdUnitName(type)),
  );
  if (user !== undefined)
    return `${idOf(user)} now runs a unit of ${name}, which the rollback would give back to the hosts; run crm cluster changes --discard ${name} instead`;
  return findDependents(cib, name)[0];
}
