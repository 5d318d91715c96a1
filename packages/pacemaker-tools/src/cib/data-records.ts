/** Protects the cluster's data records from operations that replace the configuration, and reports what happened. */
import {
  type CibOperation,
  type CibWithRecords,
  DATA_RECORD_WARNING,
  guardCibDataRecords,
  keepCibDataRecords,
  type XmlElement,
} from '@holdfast/cib';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { toolFailure } from '../tool.ts';
import { cibFileOf } from './source.ts';

const SECTIONS = ['cib', 'configuration', 'nodes', 'constraints', 'crm_config'];

/** Returns the result of a `cibadmin` operation, with the current records unless the operation may address one. */
export function withCurrentRecords(
  call: ToolCall,
  operation: CibOperation,
  { before, after }: { readonly before: XmlElement; readonly after: XmlElement },
): CibWithRecords {
  return cibFileOf(call) === undefined && isReplacement(operation)
    ? keepCibDataRecords(before, after)
    : { cib: after, warnings: [] };
}

function isReplacement(operation: CibOperation): boolean {
  if (operation.kind === 'modify') return SECTIONS.includes(operation.data.name);
  if (operation.kind === 'replace') return [...SECTIONS, 'node'].includes(operation.data.name);
  // These always need --force, which therefore says nothing about the records.
  return operation.kind === 'erase' || operation.kind === 'delete-all';
}

/** It is the job of resource agents and DRBD's handlers to change the records, and they check the copies themselves. */
function ownsRecords({ environment }: ToolCall): boolean {
  return (environment['OCF_RESOURCE_INSTANCE'] ?? environment['DRBD_RESOURCE']) !== undefined;
}

/** Returns an error if the change needs `--force`. DRBD is queried now, because a resynchronization may just have ended. */
export function* refuseRecordLoss(
  call: ToolCall,
  before: XmlElement,
  after: XmlElement,
): ToolSteps<ToolResult | undefined> {
  if (call.isForced === true || ownsRecords(call)) return undefined;
  if (guardCibDataRecords(before, after).refusal === undefined) return undefined;
  const devices = yield* ask('node.devices', {});
  const volumes = devices.ok ? devices.value.drbd : [];
  const { refusal } = guardCibDataRecords(before, after, volumes ?? []);
  return refusal === undefined ? undefined : toolFailure(call, CRM_EXIT.unsafe, refusal);
}

export function warnAboutRecords(call: ToolCall, warnings: readonly string[]): void {
  if (ownsRecords(call)) return;
  for (const warning of warnings) if (warning.startsWith(DATA_RECORD_WARNING)) call.warn?.(warning);
}
