/** Plans `crm vm edit` and `crm vm grow`. */
import { isDeepStrictEqual } from 'node:util';
import { errorMessage, fail, ok, type Result, shellLine } from '@holdfast/base';
import { growGuestLayout, guestLayoutOf, replicatedGuestXml } from '@holdfast/guest';
import type { ChangeIdentity } from '@holdfast/crm-status';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellWarning,
  reportShellError,
} from '../../core/shell.ts';
import { runScript, onBothNodes } from '../../change/nodes.ts';
import { writeDefinition } from './definition.ts';
import { formatVolumeBytes } from '../volume/text.ts';
import {
  checkChange,
  type GuestChange,
  type InstalledGuest,
  readCopies,
  readInstalledGuest,
} from './installed.ts';
import {
  type ChangeContext,
  type PlanOutcome,
  type ChangePlan,
  unfinishedRecord,
} from '../../change/plan.ts';

type EditInput = { readonly name: string; readonly file?: string | undefined };

export async function planGuestEdit(
  context: ChangeContext,
  { name, file }: EditInput,
): Promise<PlanOutcome> {
  const { shell } = context;
  const read = await readGuest(context, name);
  if (!read.ok) return read;
  const guest = read.value;
  // A definition may contain passwords, so the record names a file instead.
  const staged = `${guest.path}.next`;
  const change = {
    kind: 'vm edit',
    subject: name,
    command: shellLine('crm', 'vm', 'edit', name, '--file', staged),
  };
  const attempt = async (edited: Result<string, string>): Promise<PlanOutcome> => {
    if (!edited.ok) return edited;
    const checked = await checkChange(guest, edited.value);
    if (checked.ok)
      return ok(
        withStaging(installation(shell, guest, change, checked.value), guest, checked.value),
      );
    const errors = [...checked.fault, 'the definition was not changed'];
    if (file !== undefined || shell.io.confirm === undefined) return fail(errors);
    for (const error of errors) reportShellError(shell, error);
    return (await shell.io.confirm('Edit it again?'))
      ? attempt(await readEdited(shell, edited.value, file))
      : fail([]);
  };
  const isResumed = file === staged && unfinishedRecord(context, change) !== undefined;
  return attempt(await (isResumed ? readStaged(guest) : readEdited(shell, guest.text, file)));
}

/** The file is missing before the first step and after the last. In both cases, the installed definition counts. */
async function readStaged({ nodes, path, text }: InstalledGuest): Promise<Result<string, string>> {
  const copies = await onBothNodes(nodes, (node) =>
    runScript(node, '[ ! -e "$1" ] || cat -- "$1"', { args: [`${path}.next`] }),
  );
  return copies.ok ? ok(copies.value.find((each) => each !== '') ?? text) : copies;
}

/** Keeps the new definition on both nodes while it is installed, so that either node can finish the change. */
function withStaging(
  plan: ChangePlan,
  { nodes, path }: InstalledGuest,
  { text }: GuestChange,
): ChangePlan {
  const staged = `${path}.next`;
  const stage = {
    title: `store the new definition in ${staged} on both nodes`,
    details: [],
    run: () => writeDefinition(nodes, staged, text),
  };
  return {
    ...plan,
    steps: plan.steps.length === 0 ? [] : [stage, ...plan.steps],
    finish: async () => {
      const removed = await onBothNodes(nodes, (node) =>
        runScript(node, 'rm -f -- "$1"', { args: [staged] }),
      );
      return removed.ok ? ((await plan.finish?.()) ?? ok('')) : removed;
    },
  };
}

export async function planGuestGrowth(context: ChangeContext, name: string): Promise<PlanOutcome> {
  const { shell } = context;
  const read = await readGuest(context, name);
  if (!read.ok) return read;
  const { id, nodes, domain, device, text } = read.value;
  const change = { kind: 'vm grow', subject: name, command: shellLine('crm', 'vm', 'grow', name) };
  const install = (definition: string): PlanOutcome =>
    ok(installation(shell, read.value, change, { text: definition, warnings: [] }));
  const size = await runScript(nodes[0], 'blockdev --getsize64 "$1"', { args: [device] });
  if (!size.ok) return fail(`${size.fault}; start the volume of ${id} first`);
  const before = guestLayoutOf(domain);
  const layout = growGuestLayout(before, Number(size.value));
  const last = layout.disks.at(-1);
  if (last === undefined || layout.totalBytes <= before.totalBytes)
    return unfinishedRecord(context, change) === undefined
      ? fail(`the volume of ${id} has no free space; enlarge it with crm volume grow`)
      : install(text);
  shell.io.out(`The disk ${last.target} grows to ${formatVolumeBytes(last.sizeBytes)}.\n`);
  return install(replicatedGuestXml(domain, device, layout));
}

async function readGuest(
  { shell, nodes }: ChangeContext,
  name: string,
): Promise<Result<InstalledGuest, string>> {
  const guest = await readInstalledGuest(shell, nodes, name);
  if (!guest.ok) return guest;
  const { copies, text, path } = guest.value;
  const source = guest.value.nodes[copies[0] === text ? 0 : 1];
  if (copies[0] !== copies[1])
    printShellWarning(
      shell,
      `${path} differs between the nodes; the copy of ${source.name} is taken as current`,
    );
  return guest;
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

function installation(
  shell: CrmShell,
  guest: InstalledGuest,
  change: ChangeIdentity,
  { text, warnings }: GuestChange,
): ChangePlan {
  const { id, nodes, path, copies } = guest;
  if (copies.every((each) => each === text))
    return { change, steps: [], text: `The definition of ${id} is unchanged.\n` };
  const save = {
    title: `save the current definition in ${path}.previous on both nodes`,
    details: [],
    run: () => writeDefinition(nodes, `${path}.previous`, guest.text),
  };
  // The active node is last, so that an interrupted command is repeated from the same definition.
  const installs = nodes.toReversed().map((node) => ({
    title: `${node.name}: install the new definition in ${path}`,
    details: [],
    run: () => writeDefinition([node], path, text),
  }));
  return {
    change: { ...change, consequence: `the nodes may have different definitions of ${id}` },
    steps: [save, ...installs],
    warnings,
    question: null,
    recheck: async () => {
      const current = await readCopies(nodes, path);
      if (!current.ok) return current.fault;
      return isDeepStrictEqual(current.value.copies, copies)
        ? undefined
        : `${path} has changed in the meantime; run the command again`;
    },
    finish: async () => {
      await callDaemonFromShell(shell, 'resource.preflight', {});
      return ok(
        `The definition is installed on both nodes. The previous one is in ${path}.previous.\nIt takes effect when the cluster next starts ${id}, but not at a migration or a reboot from inside.\nTo apply it now, run crm resource restart ${id}`,
      );
    },
  };
}
