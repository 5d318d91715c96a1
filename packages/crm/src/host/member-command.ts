/** Runs one of the unattended `crm` commands on another node, through the daemons or else over SSH. */
import { randomUUID } from 'node:crypto';
import { fail, monotonicNow, ok, type Result } from '@holdfast/base';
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
  /** Set if the command can answer further requests. `lengthOf` reads the length of a response from its beginning. */
  readonly conversation?:
    | { readonly open: Conversations; readonly lengthOf: (head: Buffer) => number | undefined }
    | undefined;
};

type Target = { readonly node: string; readonly id: string };

/** A command that has been started. `bytes` is the size of its input so far. */
type Started = { readonly target: Target; readonly at: number; bytes: number };

/** The commands that wait for another request, by node. */
export type Conversations = Map<string, Started>;

/** A command is replaced before the daemon would take it for abandoned, and before its memory grows large. */
const REUSE_MAX = { ms: 20_000, bytes: 16 * 2 ** 20 };

/** Saves the start of a process for each request that `act` makes. */
export async function withConversations<Value>(
  shell: CrmShell,
  act: (open: Conversations) => Promise<Value>,
): Promise<Value> {
  const open: Conversations = new Map();
  try {
    return await act(open);
  } finally {
    for (const started of open.values()) await end(shell, started);
  }
}

/** An empty line ends a conversation. */
function end(shell: CrmShell, started: Started): Promise<unknown> {
  return exchange(shell, started, { input: Buffer.from('\n') });
}

export async function runOnMember(
  shell: CrmShell,
  host: ClusterHost,
  command: MemberCommand,
): Promise<CommandResult> {
  const { words, timeoutMs, overSsh, isChange = false } = command;
  const { relayed, wasStarted } = await relay(shell, host, command);
  if (relayed.ok || overSsh === null || (wasStarted && isChange)) return relayed;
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

async function relay(
  shell: CrmShell,
  { name: node }: ClusterHost,
  command: MemberCommand,
): Promise<{ readonly relayed: CommandResult; readonly wasStarted: boolean }> {
  const kept = await takeWaiting(shell, node, command.conversation?.open);
  const resumed = kept && (await exchange(shell, kept, command));
  // A daemon that has not been restarted since the upgrade from 0.6.0 ends the input after the first request.
  const hadEnded = resumed?.ok && resumed.value.code === 0 && resumed.value.stdout.length === 0;
  if (resumed !== undefined && hadEnded !== true) return { relayed: resumed, wasStarted: true };
  const target = { node, id: randomUUID() };
  const started = await start(shell, target, command);
  if (!started.ok) return { relayed: started, wasStarted: false };
  const relayed = await exchange(shell, { target, at: monotonicNow(), bytes: 0 }, command);
  return { relayed, wasStarted: true };
}

async function takeWaiting(
  shell: CrmShell,
  node: string,
  open: Conversations | undefined,
): Promise<Started | undefined> {
  const kept = open?.get(node);
  if (kept === undefined) return undefined;
  open?.delete(node);
  if (monotonicNow() - kept.at < REUSE_MAX.ms && kept.bytes < REUSE_MAX.bytes) return kept;
  await end(shell, kept);
  return undefined;
}

/** Runs any program on a member as root. The daemons do this only if the cluster's traffic is encrypted. */
export async function runProgramOnMember(
  shell: CrmShell,
  node: string,
  program: readonly string[],
  input: Buffer,
): Promise<CommandResult> {
  const target = { node, id: randomUUID() };
  const started = await callDaemonFromShell(shell, 'node.command', { ...target, program });
  return started.ok
    ? exchange(shell, { target, at: monotonicNow(), bytes: 0 }, { input })
    : fail(started.fault.message);
}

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
  started: Started,
  { input = Buffer.alloc(0), conversation }: Pick<MemberCommand, 'input' | 'conversation'>,
): Promise<CommandResult> {
  const { target } = started;
  started.bytes += input.length;
  for (let at = 0; at < input.length; at += NODE_COMMAND_BYTES_MAX.call) {
    const piece = input.toString('base64', at, at + NODE_COMMAND_BYTES_MAX.call);
    const sent = await callDaemonFromShell(shell, 'node.command', { ...target, input: piece });
    if (!sent.ok) return fail(sent.fault.message);
  }
  const pieces: Buffer[] = [];
  let [received, expected]: [number, number?] = [0];
  while (received !== expected) {
    const read = await callDaemonFromShell(shell, 'node.command', target);
    if (!read.ok) return fail(read.fault.message);
    const { output, errors, code } = read.value;
    const piece = Buffer.from(output, 'base64');
    if (received === 0) expected = conversation?.lengthOf(piece);
    pieces.push(piece);
    received += piece.length;
    if (code !== null) return ok({ code, stdout: Buffer.concat(pieces), stderr: errors });
  }
  conversation?.open.set(target.node, started);
  return ok({ code: 0, stdout: Buffer.concat(pieces), stderr: '' });
}

/** Returns the output of a command that has succeeded. */
export function outputOfCommand(result: CommandResult): Result<Buffer, string> {
  if (!result.ok) return result;
  const { code, stdout, stderr } = result.value;
  const [message = ''] = stderr.trim().split('\n');
  return code === 0 ? ok(stdout) : fail(message.replace(/^ERROR: /, '') || `exit code ${code}`);
}
