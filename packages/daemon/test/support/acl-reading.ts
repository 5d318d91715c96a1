/** A two-node CIB in which the user ann has the given ACL rules. */
import { readCib } from '@holdfast/cib';
import type { CibReading } from '#src/api/configuration/cib-document.js';

export const NODES = [1, 2].map((id) => `<node id="${id}" uname="ha${id}"/>`).join('');
export const STATES = [1, 2]
  .map((id) => `<node_state id="${id}" uname="ha${id}" in_ccm="true" crmd="online"/>`)
  .join('');

export function readingOf(rules: string): CibReading {
  const acls = `<acls><acl_target id="ann"><role id="r"/></acl_target><acl_role id="r">${rules}</acl_role></acls>`;
  const read = readCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes>${NODES}</nodes><resources/><constraints/>${acls}</configuration><status>${STATES}</status></cib>`,
  );
  if (!read.ok) throw new Error('the test writes no XML');
  return read.value;
}
