/** Internal attributes of `<cib>` that only members need. They are not part of any schema and can contain secrets. */
import type { XmlElement } from '@holdfast/cib';
import { withoutCibChangesAtRisk } from './changes-at-risk.ts';
import { withoutCibLineage } from './lineage.ts';
import { withoutUnconfirmedCommits } from './unconfirmed-commits.ts';

/** Returns the CIB without the internal attributes, for any reader other than a member. */
export function withoutMemberMarks(root: XmlElement): XmlElement {
  return withoutUnconfirmedCommits(withoutCibChangesAtRisk(withoutCibLineage(root)));
}
