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

/** If an object is listed twice, its first version is used. */
export function restoringEdit(objects: readonly XmlElement[]): CibEdit {
  const restore = (cib: XmlElement, section: string): XmlElement =>
    changeCibSection(cib, section, (element) =>
      withChildren(
        element,
        element.children.map(
          (child) =>
            objects.find((old) => child.kind === 'element' && idOf(old) === idOf(child)) ?? child,
        ),
      ),
    );
  return (cib) => ok(SECTIONS.reduce(restore, cib));
}
