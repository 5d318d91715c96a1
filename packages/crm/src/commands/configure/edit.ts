/**
 * Implements `edit` and `filter`, which export objects as text, let an editor or program change the text, and load the
 * result into the draft.
 */
import { type CrmObjectsText, showSelectedObjects } from '@holdfast/crm-language';
import {
  type ConfigureDraft,
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
  askConfirmation,
} from '../../core/shell.ts';
import { reportTextFaults } from './files.ts';
import { type TextFault, takeText } from './text.ts';
import type { Result } from '@holdfast/base';

/**
 * Prefix of the error lines that are inserted above rejected lines. They are removed before the text is parsed again.
 */
const MARK = '#!';
const XML_MARKS = /^<!--! .* -->\n/gm;

/**
 * Returns the selected objects as text. Secrets are not masked, because the text will be loaded back into the draft.
 */
function textOf(draft: ConfigureDraft, words: readonly string[]): Result<CrmObjectsText, string> {
  return showSelectedObjects(draft, words);
}

/** Implements `filter PROGRAM [xml] [ID …]`, which pipes the objects through a shell command. */
export async function filterDraft(
  shell: CrmShell,
  draft: ConfigureDraft,
  [program = '', ...words]: readonly string[],
): Promise<ShellExitCode> {
  const chosen = textOf(draft, words);
  if (!chosen.ok) return reportShellError(shell, chosen.fault);
  const changed = await shell.io.filter?.(program, chosen.value.text);
  if (changed === undefined)
    return reportShellError(shell, 'external programs cannot be run from this shell');
  if (!changed.ok) return reportShellError(shell, `${program}: ${changed.fault}`);
  const taken = await takeText(shell, draft.cib, { text: changed.value }, chosen.value.objects);
  if (!taken.ok) return reportTextFaults(shell, program, taken.fault, 'nothing was changed');
  draft.cib = taken.value;
  return SHELL_EXIT_OK;
}

/**
 * Implements `edit [xml] [ID …]`. Invalid text is reopened with each error above its line, until it is valid or the
 * user gives up.
 */
export async function editDraft(
  shell: CrmShell,
  draft: ConfigureDraft,
  words: readonly string[],
): Promise<ShellExitCode> {
  const chosen = textOf(draft, words);
  if (!chosen.ok) return reportShellError(shell, chosen.fault);
  const { text, objects, isXml } = chosen.value;
  let before = text;
  for (;;) {
    const changed = await shell.io.edit?.(before, isXml ? '.xml' : '.crm');
    if (changed === undefined)
      return reportShellError(shell, 'no editor is available: set EDITOR, or use "filter"');
    if (!changed.ok) return reportShellError(shell, changed.fault);
    const clean = withoutMarks(changed.value);
    if (clean === text) return SHELL_EXIT_OK;
    const taken = await takeText(shell, draft.cib, { text: clean }, objects);
    if (taken.ok) {
      draft.cib = taken.value;
      return SHELL_EXIT_OK;
    }
    const code = reportTextFaults(shell, 'edit', taken.fault, 'nothing was changed');
    const isRepeated = shell.io.confirm !== undefined && !shell.options.isForced;
    if (!isRepeated || !(await askConfirmation(shell, 'Edit it again?'))) return code;
    before = withMarks(clean, taken.fault, isXml);
  }
}

function withMarks(text: string, faults: readonly TextFault[], isXml: boolean): string {
  const lines = text.split('\n');
  return lines
    .flatMap((line, index) => [
      ...faults
        .filter((fault) => fault.line === index + 1)
        .map((fault) =>
          isXml ? `<!--! ${fault.text.replaceAll('--', '- -')} -->` : `${MARK} ${fault.text}`,
        ),
      line,
    ])
    .join('\n');
}

function withoutMarks(text: string): string {
  const lines = text.replace(XML_MARKS, '').split('\n');
  return lines.filter((line) => !line.startsWith(`${MARK} `)).join('\n');
}
