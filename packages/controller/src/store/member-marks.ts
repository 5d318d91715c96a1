/** Attributes of `<cib>` that members need: no schema knows them, and they hold secrets. */
import type { XmlElement } from '@holdfast/cib';
import { withoutCibChangesAtRisk } from './changes-at-risk.ts';
import { withoutCibLineage } from './lineage.ts';
import { withoutUnconfirmedCommits } from './unconfirmed-commits.ts';

/** For everybody but the members. */
export function withoutMemberMarks(root: XmlElement): XmlElement {
  return withoutUnconfirmedCommits(withoutCibChangesAtRisk(withoutCibLineage(root)));
}
