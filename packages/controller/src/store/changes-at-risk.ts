/**
 * Tracks changes that would be lost if another partition's configuration won. The list must survive a restart, so it
 * is stored in an attribute of `<cib>`. It becomes invalid when a new term begins.
 */
import { changedCibObjects, withAttributes, type XmlElement } from '@holdfast/cib';

const CHANGES = 'changes-at-risk';

/** Maximum number of IDs to keep. A longer list would be of no use to the operator. */
export const CHANGES_AT_RISK_MAX = 100;

/** Returns the IDs of the objects changed since the last term began. */
export function cibChangesAtRisk({ attributes }: XmlElement, term: number): readonly string[] {
  const [since, ...ids] = (attributes[CHANGES] ?? '').split(' ');
  return since === String(term) ? ids : [];
}

/** Returns `after`, with its list of changes at risk extended by the IDs of the objects that differ from `before`. */
export function markCibChangesAtRisk(
  before: XmlElement,
  after: XmlElement,
  term: number,
): XmlElement {
  const ids = new Set([...cibChangesAtRisk(before, term), ...changedCibObjects(before, after)]);
  const shown = [...ids].slice(0, CHANGES_AT_RISK_MAX);
  return withAttributes(after, { [CHANGES]: [term, ...shown].join(' ') });
}

export function withoutCibChangesAtRisk(root: XmlElement): XmlElement {
  const { [CHANGES]: changes, ...attributes } = root.attributes;
  return changes === undefined ? root : { ...root, attributes };
}
