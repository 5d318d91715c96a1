/** Reads the options of a hot standby back, and converts a service to one and back. Its programs keep their resources. */
import { fail, isStorageAgent, ok, parseDurationLeniently } from '@holdfast/base';
import { isHotStandbyOnly, readConfiguration, type XmlElement } from '@holdfast/cib';
import { ADD_FENCING } from '@holdfast/fencing';
import { cibSectionElements, moveConstraintsOut, renameCrmObject } from '@holdfast/crm-language';
import { isHotStandbySetup, type Setup } from '@holdfast/status';
import { configuredAddresses } from '../../common/address-list.ts';
import { type Given, NONE } from '../../common/answers.ts';
import type { CheckAnswers } from '../../common/checks.ts';
import {
  addObject,
  deleteObject,
  findManualMoveErrors,
  moveResource,
} from '../../common/object-edits.ts';
import { type CibEdit, combinedEdit } from '../../common/override.ts';
import type { RepeatContext } from '../../common/plan.ts';
import { checkUpdate, metaEdit, type PlannedUpdate } from '../../common/setting-updates.ts';
import {
  agentOf,
  metaOf,
  parameterOf,
  setAdvice,
  type Setting,
  type Settings,
  valueSetting,
} from '../../common/setting.ts';
import { findDependents, idOf, setupNamed } from '../../common/setups.ts';
import { findLocalDataErrors } from '../../units/local-data.ts';
import { inspectPrograms } from '../../units/plan.ts';
import { agentCheckUpdate, programOf } from '../../units/update.ts';
import type { ServiceAnswers } from '../questions.ts';
import { allowBindingStep, endBindingSteps, findListenerErrors } from './hosts.ts';
import { ADDRESS_META, hotStandbyObjects, hotStandbyWarnings } from './plan.ts';
import {
  findHotStandbyErrors,
  HAS_COMPANION,
  HAS_DISK,
  isHotStandby,
  localCheck,
} from './rules.ts';

type Context = RepeatContext<ServiceAnswers>;

const LIMIT = 'hot-standby-limit';

/** Returns the answers with the mode that the service has after an update. */
export function withMode({ answers }: Context, setup: Setup): Given<ServiceAnswers> {
  return { ...answers, hotStandby: answers.hotStandby ?? modeOf(setup) };
}

function modeOf(setup: Setup): 'yes' | 'no' {
  return isHotStandbySetup(setup) ? 'yes' : 'no';
}

/** `checks` are the settings of an ordinary service, which a hot standby compares with the local form of the answers. */
export function hotStandbySettings(
  context: Context,
  setup: Setup,
  checks: Settings<CheckAnswers>,
): Settings<ServiceAnswers> {
  const { cib } = context;
  const { name } = setup;
  const wanted = wantedAnswers(context, setup);
  const ifValid = (update: () => PlannedUpdate | Promise<PlannedUpdate>) => () => {
    const errors = findHotStandbyErrors(wanted);
    return errors.length > 0 ? fail(errors) : update();
  };
  const local =
    (option: 'check' | 'ready'): Setting =>
    async () => {
      const compared = (await checks[option]?.(wanted[option] ?? NONE)) ?? ok(undefined);
      const update = compared.ok ? compared.value?.update : undefined;
      return compared.ok && compared.value !== undefined && update !== undefined
        ? ok({ ...compared.value, update: ifValid(update) })
        : compared;
    };
  const convert = isHotStandby(wanted) ? toHotStandby : toOneNode;
  return {
    ...(isHotStandby(wanted) && { check: local('check'), ready: local('ready') }),
    hotStandby: valueSetting(modeOf(setup), {
      fix: () => 'repeat the command with --update',
      update: ifValid(() => convert({ ...context, answers: wanted }, setup)),
    }),
    hotStandbyLimit: valueSetting(
      isHotStandbySetup(setup) ? (metaOf(cib, `${name}-clone`, LIMIT) ?? '500ms') : undefined,
      {
        normalize: (text) => parseDurationLeniently(text) ?? text,
        fix: isHotStandbySetup(setup) ? setAdvice('meta', `${name}-clone`, LIMIT) : undefined,
        update: (limit) =>
          ifValid(() =>
            ok({
              text: `let the check of ${name} take up to ${limit}`,
              edits: [metaEdit(`${name}-clone`, LIMIT, limit)],
            }),
          )(),
      },
    ),
  };
}

/** Completes the given options with the present settings. */
function wantedAnswers(context: Context, setup: Setup): Given<ServiceAnswers> {
  const { cib, given } = context;
  const { name, program = '' } = setup;
  const present = configuredAddresses(cib, name).map(({ ip }) => ip);
  const address = given.address ?? present;
  const ready = ['tcp', 'url', 'command'].flatMap(
    (kind) => parameterOf(cib, program, `ready_${kind}`) ?? [],
  );
  const local = (check = NONE): string => localCheck(check, [...present, ...address]);
  return {
    ...{ ...given, name, address, hotStandby: given.hotStandby ?? modeOf(setup) },
    service: given.service ?? setup.ids.flatMap((id) => programOf(cib, id) ?? []),
    check: local(given.check ?? metaOf(cib, program, 'service-check')),
    ready: local(given.ready ?? ready[0]),
  };
}

async function toHotStandby(context: Context, setup: Setup): Promise<PlannedUpdate> {
  const { nodes, cib, answers } = context;
  const { name, program = '' } = setup;
  const { check = NONE, ready = NONE, address: addresses = [] } = answers;
  const obstacles = findConversionObstacles(cib, setup);
  if (obstacles.length > 0) return fail(obstacles.map((each) => `--hot-standby: ${each}`));
  const application = { ...context, name, directory: undefined };
  const programs = await inspectPrograms(application);
  if (!programs.ok) return programs;
  const errors = [
    ...(await findLocalDataErrors(application, programs.value)),
    ...(await findListenerErrors(nodes, { name, check, addresses })),
  ];
  if (errors.length > 0) return fail(errors);
  const readiness = ready === NONE ? undefined : agentCheckUpdate(cib, program, 'ready', ready);
  return ok({
    text: `run ${name} on both nodes, and check each instance with ${check}`,
    steps: nodes.map((node) => allowBindingStep(name, node.name)),
    edits: [
      ...checkUpdate(program, check).edits,
      ...(readiness?.ok === true ? readiness.value.edits : []),
      cloningEdit(name),
    ],
    warnings: hotStandbyWarnings(addresses, check),
  });
}

function findConversionObstacles(
  cib: XmlElement,
  { name, ids, addresses }: Setup,
): readonly string[] {
  const again = `set it up again without one after crm setup remove ${name}`;
  if (ids.includes(`${name}-volumes`)) return [`${name} has a disk, and ${HAS_DISK}; ${again}`];
  const own = cibSectionElements(cib, 'constraints').filter(({ attributes }) =>
    ['rsc', 'then'].some((end) => ids.includes(attributes[end] ?? '')),
  );
  if (own.some((each) => idOf(each).startsWith(`${name}-with-`)))
    return [`${name} has a --with, and ${HAS_COMPANION}; ${again}`];
  const moves = findManualMoveErrors(cib, name, name);
  return [
    ...findDependents(cib, name),
    ...ids
      .filter((id) => id !== name && !addresses.includes(id) && !isOwnProgram(cib, name, id))
      .map(
        (id) =>
          `${id} would run on both nodes too; take it out of ${name} with crm configure modgroup`,
      ),
    ...(moves.length > 0
      ? moves
      : own.map(
          (each) => `the constraint ${idOf(each)} would apply to both instances; delete it first`,
        )),
  ];
}

/** A member that was added by hand, such as a shared filesystem, may not tolerate a second instance. */
function isOwnProgram(cib: XmlElement, name: string, id: string): boolean {
  const program = programOf(cib, id);
  const isKnown =
    program === undefined
      ? agentOf(cib, id) === 'compose'
      : !isStorageAgent({ class: 'systemd', type: program });
  return isKnown && id.startsWith(`${name}-`);
}

export function cloningEdit(name: string): CibEdit {
  return (cib) => {
    const addresses = setupNamed(cib, name)?.addresses ?? [];
    return combinedEdit([
      ...addresses.flatMap((id) => [
        moveResource(id),
        ...Object.entries(ADDRESS_META).map(([key, value]) => metaEdit(id, key, value)),
      ]),
      (edited) => renameCrmObject(edited, name, `${name}-programs`),
      ...hotStandbyObjects(name, addresses, undefined).map(addObject),
    ])(cib);
  };
}

function toOneNode({ nodes, cib }: Context, { name, resources }: Setup): PlannedUpdate {
  if (isHotStandbyOnly(readConfiguration(cib).configuration))
    return fail([`--no-hot-standby: a service on one node needs fencing; ${ADD_FENCING}`]);
  const errors = resources.flatMap(({ id }) => findManualMoveErrors(cib, name, id));
  if (errors.length > 0) return fail(errors);
  return ok({
    text: `run ${name} on one node, together with its addresses`,
    steps: endBindingSteps(name, nodes),
    edits: [groupingEdit(name)],
    impact: `STOP ${name} on the standby.`,
  });
}

/** The user's own constraints on the clone and on the addresses then apply to the group. */
export function groupingEdit(name: string): CibEdit {
  return (cib) => {
    const addresses = setupNamed(cib, name)?.addresses ?? [];
    const before = (member: XmlElement): boolean =>
      member.name === 'primitive' && !addresses.includes(idOf(member));
    const dissolve =
      (id: string): CibEdit =>
      (edited) =>
        deleteObject(id)(moveConstraintsOut(edited, id).cib);
    return combinedEdit([
      ...[`${name}-address-with-clone`, `${name}-address-leaves-first`].map(deleteObject),
      ...[`${name}-clone`, `${name}-addresses`].map(dissolve),
      (edited) => renameCrmObject(edited, `${name}-programs`, name),
      ...addresses.flatMap((id) => [
        ...Object.keys(ADDRESS_META).map((key) => metaEdit(id, key, null)),
        moveResource(id, { group: name, before }),
      ]),
    ])(cib);
  };
}
