/** Implements `corosync link`, which shows and changes the nodes' links in corosync.conf. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  addConfLink,
  CONF_LINK_OPTIONS,
  type ConfLinkOption,
  parseCorosyncConf,
  removeConfLink,
  updateConfLink,
} from '@holdfast/corosync-conf';
import {
  SHELL_EXIT_OK,
  type ShellExitCode,
  askConfirmation,
  reportShellError,
  type CrmShell,
  SHELL_EXIT_UNSAFE,
  SHELL_EXIT_USAGE,
} from '../../core/shell.ts';
import {
  type ShellConfText,
  SHELL_EXIT_NO_INPUT,
  corosyncConfShowCommand,
  corosyncConfWriteCommand,
} from '../../host/corosync-file.ts';

export const COROSYNC_LINK_USAGE =
  'link [show] | link add NODE=ADDRESS… [options OPTION=VALUE…] | link update N [NODE=ADDRESS…] [options OPTION=VALUE…] | link remove N';

export async function editCorosyncLinks(
  shell: CrmShell,
  words: readonly string[],
): Promise<ShellExitCode> {
  const [verb = 'show', ...rest] = words;
  const read = await corosyncConfShowCommand(shell);
  if (!read.ok) return reportShellError(shell, read.fault, SHELL_EXIT_NO_INPUT);
  switch (verb) {
    case 'show':
      return show(shell, read.value);
    case 'add':
      return add(shell, read.value, rest);
    case 'update':
      return update(shell, read.value, rest);
    case 'remove':
      return remove(shell, read.value, rest);
    default:
      return reportShellError(shell, `usage: ${COROSYNC_LINK_USAGE}`, SHELL_EXIT_USAGE);
  }
}

function show(shell: CrmShell, { path, text }: ShellConfText): ShellExitCode {
  const parsed = parseCorosyncConf(text, path);
  if (!parsed.ok)
    return reportShellError(shell, `cannot parse ${path}; run crm corosync verify for details`);
  const { nodes, totem } = parsed.value;
  for (const each of totem.links) {
    shell.io.out(
      `Link ${each.link}: UDP port ${each.port}, priority ${each.priority}, ping every ${each.pingIntervalMs} ms, down after ${each.pingTimeoutMs} ms\n`,
    );
    for (const { name, addresses } of nodes) {
      shell.io.out(`  ${name}: ${addresses[each.link] ?? 'no address'}\n`);
    }
  }
  if (totem.links.length > 1) shell.io.out(`link_mode: ${totem.linkMode}\n`);
  return SHELL_EXIT_OK;
}

async function add(
  shell: CrmShell,
  file: ShellConfText,
  words: readonly string[],
): Promise<ShellExitCode> {
  const given = readWords(words);
  if (!given.ok) return reportShellError(shell, given.fault, SHELL_EXIT_USAGE);
  const { addresses, options } = given.value;
  const added = addConfLink(file.text, addresses, options);
  return added.ok
    ? corosyncConfWriteCommand(shell, file, added.value.text)
    : reportShellError(shell, added.fault);
}

async function update(
  shell: CrmShell,
  file: ShellConfText,
  [number = '', ...words]: readonly string[],
): Promise<ShellExitCode> {
  const which = readNumber(number);
  const given = readWords(words);
  if (which === undefined || !given.ok || words.length === 0) {
    return reportShellError(
      shell,
      given.ok ? `usage: ${COROSYNC_LINK_USAGE}` : given.fault,
      SHELL_EXIT_USAGE,
    );
  }
  const { addresses, options } = given.value;
  const updated = updateConfLink(file.text, which, addresses, options);
  return updated.ok
    ? corosyncConfWriteCommand(shell, file, updated.value)
    : reportShellError(shell, updated.fault);
}

/** Removes a link. Asks for confirmation first, because removing a link reduces redundancy. */
async function remove(
  shell: CrmShell,
  file: ShellConfText,
  [number = '', ...more]: readonly string[],
): Promise<ShellExitCode> {
  const which = readNumber(number);
  if (which === undefined || more.length > 0)
    return reportShellError(shell, `usage: ${COROSYNC_LINK_USAGE}`, SHELL_EXIT_USAGE);
  const removed = removeConfLink(file.text, which);
  if (!removed.ok) return reportShellError(shell, removed.fault);
  if (!(await askConfirmation(shell, `Remove link ${which} from every node?`))) {
    return reportShellError(
      shell,
      'nothing was removed; use --force to remove the link without confirmation',
      SHELL_EXIT_UNSAFE,
    );
  }
  return corosyncConfWriteCommand(shell, file, removed.value);
}

function readNumber(word: string): number | undefined {
  return /^[0-7]$/.test(word) ? Number(word) : undefined;
}

type LinkWords = {
  readonly addresses: ReadonlyMap<string, string>;
  readonly options: ReadonlyMap<ConfLinkOption, string>;
};

/** Parses `NODE=ADDRESS …`, followed by `options OPTION=VALUE …`. */
function readWords(words: readonly string[]): Result<LinkWords, string> {
  const at = words.indexOf('options');
  const addresses = pairs(at < 0 ? words : words.slice(0, at));
  const given = pairs(at < 0 ? [] : words.slice(at + 1));
  if (addresses === undefined || given === undefined) return fail(`usage: ${COROSYNC_LINK_USAGE}`);
  const options = new Map<ConfLinkOption, string>();
  for (const [name, value] of given) {
    const known = CONF_LINK_OPTIONS.find((each) => each === name);
    if (known === undefined) {
      return fail(`unknown link option ${name}; valid options: ${CONF_LINK_OPTIONS.join(', ')}`);
    }
    options.set(known, value);
  }
  return ok({ addresses, options });
}

function pairs(words: readonly string[]): ReadonlyMap<string, string> | undefined {
  const read = new Map<string, string>();
  for (const word of words) {
    const sign = word.indexOf('=');
    if (sign < 1 || sign === word.length - 1) return undefined;
    read.set(word.slice(0, sign), word.slice(sign + 1));
  }
  return read;
}
