/**
 * The lock that lets one change run at a time. A file on each node names its owner, and is replaced under `flock` only
 * if it is unchanged. An owner whose process has ended holds nothing, so the lock never has to be broken.
 */
import { hostname } from 'node:os';
import { fail, ok, parseJsonText, type Result } from '@holdfast/base';
import {
  type ChangeIdentity,
  type ChangeOwner,
  type ChangeRecord,
  runningChangeText,
} from '@holdfast/crm-status';
import type { CrmShell } from '../core/shell.ts';
import { type NodePair, type RecipeNode, runScript } from './nodes.ts';
import type { RunningChange } from './plan.ts';

export type LockHolder = Pick<ChangeRecord, 'kind' | 'subject' | 'owner' | 'isDelegated'>;

export const CHANGE_LOCK_PATH = '/run/holdfast-change.lock';

/** Replaces the content `$2` of the file `$1` with `$3`. */
const SWAP = `umask 077; exec 9>>"$1" && flock 9 || exit
if [ "$(cat "$1")" = "$2" ]; then printf %s "$3" >"$1"; else echo taken; fi`;

const STEP_PATH = '/run/holdfast-change.step';

/** Returns the command that prints the start time of a process, unless it has ended. */
function startTicksCommand(pid: string): string {
  return `sed 's/.*) //' "/proc/${pid}/stat" 2>/dev/null | grep -v '^Z' | cut -d ' ' -f 20`;
}

const IDENTIFY = `cat /proc/sys/kernel/random/boot_id\n${startTicksCommand('$1')}`;

/** Begins a script that outlives an interrupted `crm`. The lock cannot be taken until that script has ended. */
export const HOLD_LOCK = `{ echo "$$ $(${startTicksCommand('$$')})" >${STEP_PATH}; } 2>/dev/null || true`;

const FIND_STEP = `if [ -s ${STEP_PATH} ] && read -r pid ticks <${STEP_PATH} && [ "$(${startTicksCommand('$pid')})" = "\${ticks:-none}" ]; then
  echo "step $pid"; exit
fi`;

export async function currentOwner(
  shell: CrmShell,
  nodes: NodePair,
): Promise<Result<ChangeOwner, string>> {
  const local = nodes.find(({ isLocal }) => isLocal);
  const { pid } = process;
  const found =
    local === undefined ? ok({ bootId: '', startTicks: '' }) : await identifyProcess(local, pid);
  return found.ok
    ? ok({ node: local?.name ?? hostname(), pid, ...found.value, user: shell.options.user })
    : found;
}

async function identifyProcess(
  node: RecipeNode,
  pid: number,
): Promise<Result<{ bootId: string; startTicks: string }, string>> {
  const output = await runScript(node, IDENTIFY, { args: [String(pid)] });
  if (!output.ok) return output;
  const [bootId = '', startTicks = ''] = output.value.split('\n');
  return ok({ bootId, startTicks });
}

/** Returns true if the owner is another process that may still be running. */
export async function isOwnerRunning(nodes: NodePair, owner: ChangeOwner | null): Promise<boolean> {
  const node = nodes.find(({ name }) => name === owner?.node);
  if (owner === null || node === undefined || owner.startTicks === '') return false;
  if (node.isLocal && owner.pid === process.pid) return false;
  const found = await identifyProcess(node, owner.pid);
  if (!found.ok) return true;
  const { bootId, startTicks } = found.value;
  return startTicks === owner.startTicks && bootId === owner.bootId;
}

/** Returns the reason why no other change may begin, if one of the holders is running. */
export async function findRunningChange(
  nodes: NodePair,
  holders: readonly LockHolder[],
): Promise<RunningChange | undefined> {
  const delegated = holders.find(({ isDelegated }) => isDelegated === true);
  if (delegated !== undefined)
    return {
      subject: delegated.subject,
      error: `crm ${delegated.kind} is already running; to wait until it has finished, run crm ${delegated.kind} --status`,
    };
  for (const { kind, subject, owner } of holders)
    if (owner !== null && (await isOwnerRunning(nodes, owner)))
      return {
        subject,
        error: `${runningChangeText({ kind, subject }, owner, 'is already running')}; wait until it has finished`,
      };
  return undefined;
}

/** Runs `act` with the lock of both nodes. They are taken in the order of their names, so one of two commands wins. */
export async function withChangeLock<Value>(
  { shell, nodes }: { readonly shell: CrmShell; readonly nodes: NodePair },
  { kind, subject }: Pick<ChangeIdentity, 'kind' | 'subject'>,
  act: (owner: ChangeOwner) => Promise<Value>,
): Promise<Result<Value, string>> {
  const owner = await currentOwner(shell, nodes);
  if (!owner.ok) return owner;
  const text = JSON.stringify({ kind, subject, owner: owner.value });
  const held: RecipeNode[] = [];
  try {
    for (const node of nodes.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
      const taken = await takeLock(nodes, node, text);
      if (!taken.ok) return taken;
      held.push(node);
    }
    return ok(await act(owner.value));
  } finally {
    await Promise.all(
      held.map((node) => runScript(node, SWAP, { args: [CHANGE_LOCK_PATH, text, ''] })),
    );
  }
}

async function takeLock(
  nodes: NodePair,
  node: RecipeNode,
  text: string,
): Promise<Result<unknown, string>> {
  const file = await node.access.readFile(CHANGE_LOCK_PATH);
  if (!file.ok) return fail(`${node.name}: ${file.fault}`);
  const before = file.value?.toString('utf8') ?? '';
  const running = await findRunningChange(nodes, await holdersIn(nodes, before));
  if (running !== undefined) return fail(running.error);
  const script = `${FIND_STEP}\n${SWAP}`;
  const swapped = await runScript(node, script, { args: [CHANGE_LOCK_PATH, before, text] });
  const [word, pid = ''] = swapped.ok ? swapped.value.trim().split(' ') : [];
  if (word === 'step')
    return fail(
      `${node.name}: a step of an interrupted change is still running (PID ${pid}); wait until it has ended`,
    );
  return word === 'taken'
    ? fail('another change has just started; wait until it has finished')
    : swapped;
}

/** An interactive shell outlives its command. It has released at least its own node, even if it has lost the other. */
async function holdersIn(nodes: NodePair, text: string): Promise<readonly LockHolder[]> {
  const parsed = parseJsonText(text);
  const holder = parsed.ok ? (parsed.value as LockHolder | null) : null;
  const home = nodes.find(({ name }) => name === holder?.owner?.node);
  const file = await home?.access.readFile(CHANGE_LOCK_PATH);
  return holder === null || (file?.ok === true && file.value?.toString('utf8') !== text)
    ? []
    : [holder];
}
