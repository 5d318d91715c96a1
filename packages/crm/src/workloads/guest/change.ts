/** Implements `crm vm edit` and `crm vm grow`. */
import { isDeepStrictEqual } from 'node:util';
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import { growGuestLayout, guestLayoutOf, replicatedGuestXml } from '@holdfast/guest';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { runScript, withRecipeNodes } from '../../change/nodes.ts';
import { reportDryRun, reportObstacles } from '../../change/report.ts';
import { writeDefinition } from './definition.ts';
import { formatVolumeBytes } from '../volume/text.ts';
import {
  checkChange,
  type GuestChange,
  type InstalledGuest,
  readCopies,
  readInstalledGuest,
} from './installed.ts';

type ChangeInput = {
  readonly name: string;
  readonly dryRun: boolean;
  readonly file?: string | undefined;
};

export function editGuest(shell: CrmShell, input: ChangeInput): Promise<ShellExitCode> {
  const attempt = async (guest: InstalledGuest, draft: string): Promise<ShellExitCode> => {
    const edited = await readEdited(shell, draft, input.file);
    if (!edited.ok) return reportShellError(shell, edited.fault);
    const change = await checkChange(guest, edited.value);
    if (change.ok) return install(shell, guest, change.value, input);
    const code = reportObstacles(shell, [...change.fault, 'the definition was not changed']);
    const isRepeated =
      input.file === undefined && (await shell.io.confirm?.('Edit it again?')) === true;
    return isRepeated ? attempt(guest, edited.value) : code;
  };
  return withGuest(shell, input, (guest) => attempt(guest, guest.text));
}

export function growGuest(shell: CrmShell, input: ChangeInput): Promise<ShellExitCode> {
  return withGuest(shell, input, async (guest) => {
    const { id, nodes, domain, device } = guest;
    const size = await runScript(nodes[0], 'blockdev --getsize64 "$1"', { args: [device] });
    if (!size.ok) return reportShellError(shell, `${size.fault}; start the volume of ${id} first`);
    const before = guestLayoutOf(domain);
    const layout = growGuestLayout(before, Number(size.value));
    const last = layout.disks.at(-1);
    if (last === undefined || layout.totalBytes <= before.totalBytes)
      return reportShellError(
        shell,
        `the volume of ${id} has no free space; enlarge it with crm volume grow`,
      );
    shell.io.out(`The disk ${last.target} grows to ${formatVolumeBytes(last.sizeBytes)}.\n`);
    return install(
      shell,
      guest,
      { text: replicatedGuestXml(domain, device, layout), warnings: [] },
      input,
    );
  });
}

function withGuest(
  shell: CrmShell,
  { name }: ChangeInput,
  act: (guest: InstalledGuest) => Promise<ShellExitCode>,
): Promise<ShellExitCode> {
  return withRecipeNodes(shell, async (nodes) => {
    const guest = await readInstalledGuest(shell, nodes, name);
    if (!guest.ok) return reportShellError(shell, guest.fault);
    const { copies, text, path } = guest.value;
    const source = guest.value.nodes[copies[0] === text ? 0 : 1];
    if (copies[0] !== copies[1])
      printShellWarning(
        shell,
        `${path} differs between the nodes; the copy of ${source.name} is taken as current`,
      );
    return act(guest.value);
  });
}

async function readEdited(
  { io }: CrmShell,
  draft: string,
  file: string | undefined,
): Promise<Result<string, string>> {
  if (file === undefined)
    return io.edit?.(draft, '.xml') ?? fail('no editor is available; set EDITOR, or use --file');
  try {
    return ok(await io.readFile(file));
  } catch (cause) {
    return fail(`--file ${file} cannot be read: ${errorMessage(cause)}`);
  }
}

async function install(
  shell: CrmShell,
  guest: InstalledGuest,
  { text, warnings }: GuestChange,
  { dryRun }: ChangeInput,
): Promise<ShellExitCode> {
  const { id, nodes, path, copies } = guest;
  if (copies.every((each) => each === text)) {
    shell.io.out(`The definition of ${id} is unchanged.\n`);
    return SHELL_EXIT_OK;
  }
  for (const warning of warnings) printShellWarning(shell, warning);
  if (dryRun) return reportDryRun(shell);
  const current = await readCopies(nodes, path);
  if (!current.ok) return reportShellError(shell, current.fault);
  if (!isDeepStrictEqual(current.value.copies, copies))
    return reportShellError(shell, `${path} has changed in the meantime; run the command again`);
  const saved = await writeDefinition(nodes, `${path}.previous`, guest.text);
  // The active node is last, so that an interrupted command is repeated from the same definition.
  const written = saved.ok ? await writeDefinition(nodes.toReversed(), path, text) : saved;
  if (!written.ok)
    return reportShellError(
      shell,
      `${written.fault}; the nodes may have different definitions, so run the command again`,
    );
  await callDaemonFromShell(shell, 'resource.preflight', {});
  shell.io.out(
    `The definition is installed on both nodes. The previous one is in ${path}.previous.\nIt takes effect when the cluster next starts ${id}, but not at a migration or a reboot from inside.\nTo apply it now, run crm resource restart ${id}\n`,
  );
  return SHELL_EXIT_OK;
}
