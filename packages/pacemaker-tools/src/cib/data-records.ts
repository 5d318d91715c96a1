/** Protects the cluster's data records from operations that replace the configuration, and reports what happened. */
import {
  type CibOperation,
  type CibWithRecords,
  DATA_RECORD_WARNING,
  keepCibDataRecords,
  type XmlElement,
} from '@holdfast/cib';
import type { ToolCall } from '../call.ts';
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
  return operation.kind === 'erase';
}

/** Passes on the warnings about records, unless the caller is a resource agent or DRBD's handler, whose job it is to change them. */
export function warnAboutRecords(call: ToolCall, warnings: readonly string[]): void {
  const { OCF_RESOURCE_INSTANCE: agent, DRBD_RESOURCE: handler } = call.environment;
  if ((agent ?? handler) !== undefined) return;
  for (const warning of warnings) if (warning.startsWith(DATA_RECORD_WARNING)) call.warn?.(warning);
}
