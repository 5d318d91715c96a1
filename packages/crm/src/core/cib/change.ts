/**
 * The single code path for configuration changes: reads the CIB, edits it, sends the difference, and reports whether
 * the result is durable.
 */
import { fail, ok, type Result, sameNodeName } from '@holdfast/base';
import {
  changeChild,
  changedCibParts,
  verifyXmlText,
  type CibFault,
  cibConfigurationElement,
  childElements,
  firstChild,
  formatXml,
  parseXml,
  sameXml,
  type XmlElement,
} from '@holdfast/cib';
import { suggestShellWord } from '@holdfast/crm-language';
import type { Methods, Receipt, RpcChangeNote, RpcFault } from '@holdfast/ipc';
import {
  callDaemonFromShell,
  type ConfigureDraft,
  type EditedCib,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
  reportShellError,
  reportShellDaemonFault,
  type CrmShell,
  printShellWarning,
} from '../shell.ts';
import { typedWordsOfChange } from './recorded-commands.ts';

/** Maximum number of attempts for a change that conflicts with another user's change. */
export const CIB_CHANGE_ATTEMPTS_MAX = 5;

export type FetchedCib = { readonly cib: XmlElement; readonly version: string };

export async function fetchCib(shell: CrmShell): Promise<Result<FetchedCib, RpcFault>> {
  const answer = await callDaemonFromShell(shell, 'cib.query', {});
  return answer.ok ? readFetchedCib(answer.value) : answer;
}

function readFetchedCib({
  xml,
  version,
}: Methods['cib.query']['result']): Result<FetchedCib, RpcFault> {
  const parsed = parseXml(xml);
  if (parsed.ok) return ok({ cib: parsed.value, version });
  return fail({
    code: 'garbled',
    message: `The daemon's CIB is not valid XML: ${parsed.fault.what}.`,
  });
}

/** Like `fetchCib`, but with an empty status section, for callers that only change the configuration. */
export async function fetchCibConfiguration(
  shell: CrmShell,
): Promise<Result<FetchedCib, RpcFault>> {
  const answer = await callDaemonFromShell(shell, 'cib.query', { withoutStatus: true });
  // A daemon started before an upgrade may not support `withoutStatus`.
  if (!answer.ok) return answer.fault.code === 'invalid' ? fetchCib(shell) : answer;
  return readFetchedCib(answer.value);
}

/** Returns the draft configuration with the current status, for callers that need to know what is running. */
export async function withCibStatus(shell: CrmShell, cib: XmlElement): Promise<XmlElement> {
  const answer = await callDaemonFromShell(shell, 'cib.query', { section: 'status' });
  const parsed = answer.ok ? parseXml(answer.value.xml) : undefined;
  if (parsed?.ok !== true) return cib;
  const { value: found } = parsed;
  const status = found.name === 'status' ? found : firstChild(found, 'status');
  return status === undefined ? cib : changeChild(cib, 'status', () => status);
}

type CibChangeTexts = Pick<Methods['cib.change']['params'], 'before' | 'after'>;

/** Cached texts of the most recently verified draft, which will be committed next. */
let last:
  | { readonly read: XmlElement; readonly cib: XmlElement; readonly texts: CibChangeTexts }
  | undefined;

/** Returns the changed parts in the form that the daemon expects. */
function cibChangeTexts(read: XmlElement, cib: XmlElement): CibChangeTexts {
  if (last?.read === read && last.cib === cib) return last.texts;
  const { before, after } = changedCibParts({
    before: cibConfigurationElement(read),
    after: cibConfigurationElement(cib),
  });
  const texts = { before: formatXml(before), after: formatXml(after) };
  last = { read, cib, texts };
  return texts;
}

/** Returns the problems that the change would add to the cluster's configuration. */
export async function verifyCibChange(
  shell: CrmShell,
  edited: EditedCib,
): Promise<Result<readonly CibFault[], RpcFault>> {
  const texts = cibChangeTexts(edited.before, edited.after);
  const answer = await callDaemonFromShell(shell, 'cib.verify', texts);
  if (answer.ok) return ok(answer.value.faults);
  // If a name cannot be represented in XML, the daemon can report only a position in the text, so check for such names
  // locally.
  const unwritable = verifyXmlText(edited.after);
  return unwritable.length > 0 ? ok(unwritable) : answer;
}

/** Sends the changes made since `read`. Concurrent changes by other users are preserved. */
export async function sendCibChange(
  shell: CrmShell,
  read: FetchedCib,
  cib: XmlElement,
  confirmWithinMs?: number,
): Promise<Result<Receipt, RpcFault>> {
  const limit = confirmWithinMs === undefined ? {} : { confirmWithinMs };
  const about = { user: shell.options.user, words: await typedWordsOfChange(shell, cib), ...limit };
  const texts = cibChangeTexts(read.cib, cib);
  const answer = await callDaemonFromShell(shell, 'cib.change', { ...texts, ...about });
  // A CIB file accepts only complete documents.
  const isKnown = answer.ok || answer.fault.code !== 'unknown-method';
  return isKnown ? answer : replaceCib(shell, read.version, cib, limit);
}

/** Sends a complete configuration that is based on version `base`. */
function replaceCib(
  shell: CrmShell,
  base: string,
  cib: XmlElement,
  limit: Pick<RpcChangeNote, 'confirmWithinMs'>,
): Promise<Result<Receipt, RpcFault>> {
  return callDaemonFromShell(shell, 'cib.replace', {
    base,
    xml: formatXml(cibConfigurationElement(cib)),
    user: shell.options.user,
    ...limit,
  });
}

/**
 * Reads the configuration, applies `edit` and sends the result. `edit` returns an error as a one-sentence message,
 * and an edit that changes nothing succeeds. `agrees` may ask the user for confirmation first.
 */
export async function changeCib(
  shell: CrmShell,
  edit: (cib: XmlElement) => Result<XmlElement, string>,
  agrees?: (shell: CrmShell, draft: ConfigureDraft) => Promise<boolean>,
): Promise<ShellExitCode> {
  for (let attempt = 1; ; attempt += 1) {
    const read = await fetchCibConfiguration(shell);
    if (!read.ok) return reportShellDaemonFault(shell, read.fault);
    const edited = edit(read.value.cib);
    if (!edited.ok) return reportShellError(shell, edited.fault);
    if (sameConfiguration(read.value.cib, edited.value)) return SHELL_EXIT_OK;
    const draft = { base: read.value.version, before: read.value.cib, cib: edited.value };
    if (agrees !== undefined && attempt === 1 && !(await agrees(shell, draft)))
      return reportShellError(shell, 'nothing was changed', SHELL_EXIT_UNSAFE);
    const receipt = await sendCibChange(shell, read.value, edited.value);
    if (receipt.ok) return reportShellReceipt(shell, receipt.value);
    if (receipt.fault.code !== 'stale' || attempt >= CIB_CHANGE_ATTEMPTS_MAX)
      return reportShellDaemonFault(shell, receipt.fault);
  }
}

export function sameConfiguration(a: XmlElement, b: XmlElement): boolean {
  return sameXml(cibConfigurationElement(a), cibConfigurationElement(b));
}

/** Prints the receipt's warnings, if any. A change that could still be lost always produces a warning. */
export function reportShellReceipt(shell: CrmShell, receipt: Receipt): ShellExitCode {
  for (const each of receipt.warnings)
    if (each !== shell.statedLoss) printShellWarning(shell, each);
  shell.statedLoss = undefined;
  // Cleanups and transient attributes are not stored on disk, so durability does not apply.
  if (!receipt.durable && receipt.storedOn.length > 0) {
    printShellWarning(
      shell,
      `the change is stored on ${receipt.storedOn.join(', ')} but could still be lost: a node that is not confirmed off and does not have the change could restart first and overwrite it. Fence the missing node, or wait until it has rejoined.`,
    );
  }
  return SHELL_EXIT_OK;
}

export async function awaitShellReceipt(
  shell: CrmShell,
  receipt: Promise<Result<Receipt, RpcFault>>,
): Promise<ShellExitCode> {
  const answer = await receipt;
  return answer.ok
    ? reportShellReceipt(shell, answer.value)
    : reportShellDaemonFault(shell, answer.fault);
}

/** Returns the error message for a node that is not in the configuration. */
export function unknownNodeText(cib: XmlElement, name: string): string {
  const names = cibNodeNames(cib);
  const hint = suggestShellWord(name, names) || ` Known nodes: ${names.join(', ')}.`;
  return `there is no node ${name}.${names.length === 0 ? '' : hint}`;
}

/** Returns a node's name as spelled in the configuration, matching case-insensitively. */
export function findCibNodeName(cib: XmlElement, typed: string): string | undefined {
  return cibNodeNames(cib).find((each) => sameNodeName(each, typed));
}

/** Returns the names of the configured nodes. */
export function cibNodeNames(cib: XmlElement): readonly string[] {
  const nodes = firstChild(firstChild(cib, 'configuration'), 'nodes');
  if (nodes === undefined) return [];
  return childElements(nodes, 'node').map(({ attributes }) => attributes['uname'] ?? '');
}
