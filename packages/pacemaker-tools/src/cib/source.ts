/** Reads the CIB that a call refers to: the live CIB, or the file named by `CIB_file` or `CIB_shadow`. */
import { fail, ok, type Result } from '@holdfast/base';
import { decodeTextFile } from '@holdfast/base/encoding';
import {
  cibFileOfEnvironment,
  type CibReadFault,
  describeCibReadFault,
  firstChild,
  parseXml,
  readCibElement,
} from '@holdfast/cib';
import { ask, type ToolCall, type ToolCib, type ToolResult, type ToolSteps } from '../call.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { toolFailure } from '../tool.ts';
import { readInputFile } from './xml-input.ts';
import { readableCibFile } from './acting-user.ts';

/** Returns the path of the CIB file, or undefined if the tool operates on the live cluster. */
export function cibFileOf({ environment }: ToolCall): string | undefined {
  return cibFileOfEnvironment(environment);
}

/** Reads the CIB. On failure, the returned error is the result that the tool should exit with. */
export function* readToolCib(call: ToolCall): ToolSteps<Result<ToolCib, ToolResult>> {
  const path = cibFileOf(call);
  if (path !== undefined) {
    const file = yield* readCibFile(call, path);
    return file.ok ? readableCibFile(call, file.value) : file;
  }
  const answer = yield* ask('cib.read', {});
  if (answer.ok) return answer;
  return fail(toolFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message));
}

/** Reads a CIB file, or standard input if `path` is `-`. */
export function* readCibFile(call: ToolCall, path: string): ToolSteps<Result<ToolCib, ToolResult>> {
  const file = yield* readInputFile(path);
  if (!file.ok)
    return fail(toolFailure(call, CRM_EXIT.noSuch, `could not read ${path}: ${file.fault}`));
  const text = decodeTextFile(file.value);
  if (!text.ok) return fail(toolFailure(call, CRM_EXIT.configuration, `${path}: ${text.fault}`));
  const parsed = parseXml(text.value);
  if (parsed.ok && parsed.value.name === 'cib') {
    // Read from the complete tree, because the file may be written back and must keep all operation history.
    const { cib, root } = readCibElement(parsed.value);
    return ok({ cib, root, configuration: firstChild(root, 'configuration') });
  }
  const fault: CibReadFault = parsed.ok
    ? { kind: 'not-a-cib', found: parsed.value.name }
    : { kind: 'not-xml', ...parsed.fault };
  return fail(toolFailure(call, CRM_EXIT.configuration, `${path}: ${describeCibReadFault(fault)}`));
}
