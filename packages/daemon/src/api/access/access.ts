/** Determines what a caller may read and change, from the socket that it connected to and the active ACLs. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  type AclPermission,
  aclPermissionsFor,
  type AclRefusal,
  type AclRight,
  aclRightOn,
  aclVisibleCib,
  changeCibWithAcl,
  type CibDocument,
  clusterOption,
  describeAclRefusal,
  firstChild,
  formatXml,
  harmlessCib,
  newXmlElement,
  readCibVersion,
  staleCibBase,
  replaceChild,
  withAttributes,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { type Caller, type MethodName, readOnlyRefusal, type RpcFault } from '@holdfast/ipc';
import type { PrivateParameters } from './private-parameters.ts';
import { cibForWeb } from '../../web/visible-cib.ts';

/** Plain data, so that it can be sent to a worker thread. */
export type ApiAccess =
  | { readonly kind: 'full' }
  /** Read-only access to everything except secrets. */
  | ({ readonly kind: 'reading' } & Masking)
  | ({ readonly kind: 'rules'; readonly permissions: readonly AclPermission[] } & Masking);

/** `privateNames`: the parameters that agents declare as private. `web`: see `Caller`. */
type Masking = { readonly privateNames?: readonly string[]; readonly web?: Caller['web'] };

export function isRestrictedCaller({ readOnly, user }: Caller): boolean {
  return readOnly || user !== undefined;
}

/** Returns true if the caller must not see free text, such as commands and logs, which may quote any element. */
export function hasDenyRule(access: ApiAccess): boolean {
  return access.kind === 'rules' && access.permissions.some(({ right }) => right === 'deny');
}

export function apiAccessOf(
  caller: Caller,
  { cib, root }: Pick<CibDocument, 'cib' | 'root'>,
  privateParameters: PrivateParameters,
): ApiAccess {
  if (!isRestrictedCaller(caller)) return { kind: 'full' };
  const { user, web } = caller;
  const privateNames = privateParameters.namesIn(root);
  const masking = { privateNames, ...(web && { web }) };
  if (web === 'root' || web === 'metrics' || !clusterOption(cib.configuration, 'enable-acl'))
    return { kind: 'reading', ...masking };
  const permissions = user === undefined ? [] : aclPermissionsFor(root, user);
  return { kind: 'rules', permissions, ...masking };
}

/** Returns the caller's access rights for an earlier CIB, which may refer to agents that are no longer in use. */
export async function apiAccessForCib(
  access: ApiAccess,
  cib: XmlElement,
  privateParameters: PrivateParameters,
): Promise<ApiAccess> {
  if (access.kind === 'full') return access;
  await privateParameters.load(cib);
  return { ...access, privateNames: privateParameters.namesIn(cib) };
}

const RESTRICTED_XML_MAX = 1024 * 1024;

/** Rejects a restricted caller's XML without parsing it if the XML is far larger than the configuration. */
export function apiSizeRefusal(
  access: ApiAccess,
  root: XmlElement,
  params: unknown,
): RpcFault | undefined {
  if (access.kind === 'full' || typeof params !== 'object' || params === null) return undefined;
  const length = Object.values(params).reduce<number>(
    (sum, value) => sum + (typeof value === 'string' ? value.length : 0),
    0,
  );
  if (length <= RESTRICTED_XML_MAX) return undefined;
  const limit = RESTRICTED_XML_MAX + 2 * formatXml(root).length;
  if (length <= limit) return undefined;
  const message = `the request has ${length} characters, but users other than root may send at most ${limit}; split the change`;
  return { code: 'invalid', message };
}

/** Returns the CIB as the caller may see it, or undefined if nothing is readable. */
export function visibleApiCib(access: ApiAccess, cib: XmlElement): XmlElement | undefined {
  switch (access.kind) {
    case 'full':
      return cib;
    case 'reading':
      return access.web ? cibForWeb(cib, access) : harmlessCib(cib, access.privateNames);
    case 'rules': {
      const source = hasDenyRule(access) ? withAttributes(cib, { 'update-client': '' }) : cib;
      const visible = aclVisibleCib(source, access.permissions, access.privateNames);
      return visible && access.web ? cibForWeb(visible, access) : visible;
    }
  }
}

type Need = { readonly right: 'read' | 'write'; readonly section?: 'status' | 'configuration' };

/**
 * The permission that each method requires when ACLs are enabled. Unlisted methods, such as fencing, vote changes and
 * direct agent calls, require write access to the whole CIB.
 */
const NEEDS: Readonly<Partial<Record<MethodName, Need>>> = {
  'cib.history': { right: 'read', section: 'configuration' },
  'cib.confirm': { right: 'write', section: 'configuration' },
  'cib.refusals': { right: 'read', section: 'configuration' },
  'cib.refused': { right: 'write', section: 'configuration' },
  'cluster.outages': { right: 'read' },
  'cluster.services': { right: 'read' },
  'decision.list': { right: 'read' },
  'decision.query': { right: 'read' },
  explain: { right: 'read', section: 'status' },
  'log.read': { right: 'read' },
  'fence.history': { right: 'read', section: 'status' },
  'fence.status': { right: 'read', section: 'configuration' },
  'cluster.waiting': { right: 'read', section: 'status' },
  'node.devices': { right: 'read', section: 'status' },
  'node.serving': { right: 'read', section: 'status' },
  'node.statistics': { right: 'read' },
  'quorum.device': { right: 'read', section: 'status' },
  'fence.race': { right: 'read', section: 'configuration' },
  'alert.test': { right: 'write', section: 'configuration' },
  'attribute.refresh': { right: 'write', section: 'status' },
  'resource.cleanup': { right: 'write', section: 'status' },
};

/** Methods open to every caller with any read access. Their results and changes are checked element by element. */
const FOR_ALL: ReadonlySet<MethodName> = new Set<MethodName>([
  'cib.query',
  'cib.change',
  'cib.replace',
  'cib.version',
  'node.attribute',
  'attribute.query',
  'attribute.update',
  'ticket.change',
  'resource.log',
  'node.forecast',
  'cluster.findings',
  'cluster.readiness',
  'cluster.status',
  'cluster.stopping',
  'agent.list',
  'agent.broken',
  'agent.metadata',
  'agent.boot',
  'agent.units',
  'cluster.watch',
  'web.login',
  'web.logout',
  'web.sessions',
]);

/** Methods whose results may quote any element, and cannot be filtered. */
const QUOTING: ReadonlySet<MethodName> = new Set<MethodName>([
  'cluster.outages',
  'cluster.services',
  'decision.list',
  'decision.query',
  'log.read',
]);

const NOTHING =
  'Access control lists are enabled, and no rule grants you read access; ask root to assign you a role (acl_target, acl_group).';

/**
 * Returns the error for a caller who may not use the method, or undefined if access is allowed. `readWholeCib` is
 * needed because ACLs may refer to the status, which the document on disk lacks.
 */
export function apiAccessRefusal(
  access: ApiAccess,
  method: MethodName,
  readWholeCib: () => XmlElement,
): RpcFault | undefined {
  if (access.kind === 'full') return undefined;
  if (access.kind === 'reading') return readOnlyRefusal(method, { readOnly: true });
  const { permissions } = access;
  if (permissions.every(({ right }) => right === 'deny'))
    return { code: 'forbidden', message: NOTHING };
  if (FOR_ALL.has(method)) return undefined;
  if (QUOTING.has(method) && hasDenyRule(access)) {
    const message = `${method} requires read access to all of /cib, but an ACL rule denies you a part of it.`;
    return { code: 'forbidden', message };
  }
  const whole = readWholeCib();
  return missingRight(NEEDS[method] ?? { right: 'write' }, method, (section) =>
    aclRightOn(whole, permissions, section),
  );
}

function missingRight(
  { right, section }: Need,
  method: string,
  rightOn: (section: string | undefined) => AclRight,
): RpcFault | undefined {
  const has = rightOn(section);
  if (has === 'write' || has === right) return undefined;
  const place = section === undefined ? '/cib' : `/cib/${section}`;
  const message = `${method} requires ${right} access to ${place}, which no ACL rule grants you.`;
  return { code: 'forbidden', message };
}

/**
 * Returns the document with the caller's replacement configuration applied. The replacement is based on the caller's
 * filtered view of the current configuration.
 */
export function applyCallerReplacement(
  access: ApiAccess,
  cib: XmlElement,
  { base, sent }: { readonly base: string; readonly sent: XmlElement },
): Result<XmlElement, RpcFault> {
  if (access.kind !== 'rules') return ok(withConfiguration(cib, sent));
  // If the base were another version, other users' changes would be attributed to this caller.
  const stale = staleCibBase(readCibVersion(cib), base);
  if (stale !== undefined) return fail({ code: 'stale', message: stale });
  const seen = aclVisibleCib(cib, access.permissions) ?? newXmlElement('cib');
  const changed = changeCibWithAcl(cib, access.permissions, withConfiguration(seen, sent));
  return changed.ok ? changed : fail(aclFault(changed.fault));
}

function withConfiguration(cib: XmlElement, configuration: XmlElement): XmlElement {
  const old = firstChild(cib, 'configuration');
  return old === undefined
    ? withChildren(cib, [configuration, ...cib.children])
    : replaceChild(cib, old, configuration);
}

export function aclFault(refusal: AclRefusal): RpcFault {
  return { code: 'forbidden', message: `${describeAclRefusal(refusal)}; nothing was changed` };
}
