/**
 * The `cib` level, which manages copies of the configuration (shadow CIBs) for trying out changes before they reach
 * the cluster.
 */
import { errorMessage } from '@holdfast/base';
import { changeChild, emptyCib, firstChild, type XmlElement } from '@holdfast/cib';
import { crmDifferenceText, differingCrmObjects } from '@holdfast/crm-language';
import { fetchCib, sameConfiguration } from '../../core/cib/change.ts';
import {
  chooseCibFile,
  cibCopyNames,
  cibCopyPath,
  cibFileName,
  deleteCibCopy,
  expireDraftBase,
  LIVE_CIB,
  NO_CIB_VERSION,
  readCibCopyOrigin,
  writeCibCopy,
} from '../../core/cib/shadow-copies.ts';
import { readCibFile } from '../../core/cib/file.ts';
import {
  type CrmShell,
  printShellInfo,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { findCibToImport } from './import.ts';
import { commitBesideDraft } from '../../core/draft/draft.ts';
import { defineShellCommand, type ShellLevel } from '../../core/level.ts';
import { fetchPrivateNames } from '../../core/cib/private-parameters.ts';
import { withCurrentRecords } from '../../core/cib/data-records.ts';

const COPY = { name: 'NAME', kind: 'copy' } as const;
const CHOSEN = { ...COPY, isOptional: true, help: 'default: the copy in use' } as const;
const FORCE = { name: '--force', word: 'force' } as const;
const WITH_STATUS = {
  name: '--withstatus',
  word: 'withstatus',
  help: 'accepted for compatibility; a copy always includes the status',
} as const;

export const cibLevel: ShellLevel = {
  name: 'cib',
  commands: [
    defineShellCommand({
      names: 'new',
      help: "Copy the cluster's configuration and switch to the copy.",
      details:
        'All commands operate on the copy until you run "cib use live". No resources run in a copy; use "configure simulate" to see what would happen.',
      arguments: [{ name: 'NAME', kind: 'text' }],
      options: [
        { ...FORCE, help: 'overwrite an existing copy' },
        { name: '--empty', word: 'empty', help: 'start with an empty configuration' },
        WITH_STATUS,
      ],
      run: createCopy,
    }),
    defineShellCommand({
      names: 'use',
      help: 'Switch to a copy or to the live cluster.',
      arguments: [{ ...COPY, isOptional: true, help: 'default: live (the running cluster)' }],
      options: [WITH_STATUS],
      run: (shell, { name = LIVE_CIB }) => useCibCopy(shell, name),
    }),
    defineShellCommand({ names: 'list', help: 'List the copies.', run: listCopies }),
    defineShellCommand({
      names: 'diff',
      help: 'Show how a copy differs from the live configuration.',
      arguments: [CHOSEN],
      run: (shell, { name }) => withCopy(shell, name, (path) => showDifference(shell, path)),
    }),
    defineShellCommand({
      names: 'commit',
      help: 'Apply the changes in a copy to the cluster.',
      details: 'Changes made to the cluster since the copy was created are preserved.',
      arguments: [CHOSEN],
      options: [
        {
          ...FORCE,
          help: "replace the whole configuration with the copy, discarding other users' changes",
        },
      ],
      run: (shell, { name, force }) =>
        withCopy(shell, name, (path) => commitCopy(shell, path, force)),
    }),
    defineShellCommand({
      names: 'reset',
      help: 'Reset a copy to the live configuration.',
      arguments: [CHOSEN],
      run: (shell, { name }) => withCopy(shell, name, (path) => copyCluster(shell, path, false)),
    }),
    defineShellCommand({
      names: 'import',
      help: 'Create a copy from a file.',
      arguments: [
        {
          name: 'FILE',
          kind: 'file',
          help: 'a CIB file, or the number of a stored scheduler input',
        },
        { name: 'NAME', kind: 'text', isOptional: true, help: 'default: the name of the file' },
      ],
      run: (shell, { file, name }) => importCopy(shell, file, name),
    }),
    defineShellCommand({
      names: 'delete',
      help: 'Delete a shadow CIB.',
      arguments: [COPY],
      run: (shell, { name }) => withCopy(shell, name, (path) => removeCopy(shell, path)),
    }),
  ],
};

export async function useCibCopy(shell: CrmShell, name: string): Promise<ShellExitCode> {
  if (name === LIVE_CIB) {
    chooseCibFile(shell, undefined);
    return SHELL_EXIT_OK;
  }
  return withCopy(shell, name, (path) => {
    chooseCibFile(shell, path);
    return SHELL_EXIT_OK;
  });
}

/** Calls `use` with the path of an existing copy. */
async function withCopy(
  shell: CrmShell,
  named: string | undefined,
  use: (path: string) => ShellExitCode | Promise<ShellExitCode>,
): Promise<ShellExitCode> {
  const name = named ?? (shell.cibFile && cibFileName(shell.cibFile.path));
  if (name === undefined)
    return reportShellError(shell, 'no copy is in use: specify one (see "cib list")');
  const path = cibCopyPath(shell, name);
  if (!path.ok) return reportShellError(shell, path.fault);
  if ((await cibCopyNames(shell)).includes(name)) return use(path.value);
  return reportShellError(shell, `copy ${name} does not exist; create it with "cib new ${name}"`);
}

async function createCopy(
  shell: CrmShell,
  wish: { readonly name: string; readonly force: boolean; readonly empty: boolean },
): Promise<ShellExitCode> {
  const { name, force, empty } = wish;
  const path = await freePath(shell, name, force);
  if (typeof path === 'number') return path;
  const code = await copyCluster(shell, path, empty);
  return code === SHELL_EXIT_OK ? goOnWith(shell, path) : code;
}

async function freePath(
  shell: CrmShell,
  name: string,
  isForced: boolean,
): Promise<string | ShellExitCode> {
  const path = cibCopyPath(shell, name);
  if (!path.ok) return reportShellError(shell, path.fault);
  if (isForced || !(await cibCopyNames(shell)).includes(name)) return path.value;
  return reportShellError(
    shell,
    `copy ${name} already exists; switch to it with "cib use ${name}"`,
    SHELL_EXIT_UNSAFE,
  );
}

function goOnWith(shell: CrmShell, path: string): ShellExitCode {
  chooseCibFile(shell, path);
  const name = cibFileName(path);
  printShellInfo(
    shell,
    `now using the copy ${name}; return to it with "crm -c ${name}", and apply it to the cluster with "cib commit ${name}"`,
  );
  return SHELL_EXIT_OK;
}

/** Runs `ask` against the live cluster, even if a copy is in use. */
async function onCluster<Answer>(shell: CrmShell, ask: () => Promise<Answer>): Promise<Answer> {
  const { cibFile } = shell;
  shell.cibFile = undefined;
  try {
    return await ask();
  } finally {
    shell.cibFile = cibFile;
  }
}

async function copyCluster(
  shell: CrmShell,
  path: string,
  isEmpty: boolean,
): Promise<ShellExitCode> {
  const read = await onCluster(shell, () => fetchCib(shell));
  // An empty copy can be created without a running cluster.
  if (!read.ok && !isEmpty) return reportShellDaemonFault(shell, read.fault);
  const cib = read.ok ? read.value.cib : undefined;
  return writeCopy(shell, path, isEmpty || cib === undefined ? emptyCib() : cib, cib);
}

async function writeCopy(
  shell: CrmShell,
  ...copy: Parameters<typeof writeCibCopy>
): Promise<ShellExitCode> {
  try {
    await writeCibCopy(...copy);
    expireDraftBase(shell);
    return SHELL_EXIT_OK;
  } catch (cause) {
    const what = errorMessage(cause);
    return reportShellError(shell, `cannot write the copy: ${what}`);
  }
}

async function listCopies(shell: CrmShell): Promise<ShellExitCode> {
  for (const name of await cibCopyNames(shell)) shell.io.out(`${name}\n`);
  return SHELL_EXIT_OK;
}

async function showDifference(shell: CrmShell, path: string): Promise<ShellExitCode> {
  const copy = await readCibFile(shell, path);
  if (!copy.ok) return reportShellDaemonFault(shell, copy.fault);
  const live = await onCluster(shell, () => fetchCib(shell));
  if (!live.ok) return reportShellDaemonFault(shell, live.fault);
  const cibs = [live.value.cib, copy.value] as const;
  const privateNames = await onCluster(shell, () => fetchPrivateNames(shell, cibs));
  shell.io.out(crmDifferenceText(differingCrmObjects(...cibs, privateNames)));
  return SHELL_EXIT_OK;
}

/**
 * Commits a copy the same way that `configure` commits a draft: it runs the same checks and applies the changes on top
 * of any concurrent ones.
 */
async function commitCopy(
  shell: CrmShell,
  path: string,
  isForced: boolean,
): Promise<ShellExitCode> {
  const copy = await readCibFile(shell, path);
  if (!copy.ok) return reportShellDaemonFault(shell, copy.fault);
  const origin = await readCibCopyOrigin(shell, path);
  const replaces = isForced || shell.options.isForced;
  if (!origin.ok && !replaces) {
    const name = cibFileName(path);
    return reportShellError(
      shell,
      `${name} was not created by "cib new" and would replace the whole configuration; review it with "cib diff ${name}", then run "cib commit ${name} force"`,
      SHELL_EXIT_UNSAFE,
    );
  }
  const code = await onCluster(shell, async () => {
    const live = await fetchCib(shell);
    if (!live.ok) return reportShellDaemonFault(shell, live.fault);
    const { cib, version } = live.value;
    const before = origin.ok && !replaces ? withConfigurationOf(cib, origin.value) : cib;
    const draft = {
      // If the cluster has changed since the copy was created, use an invalid base version so that the commit detects
      // the concurrent changes.
      base: sameConfiguration(before, cib) ? version : NO_CIB_VERSION,
      before,
      cib: withCurrentRecords(shell, before, withConfigurationOf(cib, copy.value)),
    };
    return commitBesideDraft(shell, draft, isForced);
  });
  return code === SHELL_EXIT_OK ? copyCluster(shell, path, false) : code;
}

function withConfigurationOf(cib: XmlElement, other: XmlElement): XmlElement {
  return changeChild(cib, 'configuration', (own) => firstChild(other, 'configuration') ?? own);
}

async function importCopy(
  shell: CrmShell,
  file: string,
  named: string | undefined,
): Promise<ShellExitCode> {
  const found = await findCibToImport(shell, file);
  if (!found.ok) return reportShellError(shell, found.fault);
  const cib = await readCibFile(shell, found.value);
  if (!cib.ok) return reportShellDaemonFault(shell, cib.fault);
  const name = named ?? cibFileName(found.value).replace(/\.(xml|bz2|gz)$/, '');
  const path = await freePath(shell, name, false);
  if (typeof path === 'number') return path;
  const code = await writeCopy(shell, path, cib.value, undefined);
  return code === SHELL_EXIT_OK ? goOnWith(shell, path) : code;
}

async function removeCopy(shell: CrmShell, path: string): Promise<ShellExitCode> {
  await deleteCibCopy(path);
  if (shell.cibFile?.path === path) chooseCibFile(shell, undefined);
  return SHELL_EXIT_OK;
}
