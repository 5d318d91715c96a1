/** Runs one of the unattended `crm` commands on another node, through the daemons or else over SSH. */
import { randomUUID } from 'node:crypto';
import { fail, ok, type Result } from '@holdfast/base';
import { NODE_COMMAND_BYTES_MAX } from '@holdfast/ipc';
import { callDaemonFromShell, type CrmShell } from '../core/shell.ts';
import {
  type ClusterHost,
  type ClusterHostAccess,
  crmOnHost,
  onClusterHosts,
} from './cluster-hosts.ts';

export type CommandResult = Awaited<ReturnType<ClusterHostAccess['run']>>;

export type MemberCommand = {
  readonly words: readonly string[];
  readonly input?: Buffer;
  /** The limit over SSH. */
  readonly timeoutMs?: number;
  /** Does the same over SSH. By default, `crm` runs there. Null forbids SSH. */
  readonly overSsh?: ((access: ClusterHostAccess) => Promise<CommandResult>) | null;
  /** Set if the command changes the node, so that it must not be repeated once it may have its input. */
  readonly isChange?: boolean;
};

export async function runOnMember(
  shell: CrmShell,
  host: ClusterHost,
  command: MemberCommand,
): Promise<CommandResult> {
  const { words, timeoutMs, overSsh, isChange = false } = command;
  const target = { node: host.name, id: randomUUID() };
  const started = await start(shell, target, command);
  const relayed = started.ok ? await exchange(shell, target, command) : started;
  if (relayed.ok || overSsh === null || (started.ok && isChange)) return relayed;
  const crm = crmOnHost(['--root', shell.options.root, ...words]);
  const [{ answer } = { answer: relayed }] = await onClusterHosts(
    shell,
    [host],
    overSsh ?? ((access) => access.run(crm, timeoutMs === undefined ? {} : { timeoutMs })),
  );
  return answer.ok || relayed.fault === ''
    ? answer
    : fail(`${answer.fault} (SSH was used because ${relayed.fault})`);
}

type Target = { readonly node: string; readonly id: string };

/** The error is empty if this user or the local daemon can never use the daemons' connection. */
async function start(
  shell: CrmShell,
  target: Target,
  { words, input }: MemberCommand,
): Promise<Result<unknown, string>> {
  const { total } = NODE_COMMAND_BYTES_MAX;
  if ((input?.length ?? 0) > total) return fail(`the files exceed ${total / 2 ** 20} MiB`);
  const started = await callDaemonFromShell(shell, 'node.command', { ...target, words });
  if (started.ok) return started;
  const { code, message } = started.fault;
  return fail(['forbidden', 'unreachable'].includes(code) ? '' : message);
}

/** Only one piece is on the ring at a time, so a transfer cannot hold up the cluster's own messages. */
async function exchange(
  shell: CrmShell,
  target: Target,
  { input = Buffer.alloc(0) }: MemberCommand,
): Promise<CommandResult> {
  for (let at = 0; at < input.length; at += NODE_COMMAND_BYTES_MAX.call) {
    const piece = input.toString('base64', at, at + NODE_COMMAND_BYTES_MAX.call);
    const sent = await callDaemonFromShell(shell, 'node.command', { ...target, input: piece });
    if (!sent.ok) return fail(sent.fault.message);
  }
  const pieces: Buffer[] = [];
  for (;;) {
    const read = await callDaemonFromShell(shell, 'node.command', target);
    if (!read.ok) return fail(read.fault.message);
    const { output, errors, code } = read.value;
    pieces.push(Buffer.from(output, 'base64'));
    if (code !== null) return ok({ code, stdout: Buffer.concat(pieces), stderr: errors });
  }
}

/** Returns the output of a command that has succeeded. */
export function outputOfCommand(result: CommandResult): Result<Buffer, string> {
  if (!result.ok) return result;
  const { code, stdout, stderr } = result.value;
  const [message = ''] = stderr.trim().split('\n');
  return code === 0 ? ok(stdout) : fail(message.replace(/^ERROR: /, '') || `exit code ${code}`);
}
