/** Changes the list of a service's units and commands. A program that stays keeps its resource with all its settings. */
import { CHECK_KINDS, fail, listOf, ok, systemdUnitName } from '@holdfast/base';
import { withChildren, type XmlElement } from '@holdfast/cib';
import {
  findResourceElement,
  nvpairValues,
  parentResource,
  renameCrmObject,
  replaceXmlElement,
} from '@holdfast/crm-language';
import { requireResource, type ShellCibEdit } from '../../core/cib/resource-edits.ts';
import type { ApplicationContext } from '../common/application.ts';
import { addObject, moveResource } from '../common/object-edits.ts';
import { type CrmObject, objectId } from '../common/objects.ts';
import { type CibEdit, combinedEdit } from '../common/override.ts';
import { readinessParameters } from '../common/checks.ts';
import {
  checkUpdate,
  metaEdit,
  parameterEdit,
  type PlannedUpdate,
} from '../common/setting-updates.ts';
import { parameterOf } from '../common/setting.ts';
import { idOf } from '../common/setups.ts';
import {
  type InspectedProgram,
  findNewProgramErrors,
  inspectPrograms,
  programApplication,
  releaseSteps,
} from './plan.ts';
import type { ServiceProgram } from './program.ts';

/** A program of the new list. `oldId` is its present resource, if it has one. */
type Slot = {
  readonly object: CrmObject;
  readonly text: string;
  readonly oldId: string | undefined;
};

/** Returns the unit or the command of a resource. */
export function programOf(cib: XmlElement, id: string): string | undefined {
  const attributes = findResourceElement(cib, id)?.attributes;
  return attributes?.['class'] === 'systemd'
    ? systemdUnitName(attributes['type'] ?? '')
    : parameterOf(cib, id, 'command');
}

/** `ids` are the present programs, in start order. The answers have the new list. */
export async function planProgramsUpdate(
  context: ApplicationContext,
  ids: readonly string[],
): Promise<PlannedUpdate> {
  const programs = await inspectPrograms(context);
  if (!programs.ok) return programs;
  const present = ids.map((id) => programOf(context.cib, id));
  const errors = await findNewProgramErrors(
    context,
    programs.value.filter(
      ({ program }) => !present.includes(program.kind === 'unit' ? program.unit : program.command),
    ),
  );
  return errors.length > 0 ? fail(errors) : programsUpdate(context, ids, programs.value);
}

export function programsUpdate(
  context: Omit<ApplicationContext, 'nodes'>,
  ids: readonly string[],
  programs: readonly InspectedProgram[],
): PlannedUpdate {
  const { cib, name } = context;
  const others = withoutMembers(groupOf(cib, name), ids)(cib);
  if (!others.ok) return fail([others.fault]);
  const application = programApplication({ ...context, cib: others.value, answers: {} }, programs);
  if (!application.ok) return application;
  const wanted = programs.map(({ program }) => program);
  const slots = matchSlots(cib, ids, wanted, application.value.primitives);
  const removed = ids.filter((id) => !slots.some(({ oldId }) => oldId === id));
  const released = removed.flatMap((id) => programOf(cib, id) ?? []);
  const added = programs.filter((_, index) => slots[index]?.oldId === undefined);
  return ok({
    text: `run ${listOf(slots.map(({ text }) => text))}, in this order`,
    steps: releaseSteps(added).filter((step) => step.kind === 'commands'),
    edits: [replaceMembers(name, ids, slots)],
    ...describeImpact(cib, ids, slots),
    warnings: [
      ...(added.length > 0 ? application.value.warnings : []),
      ...released.map(
        (text) => `${text} is stopped, and neither the cluster nor the hosts will start it`,
      ),
    ],
  });
}

/** Replaces a check that is a parameter of the command's agent. A new `--check` becomes a service check. */
export function agentCheckUpdate(
  cib: XmlElement,
  id: string,
  option: 'check' | 'ready',
  check: string,
): PlannedUpdate {
  if (parameterOf(cib, id, 'command') === undefined)
    return fail([`--${option}: ${id} is not a command; omit this option`]);
  const prefix = option === 'check' ? 'monitor' : 'ready';
  const removals = CHECK_KINDS.map((kind) => parameterEdit(id, `${prefix}_${kind}`, null));
  const added = Object.entries(readinessParameters({ ready: check })).map(([name, value]) =>
    parameterEdit(id, name, value),
  );
  const { text, edits } =
    option === 'check'
      ? checkUpdate(id, check)
      : { text: `set the readiness check of ${id} to ${check}`, edits: added };
  return ok({ text, edits: [...removals, ...edits], impact: `RESTART ${id}.` });
}

function matchSlots(
  cib: XmlElement,
  ids: readonly string[],
  programs: readonly ServiceProgram[],
  objects: readonly CrmObject[],
): readonly Slot[] {
  const texts = programs.map((each) => (each.kind === 'unit' ? each.unit : each.command));
  const free = new Set(ids);
  const claim = (isMatch: (id: string) => boolean): string | undefined => {
    const id = [...free].find(isMatch);
    free.delete(id ?? '');
    return id;
  };
  const same = texts.map((text) => claim((id) => programOf(cib, id) === text));
  return objects.map((object, index) => {
    // A command with other arguments is still the same program.
    const isEdited = (id: string): boolean =>
      id === objectId(object) &&
      programs[index]?.kind === 'command' &&
      parameterOf(cib, id, 'command') !== undefined;
    return { object, text: texts[index] ?? '', oldId: same[index] ?? claim(isEdited) };
  });
}

function describeImpact(
  cib: XmlElement,
  ids: readonly string[],
  slots: readonly Slot[],
): { readonly impact?: string } {
  const first = ids.findIndex((id, index) => {
    const slot = slots[index];
    return slot?.oldId !== id || objectId(slot.object) !== id || slot.text !== programOf(cib, id);
  });
  const stopped = ids.slice(first).flatMap((id) => programOf(cib, id) ?? []);
  return first === -1
    ? {}
    : { impact: `STOP ${listOf(stopped)}, and start the new list from there.` };
}

/** The programs of a hot standby have a group of their own. */
function groupOf(cib: XmlElement, name: string): string {
  const group = parentResource(cib, `${name}-service`);
  return group === undefined ? name : idOf(group);
}

function withoutMembers(group: string, ids: readonly string[]): CibEdit {
  return editMembers(group, (children) =>
    children.filter((each) => !ids.includes(idOfChild(each))),
  );
}

function editMembers(
  id: string,
  edit: (children: XmlElement['children']) => XmlElement['children'],
): CibEdit {
  return (cib) => {
    const group = requireResource(cib, id);
    return group.ok
      ? ok(
          replaceXmlElement(
            cib,
            group.value,
            withChildren(group.value, edit(group.value.children)),
          ),
        )
      : group;
  };
}

function idOfChild(child: XmlElement['children'][number]): string {
  return child.kind === 'element' ? (child.attributes['id'] ?? '') : '';
}

function replaceMembers(name: string, ids: readonly string[], slots: readonly Slot[]): CibEdit {
  const last = `${name}-service`;
  const kept = slots.flatMap(({ oldId, object }) =>
    oldId === undefined ? [] : { from: oldId, to: objectId(object) },
  );
  const renamed = kept.filter(({ from, to }) => from !== to);
  const rename =
    (from: string, to: string): CibEdit =>
    (cib) =>
      renameCrmObject(cib, from, to);
  return (cib) => {
    const group = groupOf(cib, name);
    const resource = findResourceElement(cib, last);
    const checks = Object.entries(
      resource === undefined ? {} : nvpairValues(resource, 'meta_attributes'),
    ).filter(([key]) => key.startsWith('service-check') || key === 'shared-files');
    const moved = kept.some(({ from, to }) => from === last && to === last) ? [] : checks;
    return combinedEdit([
      ...moved.map(([key]) => metaEdit(last, key, null)),
      withoutMembers(
        group,
        ids.filter((id) => !kept.some(({ from }) => from === id)),
      ),
      ...renamed.map(({ from }) => rename(from, `${from}.renamed`)),
      ...renamed.map(({ from, to }) => rename(`${from}.renamed`, to)),
      ...slots.map((slot) => placeMember(group, slot)),
      orderMembers(
        group,
        slots.map(({ object }) => objectId(object)),
        positionOf(cib, group, ids),
      ),
      ...moved.map(([key, value]) => metaEdit(last, key, value)),
    ])(cib);
  };
}

function placeMember(group: string, { object, oldId, text }: Slot): CibEdit {
  const id = objectId(object);
  return (cib): ShellCibEdit => {
    if (oldId !== undefined)
      return programOf(cib, id) === text ? ok(cib) : parameterEdit(id, 'command', text)(cib);
    return combinedEdit([addObject(object), moveResource(id, { group, before: () => false })])(cib);
  };
}

/** Returns the number of the group's children before its programs. */
function positionOf(cib: XmlElement, group: string, ids: readonly string[]): number {
  const children = findResourceElement(cib, group)?.children ?? [];
  return children.findIndex((each) => ids.includes(idOfChild(each)));
}

function orderMembers(group: string, ids: readonly string[], position: number): CibEdit {
  return editMembers(group, (children) =>
    children
      .filter((each) => !ids.includes(idOfChild(each)))
      .toSpliced(
        position,
        0,
        ...ids.flatMap((id) => children.filter((each) => idOfChild(each) === id)),
      ),
  );
}
