/** Implements `load` and `save`, which read and write the configuration as files. */
import { errorMessage } from '@holdfast/base';
import {
  everyElement,
  firstChild,
  hasMaskedSecret,
  parseXml,
  replaceChild,
  type XmlElement,
} from '@holdfast/cib';
import {
  configurationOf,
  eraseDraft,
  everyCrmObject,
  showSelectedObjects,
} from '@holdfast/crm-language';
import {
  type ConfigureDraft,
  SHELL_EXIT_OK,
  type ShellExitCode,
  SHELL_EXIT_FAILED,
  readShellFile,
  reportShellError,
  type CrmShell,
} from '../../core/shell.ts';
import { describeTextFaults, type TextFault, takeText } from './text.ts';
import { linesOfXmlElements, rememberObjectPlace } from '../../core/draft/object-locations.ts';
import { fetchPrivateNames } from '../../core/cib/private-parameters.ts';
import { withCurrentRecords } from '../../core/cib/data-records.ts';

/** Implements `load [xml] update|replace|push FILE`. The file is loaded completely or not at all. */
export async function loadDraft(
  shell: CrmShell,
  draft: ConfigureDraft,
  words: readonly string[],
): Promise<ShellExitCode> {
  const [method = '', path = '', ...more] = words[0] === 'xml' ? words.slice(1) : words;
  if (!/^(update|replace|push)$/.test(method) || path === '' || more.length > 0) {
    return reportShellError(
      shell,
      `expected load [xml] update|replace|push FILE, found "${words.join(' ')}"`,
    );
  }
  const text = await readShellFile(shell, path);
  if (text === undefined) return SHELL_EXIT_FAILED;
  if (method !== 'update' && /^\s*</.test(text)) return replaceByXml(shell, draft, path, text);
  const start = method === 'update' ? draft.cib : eraseDraft(draft.cib, false);
  const taken = await takeText(shell, start, { text, file: path, shownFrom: draft.cib });
  if (!taken.ok) return reportTextFaults(shell, path, taken.fault, 'nothing was loaded');
  draft.cib = withCurrentRecords(shell, draft.cib, taken.value);
  return SHELL_EXIT_OK;
}

/** Reports the errors with their line numbers, followed by the overall outcome. */
export function reportTextFaults(
  shell: CrmShell,
  source: string,
  faults: readonly TextFault[],
  outcome: string,
): ShellExitCode {
  for (const text of describeTextFaults(faults)) reportShellError(shell, `${source}: ${text}`);
  return reportShellError(shell, `${source}: ${outcome}`);
}

/** Replaces the whole configuration with the XML as written, including anything that the language cannot express. */
function replaceByXml(
  shell: CrmShell,
  draft: ConfigureDraft,
  path: string,
  text: string,
): ShellExitCode {
  const parsed = parseXml(text);
  if (!parsed.ok)
    return reportShellError(shell, `${path}: line ${parsed.fault.line}: ${parsed.fault.what}`);
  const configuration = configurationOf(parsed.value);
  const old = firstChild(draft.cib, 'configuration');
  if (configuration === undefined || old === undefined) {
    return reportShellError(
      shell,
      `${path}: expected <cib> or <configuration>, found <${parsed.value.name}>`,
    );
  }
  if (hasMaskedSecrets(configuration) && !hasMaskedSecrets(old))
    return reportShellError(
      shell,
      `${path}: secrets in this file are masked, as in the output of "show"; use "save xml FILE" to write the real values`,
    );
  const loaded = replaceChild(draft.cib, old, configuration);
  draft.cib = withCurrentRecords(shell, draft.cib, loaded);
  const lines = linesOfXmlElements(text, parsed.value);
  for (const element of everyCrmObject(loaded))
    rememberObjectPlace(
      shell,
      { kind: 'xml', element },
      `${path}: line ${lines.get(element) ?? 1}`,
    );
  return SHELL_EXIT_OK;
}

/**
 * Returns true if the configuration contains masked secrets. For a user who is not allowed to read secrets, the draft
 * contains masks as well, and the daemon restores the real values.
 */
function hasMaskedSecrets(configuration: XmlElement): boolean {
  return [...everyElement(configuration)].some(hasMaskedSecret);
}

/**
 * Implements `save [xml] [selection] FILE`. Secrets are written unmasked so that the file can be loaded again, but
 * they are masked on standard output.
 */
export async function saveDraft(
  shell: CrmShell,
  draft: ConfigureDraft,
  words: readonly string[],
): Promise<ShellExitCode> {
  const path = (words[0] === 'xml' ? words.slice(1) : words).at(-1);
  if (path === undefined) return reportShellError(shell, 'expected save [xml] [ID …] FILE');
  const privateNames = path === '-' ? await fetchPrivateNames(shell, [draft.cib]) : undefined;
  const shown = showSelectedObjects({ ...draft, privateNames }, words.slice(0, -1));
  if (!shown.ok) return reportShellError(shell, shown.fault);
  return writeDraftText(shell, path, shown.value.text);
}

/** Writes the text to a file, or to standard output if `path` is `-`. */
export async function writeDraftText(
  shell: CrmShell,
  path: string,
  text: string,
): Promise<ShellExitCode> {
  if (path === '-') {
    shell.io.out(text);
    return SHELL_EXIT_OK;
  }
  try {
    await shell.io.writeFile(path, text);
    return SHELL_EXIT_OK;
  } catch (cause) {
    return reportShellError(shell, `cannot write ${path}: ${errorMessage(cause)}`);
  }
}
