/** What an update needs to restore the previous settings. It is stored in the record, so it outlasts an interruption. */
import { revertXmlChange, sameXml, withChildren, type XmlElement } from '@holdfast/cib';
import { changeCibSection, cibSectionElements, nvpairValues } from '@holdfast/crm-language';
import { type CibEdit, combinedEdit } from '../workloads/common/override.ts';
import type { CommandsStep } from '../workloads/common/plan.ts';
import { metaEdit } from '../workloads/common/setting-updates.ts';
import { idOf } from '../workloads/common/setups.ts';

export type PreviousSettings = {
  /** Only the objects that the update has changed, so that other changes in the meantime stay. */
  readonly objects: readonly XmlElement[];
  /** The IDs of the top-level objects that the update has created. */
  readonly added?: readonly string[] | undefined;
  /** The changed and the new objects as the update has committed them. Without these, whole objects are restored. */
  readonly written?: readonly XmlElement[] | undefined;
  readonly steps: readonly CommandsStep[];
  readonly needsRestart: boolean;
  readonly wasRunning: boolean;
  /** The primitives of other services that need this one, and that were served before the update. */
  readonly neighbors?: readonly string[] | undefined;
};

const SECTIONS = ['resources', 'constraints'];
const CONTROLS = ['target-role', 'is-managed', 'maintenance'];

/** Returns the old versions of the objects that differ. */
export function changedObjects(before: XmlElement, after: XmlElement): readonly XmlElement[] {
  return SECTIONS.flatMap((section) =>
    cibSectionElements(before, section).filter(
      (old) => !cibSectionElements(after, section).some((each) => sameXml(each, old)),
    ),
  );
}

function addedObjectIds(before: XmlElement, after: XmlElement): readonly string[] {
  return SECTIONS.flatMap((section) => {
    const known = cibSectionElements(before, section).map(idOf);
    return cibSectionElements(after, section)
      .map(idOf)
      .filter((id) => !known.includes(id));
  });
}

export type ObjectChanges = Pick<PreviousSettings, 'objects' | 'added' | 'written'>;

export function objectChanges(before: XmlElement, after: XmlElement): ObjectChanges {
  return {
    objects: changedObjects(before, after),
    added: addedObjectIds(before, after),
    written: changedObjects(after, before),
  };
}

/** Reverts only the update's own values. If an object is listed twice, its first version is used. */
export function restoringEdit({ objects, added = [], written = [] }: ObjectChanges): CibEdit {
  const withId = (list: readonly XmlElement[], like: XmlElement): XmlElement | undefined =>
    list.find((each) => idOf(each) === idOf(like));
  const revert = (current: XmlElement): XmlElement => {
    const before = withId(objects, current);
    if (before === undefined) return current;
    return revertXmlChange(current, { before, after: withId(written, current) ?? current });
  };
  const restore = (cib: XmlElement, section: string): XmlElement =>
    changeCibSection(cib, section, (element) => {
      const present = cibSectionElements(cib, section);
      const deleted = objects.filter(
        (old) =>
          sectionOf(old) === section &&
          withId(objects, old) === old &&
          !withId([...present, ...written], old),
      );
      const kept = element.children
        .filter((child) => child.kind !== 'element' || !added.includes(idOf(child)))
        .map((child) => (child.kind === 'element' ? revert(child) : child));
      return withChildren(element, [...kept, ...deleted]);
    });
  return (cib) => {
    const controls = cibSectionElements(cib, 'resources')
      .filter((each) => added.includes(idOf(each)))
      .flatMap((each) => changedControls(each, withId(written, each) ?? each));
    const edits = objects
      .filter((each) => sectionOf(each) === 'resources')
      .flatMap((each) => controls.map(([name, value]) => metaEdit(idOf(each), name, value)));
    return combinedEdit(edits)(SECTIONS.reduce(restore, cib));
  };
}

/** A service that was stopped in the form that the update gave it, such as a clone, must stay so in its previous form. */
function changedControls(current: XmlElement, written: XmlElement): readonly [string, string][] {
  const own = nvpairValues(written, 'meta_attributes');
  return Object.entries(nvpairValues(current, 'meta_attributes')).filter(
    ([name, value]) => CONTROLS.includes(name) && own[name] !== value,
  );
}

function sectionOf({ name }: XmlElement): string {
  return name.startsWith('rsc_') ? 'constraints' : 'resources';
}
