/** Performs `cibadmin` operations on the CIB that a call refers to (C8.2, C8.3). */
import {
  changeCib,
  type CibOperation,
  type CibOperationFault,
  describeCibOperationFault,
  emptyCib,
  firstChild,
  formatXml,
  newXmlElement,
  sameXml,
  withAttributes,
  type XmlElement,
} from '@holdfast/cib';
import type { ToolCall, ToolResult, ToolSteps } from '../call.ts';
import { replaceCib, storeCib } from './change-cib.ts';
import { cibFileOf, readToolCib } from './source.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { toolFailure, toolSuccess } from '../tool.ts';
import { warnAboutRecords, withCurrentRecords } from './data-records.ts';
import { type CibEdit, newCibErrors, warnAboutSchema } from './new-faults.ts';

/** Maximum number of attempts if an operation conflicts with a concurrent configuration change. */
const ATTEMPTS = 10;

/** Performs the operation and returns the same result as `cibadmin`, which prints nothing on success. */
export function* runCibadminOperation(
  call: ToolCall,
  operation: CibOperation,
): ToolSteps<ToolResult> {
  for (let attempt = 1; ; attempt += 1) {
    const read = yield* readToolCib(call);
    if (!read.ok) return read.fault;
    const { root } = read.value;
    const changed = changeCib(root, [operation]);
    if (!changed.ok) return cibadminFailure(operation, changed.fault);
    if (changed.value === root) return toolSuccess('');
    const change = { before: root, after: changed.value };
    const refusal = refusalOf(call, operation, change);
    if (refusal !== undefined) return refusal;
    const { cib: after, warnings } = withCurrentRecords(call, operation, change);
    const fault = isForOneVersion(operation)
      ? yield* replaceCib(call, read.value, after)
      : yield* storeCib(call, { before: root, after, cib: read.value.cib });
    if (fault === undefined) {
      warnAboutRecords(call, warnings);
      warnAboutSchema(call, change);
      return toolSuccess('');
    }
    // A patch made against another version is not retried. The caller must regenerate it.
    const isRepeated = operation.kind !== 'patch' && attempt < ATTEMPTS;
    if (fault.code !== CRM_EXIT.old || !isRepeated) return withCall(operation, fault);
  }
}

/**
 * Raises `validate-with` to the current schema. Holdfast reads every schema, but clients such as pcs use a newer
 * syntax only if the CIB declares it.
 */
export function* upgradeCibSchema(call: ToolCall): ToolSteps<ToolResult> {
  const read = yield* readToolCib(call);
  if (!read.ok) return read.fault;
  const { root } = read.value;
  const schema = emptyCib().attributes['validate-with'] ?? '';
  const declared = root.attributes['validate-with'] ?? '';
  const isOlder =
    /^pacemaker-\d/.test(declared) && declared.localeCompare(schema, 'en', { numeric: true }) < 0;
  if (!isOlder) return toolSuccess('Upgrade unnecessary: Schema is already the latest available\n');
  const upgraded = withAttributes(root, { 'validate-with': schema });
  return (yield* replaceCib(call, read.value, upgraded, schema)) ?? toolSuccess('');
}

/**
 * Returns true for a bump or a patch that names its base version. DRBD's handlers rely on the version check (C5.8.7).
 */
function isForOneVersion(operation: CibOperation): boolean {
  if (operation.kind === 'patch') return firstChild(operation.diff, 'version') !== undefined;
  return operation.kind === 'bump';
}

/** Returns the result if the call ends before anything is sent, or undefined to proceed. */
function refusalOf(
  call: ToolCall,
  operation: CibOperation,
  change: CibEdit,
): ToolResult | undefined {
  const faults = newCibErrors(change);
  if (faults.length > 0) {
    const stderr = faults.map((fault) => `${fault}\n`).join('');
    return withCall(operation, { code: CRM_EXIT.configuration, stdout: '', stderr });
  }
  const { before, after } = change;
  if (cibFileOf(call) !== undefined || operation.kind === 'bump') return undefined;
  const isSame = (section: string): boolean =>
    sameXml(
      firstChild(before, section) ?? newXmlElement(section),
      firstChild(after, section) ?? newXmlElement(section),
    );
  if (!isSame('configuration')) return undefined;
  // The caller is writing back a whole CIB that it read earlier. Status updates that nodes have reported since then do
  // not count as changes made by the caller.
  if (operation.kind === 'replace' && operation.data.name === 'cib') return toolSuccess('');
  const words = isSame('status')
    ? 'the attributes of <cib> are managed by the cluster: if two configurations conflict, the one with the higher term wins, regardless of admin_epoch'
    : 'the status section is managed by the cluster: set transient attributes with crm_attribute or attrd_updater, and clean up resources with crm_resource';
  return toolFailure(call, CRM_EXIT.unsupported, words);
}

type FaultKind = CibOperationFault['kind'];

const CODES: Readonly<Record<FaultKind, number>> = {
  'not-an-xpath': CRM_EXIT.noSuch,
  'unknown-section': CRM_EXIT.noSuch,
  'no-such-object': CRM_EXIT.noSuch,
  'object-exists': CRM_EXIT.exists,
  'no-data': CRM_EXIT.software,
  'not-the-whole-cib': CRM_EXIT.software,
  'older-version': CRM_EXIT.old,
  'newer-version': CRM_EXIT.error,
  'patch-does-not-fit': CRM_EXIT.error,
  'not-a-patch': CRM_EXIT.error,
};

/** Pacemaker's names for the operations, which scripts search for in the output. */
const CALLS: Readonly<Record<CibOperation['kind'] | 'query', string>> = {
  query: 'cib_query',
  create: 'cib_create',
  modify: 'cib_modify',
  replace: 'cib_replace',
  delete: 'cib_delete',
  'delete-all': 'cib_delete_alt',
  patch: 'cib_apply_diff',
  erase: 'cib_erase',
  bump: 'cib_bump',
};

const WORDS: Readonly<Record<number, string>> = {
  [CRM_EXIT.noSuch]: 'No such device or address',
  [CRM_EXIT.exists]: 'File exists',
  [CRM_EXIT.software]: 'Invalid argument',
  [CRM_EXIT.old]: 'Update was older than existing configuration',
  [CRM_EXIT.configuration]: 'Update does not conform to the configured schema',
  [CRM_EXIT.error]: 'Application of update diff failed',
};

/** Prepends a line such as `Call cib_create failed: File exists` to the error details. */
function withCall({ kind }: { readonly kind: keyof typeof CALLS }, result: ToolResult): ToolResult {
  const words = WORDS[result.code];
  const first = words === undefined ? '' : `Call ${CALLS[kind]} failed: ${words}\n`;
  return { ...result, stderr: first + result.stderr };
}

export function cibadminFailure(
  operation: { readonly kind: keyof typeof CALLS },
  fault: CibOperationFault,
): ToolResult {
  const stdout = fault.kind === 'object-exists' ? formatXml(failedReport(fault.object)) : '';
  const stderr = `${describeCibOperationFault(fault)}\n`;
  return withCall(operation, { code: CODES[fault.kind], stdout, stderr });
}

function failedReport(object: XmlElement): XmlElement {
  const { id = '' } = object.attributes;
  const attributes = {
    id,
    object_type: object.name,
    operation: 'cib_create',
    reason: 'File exists',
  };
  return newXmlElement('failed', {}, [newXmlElement('failed_update', attributes, [object])]);
}
