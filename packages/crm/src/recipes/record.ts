/** The progress that a setup stores in its record, and the choice of the unfinished setup that a command means. */
import { isDeepStrictEqual } from 'node:util';
import { fail, ok, type Result, systemdUnitName } from '@holdfast/base';
import type { SetupAnswers } from '@holdfast/bootstrap';
import type { XmlElement } from '@holdfast/cib';
import { everyResourceElement } from '@holdfast/crm-language';
import type { ChangeRecord } from '@holdfast/crm-status';
import { objectId } from '../workloads/common/objects.ts';
import { configuredObjects, type RecipePlan } from '../workloads/common/plan.ts';
import { findDependents, idOf } from '../workloads/common/setups.ts';
import type { Session } from './session.ts';
import { withDefaults } from './answers.ts';
import type { Workload } from '../workloads/common/workload.ts';
import {
  type AnswerValue,
  type AnyAnswers,
  NONE,
  optionName,
} from '../workloads/common/answers.ts';
import { answersOf, textsOf } from './option-texts.ts';

export type SetupProgress = {
  readonly plan: RecipePlan;
  /** Without the password. */
  readonly answers: AnyAnswers;
  /** The number of steps that have been started. The last of them may be incomplete. */
  readonly started: number;
  /** Whether the cluster may have started the resources. This remains set during a rollback. */
  readonly wasManaged: boolean;
};

/** The `data` of the record. Other releases read it too. */
type StoredProgress = Pick<SetupProgress, 'started' | 'wasManaged'> & {
  readonly plan: RecipePlan & { readonly answers: SetupAnswers };
};

export function storedProgress(
  workload: Workload,
  { plan, answers, started, wasManaged }: SetupProgress,
): StoredProgress {
  return { plan: { ...plan, answers: textsOf(workload, answers) }, started, wasManaged };
}

export function hasStoredPlan({ data }: ChangeRecord): boolean {
  return Array.isArray((data as Partial<StoredProgress> | undefined)?.plan?.steps);
}

/** The record of another recipe yields the answers to those options that both have. */
export function progressOf(workload: Workload, record: ChangeRecord): SetupProgress | undefined {
  if (!hasStoredPlan(record)) return undefined;
  const stored = record.data as StoredProgress;
  return { ...stored, answers: answersOf(workload, stored.plan.answers) };
}

export function setupName(workload: Workload, { name }: AnyAnswers): string {
  return name ?? workload.name;
}

export function identifyingOptions({
  roles: { address = [], application = [] },
}: Workload): readonly string[] {
  return ['name', ...address, ...application];
}

/** Returns the unfinished setup that the options name. Without `--undo`, they may also correct it. */
export function findUnfinishedSetup(session: Session): Result<SetupProgress | undefined, string> {
  const { unfinished, workload, given } = session;
  const named = unfinished
    .filter(({ kind }) => kind === `setup ${workload.name}`)
    .flatMap((record) => progressOf(workload, record) ?? [])
    .filter(({ answers }) => isNamed(session, answers));
  const exact = named.filter(({ answers }) => agree(identifyingOptions(workload), given, answers));
  const found = exact.length > 0 ? exact : named;
  const names = found.map(({ answers }) => setupName(workload, answers));
  return found.length > 1
    ? fail(`several setups are unfinished (${names.join(', ')}); select one with --name`)
    : ok(found[0]);
}

function isNamed(session: Session, stored: AnyAnswers): boolean {
  const { workload, input, given } = session;
  const { application = [], checks = [] } = workload.roles;
  const name = setupName(workload, stored);
  if (given.name !== undefined) return given.name === name;
  const compared = Object.keys(given).filter((key) => checks.every(({ option }) => option !== key));
  if (input.undo) return agree(compared, given, stored);
  return withDefaults(session).name === name || agree(application, given, stored);
}

/** An option that is not given agrees with any value. */
export function agree(options: readonly string[], given: AnyAnswers, stored: AnyAnswers): boolean {
  return options.every((key) => isDeepStrictEqual(given[key] ?? stored[key], stored[key]));
}

/** Returns the reason why a new setup must wait for an unfinished one. */
export function findSharedWithUnfinished(
  { workload, unfinished }: Session,
  answers: AnyAnswers,
): string | undefined {
  const { companion = '' } = workload.describe(answers);
  for (const record of unfinished) {
    const { subject, command, undoCommand = '' } = record;
    const stored = progressOf(workload, record)?.answers;
    if (stored === undefined) continue;
    const ending = `finish it with ${command}, or roll it back with ${undoCommand}`;
    const key = ['name', ...workload.roles.exclusive].find((each) =>
      valuesOf(stored[each]).some((value) => valuesOf(answers[each]).includes(value)),
    );
    if (key !== undefined)
      return `the unfinished setup of ${subject} has the same --${optionName(key)}; ${ending}`;
    if (`${companion}-`.startsWith(`${subject}-`))
      return `--with: the setup of ${subject} is unfinished; ${ending}`;
  }
  return undefined;
}

/** An answer may list several units or disks, and a disk may name its node. */
function valuesOf(answer: AnswerValue = []): readonly string[] {
  return [answer]
    .flat()
    .map((value) => String(value).replace(/^[\w.-]+=(?=\/)|\.service$|\/$/g, ''))
    .filter((value) => value !== NONE);
}

/** Returns the reason why a rollback would damage resources that have been added since the setup. */
export function findRollbackObstacle(
  workload: Workload,
  cib: XmlElement,
  { plan, answers }: SetupProgress,
): string | undefined {
  const name = setupName(workload, answers);
  const own = configuredObjects(plan).map(objectId);
  const { units = [] } = workload.describe(answers);
  const user = everyResourceElement(cib).find(
    ({ attributes: { id = '', class: standard, type = '' } }) =>
      !own.includes(id) && standard === 'systemd' && units.includes(systemdUnitName(type)),
  );
  if (user !== undefined)
    return `${idOf(user)} now runs a unit of ${name}, which the rollback would give back to the hosts; run crm cluster changes --discard ${name} instead`;
  return findDependents(cib, name)[0];
}
