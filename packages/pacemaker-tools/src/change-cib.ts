/** Changes of the configuration: in the cluster, or in the file that `CIB_file` names. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  changedCibParts,
  cibConfigurationElement,
  formatCibVersion,
  formatXml,
  newXmlElement,
  type XmlElement,
} from '@holdfast/cib';
import type { RpcFault } from '@holdfast/ipc';
import { ask, type ToolCall, type ToolCib, type ToolResult, type ToolSteps } from './call.ts';
import { toolCibFileOf, readToolCib } from './cib-source.ts';
import { CRM_EXIT, toolExitCodeOfFault } from './exit-codes.ts';
import { toolFailure } from './tool.ts';

/** How often a change is made anew because somebody else was faster. */
const ATTEMPTS = 10;

/**
 * Makes a change of what was read, and says what came of it; the change may be made several times. It gets
 * a `<cib>`: of the cluster's only the configuration counts.
 */
export function* changeToolCib<Value>(
  call: ToolCall,
  change: (root: XmlElement, cib: ToolCib) => Result<readonly [XmlElement, Value], ToolResult>,
): ToolSteps<Result<Value, ToolResult>> {
  for (let attempt = 1; ; attempt += 1) {
    const read = yield* readToolCib(call);
    if (!read.ok) return read;
    const file = toolCibFileOf(call);
    const before =
      file === undefined && read.value.configuration !== undefined
        ? newXmlElement('cib', {}, [read.value.configuration])
        : read.value.root;
    const made = change(before, read.value);
    if (!made.ok) return made;
    const [after, value] = made.value;
    if (after === before) return ok(value);
    const fault = yield* storeToolCib(call, { before, after });
    if (fault === undefined) return ok(value);
    if (fault.code !== CRM_EXIT.old || attempt >= ATTEMPTS) return fail(fault);
  }
}

type CibVersions = { readonly before: XmlElement; readonly after: XmlElement };

/**
 * Sends what is different, so that others may change something else at the same time. A fault where they
 * have changed the same.
 */
export function* storeToolCib(
  call: ToolCall,
  { before, after }: CibVersions,
): ToolSteps<ToolResult | undefined> {
  const file = toolCibFileOf(call);
  if (file !== undefined) return yield* save(call, file, after);
  const parts = changedCibParts({
    before: cibConfigurationElement(before),
    after: cibConfigurationElement(after),
  });
  const answer = yield* ask('cib.change', {
    before: formatXml(parts.before),
    after: formatXml(parts.after),
    ...changeNote(call),
  });
  return answer.ok ? undefined : refused(call, answer.fault);
}

/** Puts `root` in the place of the very version that was read; a fault where it is another one now. */
export function* replaceToolCib(
  call: ToolCall,
  { cib }: ToolCib,
  root: XmlElement,
): ToolSteps<ToolResult | undefined> {
  const file = toolCibFileOf(call);
  if (file !== undefined) return yield* save(call, file, root);
  const base = formatCibVersion(cib.version);
  const answer = yield* ask('cib.replace', { base, xml: formatXml(root), ...changeNote(call) });
  return answer.ok ? undefined : refused(call, answer.fault);
}

/** For the history of the configuration. The words of the call may hold secrets. */
function changeNote({ user, program }: ToolCall): {
  readonly user: string;
  readonly words: string;
} {
  return { user, words: program };
}

function refused(call: ToolCall, fault: RpcFault): ToolResult {
  return toolFailure(call, toolExitCodeOfFault(fault), fault.message);
}

function* save(call: ToolCall, path: string, root: XmlElement): ToolSteps<ToolResult | undefined> {
  const written = yield* ask('file.write', { path, content: formatXml(root) });
  if (written.ok) return undefined;
  return toolFailure(call, CRM_EXIT.ioError, `could not write ${path}: ${written.fault}`);
}
