/** Commands that list, compare and restore earlier configurations. */
import { fail, ok, type Result } from '@holdfast/base';
import { firstChild, parseXml, replaceChild, type XmlElement } from '@holdfast/cib';
import { crmDifferenceText, differingCrmObjects } from '@holdfast/crm-language';
import type { CibVersionRecord, RpcFault } from '@holdfast/ipc';
import { fetchCib, sameConfiguration } from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type ConfigureDraft,
  type CrmShell,
  printShellInfo,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { discardDraft, withDraft } from '../../core/draft/draft.ts';
import { confirmVersionEffects } from '../../core/draft/simulate.ts';
import { defineShellCommand, JSON_OPTION, type ShellCommand } from '../../core/level.ts';
import { fetchPrivateNames } from '../../core/cib/private-parameters.ts';
import { withCurrentRecords } from '../../core/cib/data-records.ts';

/** Number of versions to list by default. */
const VERSIONS_SHOWN = 20;

/**
 * Default maximum line length. The line for a commit with many commands is truncated; `--json` shows all the commands,
 * and `diff` shows their effect.
 */
const LINE_MAX = 160;

export const CONFIGURE_HISTORY_COMMANDS: readonly ShellCommand[] = [
  defineShellCommand({
    names: 'history',
    help: 'List earlier configurations: who changed what, when, and on which node.',
    arguments: [
      {
        name: 'COUNT',
        kind: 'number',
        isOptional: true,
        help: `number of versions to list; default ${VERSIONS_SHOWN}`,
      },
    ],
    options: [JSON_OPTION],
    run: (shell, { count, json }) => showVersions(shell, count ?? VERSIONS_SHOWN, json),
  }),
  defineShellCommand({
    names: 'diff',
    help: 'Show the changes since a version, or between two versions.',
    arguments: [
      { name: 'VERSION', kind: 'text', help: 'as listed by "history"' },
      { name: 'OTHER', kind: 'text', isOptional: true, help: 'default: the current configuration' },
    ],
    options: [JSON_OPTION],
    run: (shell, { version, other, json }) => showDifference(shell, [version, other], json),
  }),
  defineShellCommand({
    names: 'revert',
    help: 'Restore an earlier configuration in its entirety.',
    details:
      'A revert is an ordinary change: its effects on the cluster are shown first, and the history keeps both versions.',
    arguments: [{ name: 'VERSION', kind: 'text', help: 'as listed by "history"' }],
    run: (shell, { version }) => withDraft(shell, (draft) => revertDraft(shell, draft, version)),
  }),
];

async function showVersions(
  shell: CrmShell,
  count: number,
  isJson: boolean,
): Promise<ShellExitCode> {
  const answer = await callDaemonFromShell(shell, 'cib.history', { isRead: !isJson });
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  const { versions } = answer.value;
  if (isJson) {
    shell.io.out(`${JSON.stringify(versions, undefined, 2)}\n`);
    return SHELL_EXIT_OK;
  }
  const shown = versions.slice(0, count);
  const width = Math.max(0, ...shown.map(({ name }) => name.length));
  const columns = shell.io.size?.().columns ?? LINE_MAX;
  for (const each of shown) {
    const line = versionLine(each, width);
    shell.io.out(`${line.length > columns ? `${line.slice(0, columns - 1)}…` : line}\n`);
  }
  const rest = versions.length - shown.length;
  if (rest > 0) shell.io.out(`${rest} more: history ${versions.length}\n`);
  return SHELL_EXIT_OK;
}

/** Formats a version, such as `13  Mon Dec 21 13:54:44 2026 by root on haone: crm configure …`. */
function versionLine(version: CibVersionRecord, width: number): string {
  const { name, at, user, node, words, isCurrent } = version;
  const who = [at, ...(user === '' ? [] : [`by ${user}`]), ...(node === '' ? [] : [`on ${node}`])];
  const mark = isCurrent ? ' (current)' : '';
  return `${name.padEnd(width)}  ${who.join(' ').trim()}${mark}${words === '' ? '' : `: ${words}`}`;
}

type Version = { readonly name: string; readonly cib: XmlElement };

async function fetchVersion(
  shell: CrmShell,
  name: string,
  isRead = false,
): Promise<Result<Version, RpcFault>> {
  const answer = await callDaemonFromShell(shell, 'cib.version', { name, isRead });
  if (!answer.ok) return answer;
  const parsed = parseXml(answer.value.xml);
  if (parsed.ok) return ok({ name: answer.value.name, cib: parsed.value });
  return fail({
    code: 'garbled',
    message: `Version ${name} is not valid XML: ${parsed.fault.what}.`,
  });
}

async function showDifference(
  shell: CrmShell,
  [from, to]: readonly [string, string | undefined],
  isJson: boolean,
): Promise<ShellExitCode> {
  const before = await fetchVersion(shell, from, !isJson);
  if (!before.ok) return reportShellDaemonFault(shell, before.fault);
  const after = to === undefined ? await fetchCib(shell) : await fetchVersion(shell, to, !isJson);
  if (!after.ok) return reportShellDaemonFault(shell, after.fault);
  const cibs = [before.value.cib, after.value.cib] as const;
  const objects = differingCrmObjects(...cibs, await fetchPrivateNames(shell, cibs));
  if (isJson) {
    const shown = objects.map(({ id, before: was, after: is }) => ({ id, before: was, after: is }));
    shell.io.out(`${JSON.stringify(shown, undefined, 2)}\n`);
  } else shell.io.out(crmDifferenceText(objects));
  return SHELL_EXIT_OK;
}

/** Replaces the draft with an earlier version. The draft is committed when the user leaves `configure`. */
async function revertDraft(
  shell: CrmShell,
  draft: ConfigureDraft,
  name: string,
): Promise<ShellExitCode> {
  const version = await fetchVersion(shell, name);
  if (!version.ok) return reportShellDaemonFault(shell, version.fault);
  const earlier = firstChild(version.value.cib, 'configuration');
  const current = firstChild(draft.cib, 'configuration');
  if (earlier === undefined || current === undefined)
    return reportShellError(
      shell,
      `you do not have permission to read the configuration of version ${name}`,
    );
  const reverted = withCurrentRecords(shell, draft.cib, replaceChild(draft.cib, current, earlier));
  if (sameConfiguration(draft.cib, reverted)) {
    printShellInfo(shell, `version ${name} is identical to the current configuration`);
    return SHELL_EXIT_OK;
  }
  draft.cib = reverted;
  if (await confirmVersionEffects(shell, draft)) return SHELL_EXIT_OK;
  discardDraft(shell);
  return reportShellError(shell, 'nothing was changed', SHELL_EXIT_UNSAFE);
}
