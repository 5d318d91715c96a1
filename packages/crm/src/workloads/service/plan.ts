/** Combines the storage, the address and the application of a service into one plan. */
import { fail, listOf, ok, type Result } from '@holdfast/base';
import {
  addressObjects,
  findIdConflicts,
  findValueConflicts,
  objectId,
} from '../common/objects.ts';
import { configuredObjects, type PlanningContext, type RecipePlan } from '../common/plan.ts';
import { serviceCheckAdvice } from '../common/checks.ts';
import type { Application, ServiceStorage } from '../common/application.ts';
import { sharedFilesAdvice } from '../common/shared-files.ts';
import { hasOnlyTimers } from '../units/timers.ts';
import { planHotStandby } from './hot-standby/plan.ts';
import { findHotStandbyErrors, isHotStandby } from './hot-standby/rules.ts';
import type { ServiceAnswers } from './questions.ts';

export type ServiceParts = Omit<PlanningContext<ServiceAnswers>, 'nodes'> & {
  readonly application: Result<Application, readonly string[]>;
  readonly storage: Result<ServiceStorage, readonly string[]>;
};

export function planService(parts: ServiceParts): Result<RecipePlan, readonly string[]> {
  const { cib, answers, application, storage } = parts;
  const { address = [], name } = answers;
  const errors = [
    ...[storage, application].flatMap((part) => (part.ok ? [] : part.fault)),
    ...findValueConflicts(cib, address),
    ...findHotStandbyErrors(answers),
  ];
  if (!application.ok || !storage.ok)
    return fail([...errors, ...findIdConflicts(cib, [['group', name]])]);
  const plan = isHotStandby(answers)
    ? planHotStandby(parts, application.value)
    : combine(parts, application.value, storage.value);
  // A hot standby has no object of this name, which must therefore stay free for the service.
  const objects = configuredObjects(plan).filter((each) => objectId(each) !== name);
  errors.push(...findIdConflicts(cib, [...objects, ['group', name]]));
  return errors.length > 0 ? fail(errors) : ok(plan);
}

export function withoutStorage({ release }: Pick<Application, 'release'>): ServiceStorage {
  return {
    ...{ steps: release, losses: [], warnings: [], primitives: [], members: [], ties: [] },
    summary: ["The service's files are not replicated; keep them equal on both nodes."],
  };
}

function combine(
  { cib, answers }: ServiceParts,
  application: Application,
  storage: ServiceStorage,
): RecipePlan {
  const { name, address = [] } = answers;
  const isOnTrial = answers.with !== undefined;
  const members = [
    ...storage.members,
    ...addressObjects(cib, name, address),
    ...application.primitives,
  ];
  const ids = members.map(objectId);
  const group = ['group', name, ...ids];
  return {
    steps: [
      ...application.prepare,
      ...storage.steps,
      {
        kind: 'configure',
        objects: [...storage.primitives, ...members, group, ...storage.ties],
        ...(isOnTrial && { trialGroup: name }),
      },
    ],
    losses: [...storage.losses, ...(application.losses ?? [])],
    ...(storage.notes && { notes: storage.notes }),
    warnings: [...storage.warnings, ...application.warnings],
    ...(storage.goal === undefined
      ? { started: ids }
      : { goal: { ...storage.goal, dependents: ids } }),
    ...(isOnTrial && { trialGroup: name }),
    summary: [
      ...(address.length === 0 ? [] : [`Clients connect to ${listOf(address)}.`]),
      ...storage.summary,
      ...application.summary,
      ...sharedFilesAdvice(answers, name),
      ...(hasOnlyTimers(answers) ? [] : serviceCheckAdvice(answers, `${name}-service`)),
    ],
  };
}
