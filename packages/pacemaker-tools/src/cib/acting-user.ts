/** `CIB_user`, with which a privileged caller acts with the permissions of another user. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  type AclPermission,
  aclPermissionsFor,
  aclVisibleCib,
  changeCibWithAcl,
  type Cib,
  clusterOption,
  describeAclRefusal,
  firstChild,
  readCibElement,
  sameXml,
  withAttributes,
  type XmlElement,
} from '@holdfast/cib';
import type { ToolCall, ToolCib, ToolResult } from '../call.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { toolFailure } from '../tool.ts';

/** Returns the user that `CIB_user` names, or undefined if no ACLs apply to that user. */
export function actingCibUser(
  { CIB_user: name = '' }: ToolCall['environment'],
  { configuration }: Cib,
): string | undefined {
  if (['', 'root', 'hacluster'].includes(name)) return undefined;
  return clusterOption(configuration, 'enable-acl') ? name : undefined;
}

/** A file may belong to another host, so this host's groups do not apply. */
function permissionsIn(
  call: ToolCall,
  { cib, root }: ToolCib,
): readonly AclPermission[] | undefined {
  const name = actingCibUser(call.environment, cib);
  return name === undefined ? undefined : aclPermissionsFor(root, { name, groups: [] });
}

/** Returns the part of a CIB file that the user may read. */
export function readableCibFile(call: ToolCall, file: ToolCib): Result<ToolCib, ToolResult> {
  const permissions = permissionsIn(call, file);
  if (permissions === undefined) return ok(file);
  const root = aclVisibleCib(file.root, permissions);
  if (root === undefined) return fail(denial(call, 'no ACL rule allows you to read the CIB'));
  return ok({
    cib: readCibElement(root).cib,
    root,
    configuration: firstChild(root, 'configuration'),
  });
}

/** Returns the whole file after the user has changed the readable part to `edited`, if the ACLs allow that. */
export function permittedCibFile(
  call: ToolCall,
  file: ToolCib,
  edited: XmlElement,
): Result<XmlElement, ToolResult> {
  const permissions = permissionsIn(call, file);
  if (permissions === undefined) return ok(edited);
  // Raising the version as part of a change needs no permission.
  const epochs = [file.root, edited].map(({ attributes }) => Number(attributes['epoch'] ?? 0));
  const version = {
    epoch: String(Math.max(...epochs)),
    num_updates: edited.attributes['num_updates'] ?? '0',
  };
  const isBump = sameXml(withAttributes(file.root, version), edited);
  const changed = changeCibWithAcl(
    isBump ? file.root : withAttributes(file.root, version),
    permissions,
    withAttributes(edited, version),
  );
  return changed.ok ? changed : fail(denial(call, describeAclRefusal(changed.fault)));
}

function denial(call: ToolCall, reason: string): ToolResult {
  const user = call.environment['CIB_user'] ?? '';
  return toolFailure(call, CRM_EXIT.denied, `Permission denied for CIB_user=${user}: ${reason}`);
}
