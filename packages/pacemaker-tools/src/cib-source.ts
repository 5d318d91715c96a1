/** The CIB that a call means: the cluster's, or the file that `CIB_file` or `CIB_shadow` names. */
import { decodeTextFile, fail, ok, type Result } from '@holdfast/base';
import {
  cibFileOfEnvironment,
  type CibReadFault,
  describeCibReadFault,
  firstChild,
  parseXml,
  readCibElement,
} from '@holdfast/cib';
import { ask, type ToolCall, type ToolCib, type ToolResult, type ToolSteps } from './call.ts';
import { CRM_EXIT, toolExitCodeOfFault } from './exit-codes.ts';
import { toolFailure } from './tool.ts';

/** Undefined: the tool works on the cluster. */
export function toolCibFileOf({ environment }: ToolCall): string | undefined {
  return cibFileOfEnvironment(environment);
}

/** Where there is none, the fault is what the tool ends with. */
export function* readToolCib(call: ToolCall): ToolSteps<Result<ToolCib, ToolResult>> {
  const path = toolCibFileOf(call);
  if (path !== undefined) return yield* readCibFile(call, path);
  const answer = yield* ask('cib.read', {});
  if (answer.ok) return answer;
  return fail(toolFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message));
}

function* readCibFile(call: ToolCall, path: string): ToolSteps<Result<ToolCib, ToolResult>> {
  const file = yield* ask('file.read', { path });
  if (!file.ok)
    return fail(toolFailure(call, CRM_EXIT.noSuch, `could not read ${path}: ${file.fault}`));
  const text = decodeTextFile(file.value);
  if (!text.ok) return fail(toolFailure(call, CRM_EXIT.configuration, `${path}: ${text.fault}`));
  const parsed = parseXml(text.value);
  if (parsed.ok && parsed.value.name === 'cib') {
    // Read from the whole tree: it may be written again, with every history in it.
    const { cib, root } = readCibElement(parsed.value);
    return ok({ cib, root, configuration: firstChild(root, 'configuration') });
  }
  const fault: CibReadFault = parsed.ok
    ? { kind: 'not-a-cib', found: parsed.value.name }
    : { kind: 'not-xml', ...parsed.fault };
  return fail(toolFailure(call, CRM_EXIT.configuration, `${path}: ${describeCibReadFault(fault)}`));
}
