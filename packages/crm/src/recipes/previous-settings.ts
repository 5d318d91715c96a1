/** What an update needs to restore the previous settings. It is stored in the record, so it outlasts an interruption. */
import { ok } from '@holdfast/base';
import { sameXml, withChildren, type XmlElement } from '@holdfast/cib';
import { changeCibSection, cibSectionElements } from '@holdfast/crm-language';
import type { CibEdit } from '../workloads/common/override.ts';
import type { CommandsStep } from '../workloads/common/plan.ts';
import { idOf } from '../workloads/common/setups.ts';

export type PreviousSettings = {
  /** Only the objects that the update has changed, so that other changes in the meantime stay. */
  readonly objects: readonly XmlElement[];
  /** The IDs of the top-level objects that the update has created. */
  readonly added?: readonly string[] | undefined;
  readonly steps: readonly CommandsStep[];
  readonly needsRestart: boolean;
  readonly wasRunning: boolean;
  /** The primitives of other services that need this one, and that were served before the update. */
  readonly neighbors?: readonly string[] | undefined;
};

const SECTIONS = ['resources', 'constraints'];

/** Returns the old versions of the objects that differ. */
export function changedObjects(before: XmlElement, after: XmlElement): readonly XmlElement[] {
  return SECTIONS.flatMap((section) =>
    cibSectionElements(before, section).filter(
      (old) => !cibSectionElements(after, section).some((each) => sameXml(each, old)),
    ),
  );
}

export function addedObjectIds(before: XmlElement, after: XmlElement): readonly string[] {
  return SECTIONS.flatMap((section) => {
    const known = cibSectionElements(before, section).map(idOf);
    return cibSectionElements(after, section)
      .map(idOf)
      .filter((id) => !known.includes(id));
  });
}

/** If an object is listed twice, its first version is used. */
export function restoringEdit(
  objects: readonly XmlElement[],
  added: readonly string[] = [],
): CibEdit {
  const restore = (cib: XmlElement, section: string): XmlElement =>
    changeCibSection(cib, section, (element) => {
      const firstOf = (each: XmlElement): XmlElement =>
        objects.find((old) => idOf(old) === idOf(each)) ?? each;
      const present = cibSectionElements(cib, section).map(idOf);
      const deleted = objects.filter(
        (old) => sectionOf(old) === section && firstOf(old) === old && !present.includes(idOf(old)),
      );
      return withChildren(
        element,
        [...element.children, ...deleted]
          .filter((child) => child.kind !== 'element' || !added.includes(idOf(child)))
          .map((child) => (child.kind === 'element' ? firstOf(child) : child)),
      );
    });
  return (cib) => ok(SECTIONS.reduce(restore, cib));
}

function sectionOf({ name }: XmlElement): string {
  return name.startsWith('rsc_') ? 'constraints' : 'resources';
}
