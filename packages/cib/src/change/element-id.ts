/** Generates IDs for unnamed elements. XML allows fewer characters in IDs than can appear in attribute names. */

const NOT_IN_AN_ID = /[^\p{L}\p{Nd}_.-]/gu;
const NO_BEGINNING = /^[^\p{L}_]/u;

/**
 * Converts text to a valid XML ID. For example, `18host-master-db:0` becomes `_18host-master-db.0`. A valid ID is
 * returned unchanged.
 */
export function cibElementId(text: string): string {
  const id = text.replace(NOT_IN_AN_ID, '.');
  return NO_BEGINNING.test(id) ? `_${id}` : id;
}
