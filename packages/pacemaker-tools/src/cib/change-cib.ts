/** Applies configuration changes to the cluster or to the file named by `CIB_file`. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  changedCibParts,
  type Cib,
  cibConfigurationElement,
  formatCibVersion,
  formatXml,
  newXmlElement,
  type XmlElement,
} from '@holdfast/cib';
import type { Receipt, RpcFault } from '@holdfast/ipc';
import { ask, type ToolCall, type ToolCib, type ToolResult, type ToolSteps } from '../call.ts';
import { cibFileOf, readCibFile, readToolCib } from './source.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { toolFailure } from '../tool.ts';
import { refuseRecordLoss, warnAboutRecords } from './data-records.ts';
import { sendChange } from './interrupted-change.ts';
import { permittedCibFile } from './acting-user.ts';
import { type CibEdit, newCibErrors, newDuplicateIds, warnAboutSchema } from './new-faults.ts';

/** Maximum number of attempts if a change conflicts with a concurrent update. */
const ATTEMPTS = 10;

/**
 * Reads the CIB, applies `change`, stores the result and returns the outcome. `change` may be called several times.
 * It receives a `<cib>` element; for the live CIB, only the configuration section is used.
 */
export function* changeToolCib<Value>(
  call: ToolCall,
  change: (root: XmlElement, cib: ToolCib) => Result<readonly [XmlElement, Value], ToolResult>,
): ToolSteps<Result<Value, ToolResult>> {
  for (let attempt = 1; ; attempt += 1) {
    const read = yield* readToolCib(call);
    if (!read.ok) return read;
    const file = cibFileOf(call);
    const before =
      file === undefined && read.value.configuration !== undefined
        ? newXmlElement('cib', {}, [read.value.configuration])
        : read.value.root;
    const made = change(before, read.value);
    if (!made.ok) return made;
    const [after, value] = made.value;
    if (after === before) return ok(value);
    const fault =
      checkEdit(call, { before, after }) ??
      (yield* storeCib(call, { before, after, cib: read.value.cib }));
    if (fault === undefined) return ok(value);
    if (fault.code !== CRM_EXIT.old || attempt >= ATTEMPTS) return fail(fault);
  }
}

/**
 * Prints warnings, and returns an error if the change must not be stored. The cluster refuses an invalid change itself,
 * whereas a file may be invalid until a later command completes the change.
 */
function checkEdit(call: ToolCall, edit: CibEdit): ToolResult | undefined {
  warnAboutSchema(call, edit);
  if (cibFileOf(call) === undefined) return undefined;
  const [duplicate] = newDuplicateIds(edit);
  if (duplicate !== undefined) return toolFailure(call, CRM_EXIT.configuration, duplicate);
  for (const text of newCibErrors(edit)) call.warn?.(text);
  return undefined;
}

type CibVersions = {
  readonly before: XmlElement;
  readonly after: XmlElement;
  /** The cluster from which `before` was read. Without it, an interrupted change is not repeated. */
  readonly cib?: Cib;
};

/**
 * Sends only the changed parts, so that other clients can change other parts concurrently. Returns an error if another
 * client has changed the same part.
 */
export function* storeCib(
  call: ToolCall,
  { before, after, cib }: CibVersions,
): ToolSteps<ToolResult | undefined> {
  const file = cibFileOf(call);
  if (file !== undefined) return yield* save(call, file, after);
  const refusal = yield* refuseRecordLoss(call, before, after);
  if (refusal !== undefined) return refusal;
  const parts = changedCibParts({
    before: cibConfigurationElement(before),
    after: cibConfigurationElement(after),
  });
  const params = {
    before: formatXml(parts.before),
    after: formatXml(parts.after),
    ...changeNote(call),
  };
  const send = (): ToolSteps<Result<Receipt, RpcFault>> => ask('cib.change', params);
  const answer = yield* cib === undefined
    ? send()
    : sendChange(call, { cib, before, after, isForOneVersion: false, send });
  return failureOf(call, answer);
}

/**
 * Replaces the CIB with `root`, provided that the CIB is still at the version that was read. Otherwise returns an
 * error. The live CIB keeps its `validate-with` unless `schema` is given.
 */
export function* replaceCib(
  call: ToolCall,
  { cib, root: before }: ToolCib,
  root: XmlElement,
  schema?: string,
): ToolSteps<ToolResult | undefined> {
  const file = cibFileOf(call);
  if (file !== undefined) return yield* save(call, file, root);
  const refusal = yield* refuseRecordLoss(call, before, root);
  if (refusal !== undefined) return refusal;
  const params = {
    base: formatCibVersion(cib.version),
    xml: formatXml(root),
    ...(schema === undefined ? {} : { schema }),
    ...changeNote(call),
  };
  const send = (): ToolSteps<Result<Receipt, RpcFault>> => ask('cib.replace', params);
  const answer = yield* sendChange(call, { cib, before, after: root, isForOneVersion: true, send });
  return failureOf(call, answer);
}

/** Returns the note for the configuration history. The arguments are omitted because they may contain secrets. */
function changeNote({ user, program }: ToolCall): {
  readonly user: string;
  readonly words: string;
} {
  return { user, words: program };
}

function failureOf(call: ToolCall, answer: Result<Receipt, RpcFault>): ToolResult | undefined {
  if (!answer.ok) return toolFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
  warnAboutRecords(call, answer.value.warnings);
  return undefined;
}

function* save(call: ToolCall, path: string, root: XmlElement): ToolSteps<ToolResult | undefined> {
  const file =
    call.environment['CIB_user'] === undefined ? undefined : yield* readCibFile(call, path);
  if (file?.ok === false) return file.fault;
  const whole = file === undefined ? ok(root) : permittedCibFile(call, file.value, root);
  if (!whole.ok) return whole.fault;
  const written = yield* ask('file.write', { path, content: formatXml(whole.value) });
  if (written.ok) return undefined;
  return toolFailure(call, CRM_EXIT.ioError, `could not write ${path}: ${written.fault}`);
}
