/**
 * The ancestry of a configuration, kept in an attribute of `<cib>` so that it survives restarts.
 *
 * Versions and terms cannot show that one configuration descends from another, because each partition increments them
 * independently. Within one view, however, changes form a single sequence. The lineage therefore lists the views in
 * which changes were made, each with the last version created in it.
 */
import {
  type CibVersion,
  compareCibVersions,
  formatCibVersion,
  readCibVersion,
  withAttributes,
  type XmlElement,
} from '@holdfast/cib';
import { readCibVersionText } from '../configuration/version-text.ts';

/** The format is `TERM BRANCH:VERSION ...`, oldest first. TERM is the last term in which a change was made. */
const LINEAGE = 'lineage';

/**
 * Maximum number of branches to record. A configuration that predates all recorded branches is treated as unrelated,
 * so a copy of it is kept.
 */
const BRANCHES_MAX = 32;

/** The view in which a change is made. */
export type CibBranch = {
  readonly id: string;
  /** The term that began in this view, or undefined if none has. */
  readonly term: number | undefined;
};

type Step = { readonly id: string; readonly version: CibVersion };

/** Returns `after` with the lineage of `before`, extended by this change. */
export function extendCibLineage(
  before: XmlElement,
  after: XmlElement,
  { id, term = termOfLastChange(before) }: CibBranch,
): XmlElement {
  const earlier = stepsOf(before).filter((step) => step.id !== id);
  const steps = [...earlier, { id, version: readCibVersion(after) }].slice(-BRANCHES_MAX);
  const texts = steps.map((step) => `${step.id}:${formatCibVersion(step.version)}`);
  return withAttributes(after, { [LINEAGE]: [term, ...texts].join(' ') });
}

/** Returns the most recent term in whose first view the configuration was changed, or 0 if unknown. */
export function termOfLastChange({ attributes }: XmlElement): number {
  return Number.parseInt(attributes[LINEAGE] ?? '', 10) || 0;
}

/** Returns true if every change that led to `ancestor` also led to `root`. */
export function cibDescendsFrom(root: XmlElement, ancestor: XmlElement): boolean {
  const version = readCibVersion(ancestor);
  const last = stepsOf(ancestor).at(-1);
  // The last change was made by an older release, so only the versions can be compared.
  if (last === undefined || compareCibVersions(last.version, version) !== 0)
    return compareCibVersions(readCibVersion(root), version) > 0;
  return stepsOf(root).some(
    (step) => step.id === last.id && compareCibVersions(step.version, version) >= 0,
  );
}

export function withoutCibLineage(root: XmlElement): XmlElement {
  const { [LINEAGE]: lineage, ...attributes } = root.attributes;
  return lineage === undefined ? root : { ...root, attributes };
}

function stepsOf({ attributes }: XmlElement): readonly Step[] {
  return [...(attributes[LINEAGE] ?? '').matchAll(/ ([^ :]+):([\d.]+)/g)].map(
    ([, id = '', version = '']) => ({ id, version: readCibVersionText(version) }),
  );
}
