/** The client API for transient node attributes. */
import { attributeRecords, type AttributeRequest } from '@holdfast/attributes';
import { fail, harmlessValue, nodeName, ok, type Result } from '@holdfast/base';
import { cibNodeAttributeFault } from '@holdfast/cib';
import { attributesHere } from '@holdfast/controller';
import type { AttributeRecord, RpcAttributeUpdate, RpcFault } from '@holdfast/ipc';
import type { NodeMachine } from '@holdfast/node';
import type { ApiAccess } from './access/access.ts';
import type { CibReading } from './configuration/cib-document.ts';
import { isMemberReportAttribute } from '../members/reports.ts';
import type { RequestChecker } from './request-checks.ts';

type Viewer = {
  readonly access: ApiAccess;
  readonly reading: CibReading;
  readonly checkInThread: RequestChecker;
};

type SetRequest = AttributeRequest & { readonly kind: 'set' };

/** Converts an update into an attribute request. Fails if the update is invalid or the caller lacks permission. */
export async function attributeRequestOf(
  machine: NodeMachine,
  update: RpcAttributeUpdate,
  { access, reading: { cib, root }, checkInThread }: Viewer,
): Promise<Result<AttributeRequest, RpcFault>> {
  const { pattern, node, value, delayMs, delaysNewOnly = false } = update;
  const message = faultOf(update);
  if (message !== undefined) return fail({ code: 'invalid', message });
  let request: AttributeRequest = {
    kind: 'set',
    name: selectorOf(update),
    node: node === undefined ? undefined : nodeName(node),
    value,
    delay: delayMs === undefined ? undefined : { ms: delayMs, isForNewNames: delaysNewOnly },
    isPrivate: update.isPrivate,
    isUtilization: update.isUtilization,
  };
  if (pattern !== undefined) {
    const change = await checkInThread(
      'attributeChangeFor',
      attributesHere(machine.controller),
      request,
    );
    if (!change.ok) return fail({ code: 'invalid', message: change.fault });
    if (change.value.kind === 'set')
      request = { ...request, name: { matched: change.value.names } };
  }
  if (access.kind !== 'rules') return ok(request);
  const about = { table: attributesHere(machine.controller), request };
  const refusal =
    memberReportRefusal(request) ??
    (await checkInThread('attributeUpdateRefusal', access, { cib, root }, about));
  return refusal === undefined ? ok(request) : fail(refusal);
}

function selectorOf({ name, pattern = '' }: RpcAttributeUpdate): SetRequest['name'] {
  return name === undefined ? { pattern } : { exact: name };
}

function memberReportRefusal({ name }: SetRequest): RpcFault | undefined {
  const exact = 'exact' in name ? [name.exact] : [];
  return ('matched' in name ? name.matched : exact).some(isMemberReportAttribute)
    ? { code: 'forbidden', message: 'only root may change the reports of the members' }
    : undefined;
}

function faultOf({ name, pattern, value, delayMs }: RpcAttributeUpdate): string | undefined {
  if ((name === undefined) === (pattern === undefined))
    return 'specify either an attribute name or a name pattern';
  const what = name ?? `/${pattern ?? ''}/`;
  if (value === undefined && delayMs === undefined)
    return `${what}: nothing to change; specify a value or a delay`;
  if (value === undefined || value === null) return undefined;
  const fault = cibNodeAttributeFault(what, value);
  return fault === undefined ? undefined : `${what}="${value}": ${fault.what}`;
}

/** Returns the attributes that the caller may see. */
export async function apiAttributes(
  node: NodeMachine,
  name: string | undefined,
  { access, reading: { cib, root }, checkInThread }: Viewer,
): Promise<readonly AttributeRecord[]> {
  const wanted = attributeRecords(attributesHere(node.controller)).filter((each) =>
    name === undefined ? !isMemberReportAttribute(each.name) : each.name === name,
  );
  if (access.kind === 'full') return wanted;
  const shown = wanted.filter(({ isPrivate }) => !isPrivate);
  return access.kind === 'rules'
    ? checkInThread('visibleAttributes', { cib, root }, access.permissions, shown)
    : shown.map(maskSecretAttribute);
}

function maskSecretAttribute(record: AttributeRecord): AttributeRecord {
  const values = Object.entries(record.values).map(
    ([node, value]) =>
      [node, harmlessValue({ name: record.name, value, isParameter: false })] as const,
  );
  return { ...record, values: Object.fromEntries(values) };
}
