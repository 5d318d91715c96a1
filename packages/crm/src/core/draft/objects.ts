/** Adds an object to the draft of the configuration. */
import type { Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { moveConstraintsIn, parseCrmObject, putCrmObject } from '@holdfast/crm-language';
import {
  type ConfigureDraft,
  type CrmShell,
  printShellInfo,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../shell.ts';
import { checkObject, describeObjectFault } from './checks.ts';
import { withDraft } from './draft.ts';
import { rememberObjectPlace } from './object-locations.ts';

/** Adds one object to the draft. On any error, the draft is left unchanged. */
export async function putObjectInDraft(
  shell: CrmShell,
  draft: ConfigureDraft,
  words: readonly string[],
  isUpdate = false,
): Promise<ShellExitCode> {
  const parsed = parseCrmObject(words);
  if (!parsed.ok) return reportShellError(shell, parsed.fault);
  const checked = await checkObject(shell, draft.cib, parsed.value, words);
  if (!checked.ok) {
    for (const fault of checked.fault.map(describeObjectFault)) {
      if (shell.options.isForced) printShellWarning(shell, fault);
      else reportShellError(shell, fault);
    }
    if (!shell.options.isForced) return SHELL_EXIT_FAILED;
  }
  const object = checked.ok ? checked.value : parsed.value;
  const put = putCrmObject(draft.cib, object, { comments: shell.comments, isUpdate });
  if (!put.ok) return reportShellError(shell, put.fault);
  const moved = moveConstraintsIn(draft.cib, put.value, object);
  for (const note of moved.notes) printShellInfo(shell, note);
  draft.cib = moved.cib;
  shell.comments = [];
  rememberObjectPlace(shell, object);
  return SHELL_EXIT_OK;
}

/** Applies a change to the draft, and reports its error if it fails. */
export function changeDraft(
  shell: CrmShell,
  change: (cib: XmlElement) => Result<XmlElement, string>,
): Promise<ShellExitCode> {
  return withDraft(shell, (draft) => {
    const changed = change(draft.cib);
    if (!changed.ok) return reportShellError(shell, changed.fault);
    draft.cib = changed.value;
    return SHELL_EXIT_OK;
  });
}
