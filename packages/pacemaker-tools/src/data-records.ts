/** Protects the cluster's data records from operations that replace the configuration, and reports what happened. */
import {
  type CibOperation,
  type CibWithRecords,
  DATA_RECORD_WARNING,
  keepCibDataRecords,
  type XmlElement,
} from '@holdfast/cib';
import type { Result } from '@holdfast/base';
import type { Receipt } from '@holdfast/ipc';
import type { ToolCall, ToolResult, ToolSteps } from './call.ts';
import { cibFileOf } from './cib-source.ts';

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

export function withRecordWarnings(
  { program }: ToolCall,
  result: ToolResult,
  warnings: readonly string[],
): ToolResult {
  const lines = warnings.map((warning) => `${program}: warning: ${warning}\n`);
  return { ...result, stderr: lines.join('') + result.stderr };
}

/** Runs a tool and adds the daemon's warnings about records to its result, unless the caller is a resource agent. */
export function* reportRecordChanges(
  call: ToolCall,
  steps: ToolSteps<ToolResult>,
): ToolSteps<ToolResult> {
  if (call.environment['OCF_RESOURCE_INSTANCE'] !== undefined) return yield* steps;
  const warnings: string[] = [];
  let step = steps.next();
  while (step.done !== true) {
    const response = yield step.value;
    if (step.value.name === 'cib.change' || step.value.name === 'cib.replace') {
      const receipt = response as Result<Receipt, unknown>;
      if (receipt.ok) warnings.push(...receipt.value.warnings);
    }
    step = steps.next(response);
  }
  const relevant = warnings.filter((warning) => warning.startsWith(DATA_RECORD_WARNING));
  return withRecordWarnings(call, step.value, relevant);
}
