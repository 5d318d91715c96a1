/** Implements `resource move`, `ban` and `clear`, which manage the constraints that relocate a resource. */
import { epochMs, parseDuration } from '@holdfast/base';
import type { ManualMoveTarget, XmlElement } from '@holdfast/cib';
import { runningOn } from '@holdfast/crm-status';
import { changeCib, fetchCib, findCibNodeName, unknownNodeText } from '../../core/cib/change.ts';
import {
  SHELL_EXIT_OK,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
  printShellInfo,
  reportShellError,
  reportShellDaemonFault,
  type CrmShell,
} from '../../core/shell.ts';
import { confirmDraftEffects } from '../../core/draft/simulate.ts';
import { defineShellCommand, type ShellCommand } from '../../core/level.ts';
import {
  banNode,
  clearMoves,
  movableResourceId,
  preferNode,
  requireResource,
  type ShellCibEdit,
} from '../../core/cib/resource-edits.ts';
import { clearCanceledMigrations } from './canceled-migrations.ts';
import { dcWallClockMs } from '../../core/dc-time.ts';
import { acceptsMove } from './move-warnings.ts';
import { placedResourceId } from '../../core/cib/resource-names.ts';

const RESOURCE = { name: 'RESOURCE', kind: 'service' } as const;
const NODE = { name: 'NODE', kind: 'node', isOptional: true } as const;

const MOVE_WORDS = {
  arguments: [
    RESOURCE,
    { ...NODE, help: 'if omitted, the resource is moved off its current node' },
    {
      name: 'LIFETIME',
      kind: 'lifetime',
      isOptional: true,
      help: 'time after which the constraint expires, such as 10m or PT1H',
    },
  ],
  options: [
    {
      name: '--until-done',
      help: 'remove the constraint once the resource has moved or the move has failed',
    },
    { name: '--force', word: 'force', help: 'accepted for compatibility with crmsh' },
  ],
} as const;

export const RESOURCE_MOVE_COMMANDS: readonly ShellCommand[] = [
  defineShellCommand({
    names: 'move migrate',
    help: 'Move a resource and keep it there until "clear".',
    ...MOVE_WORDS,
    run: move,
  }),
  defineShellCommand({
    names: 'ban',
    help: 'Keep a resource off a node until "clear".',
    ...MOVE_WORDS,
    run: ban,
  }),
  defineShellCommand({
    names: 'clear unmove unmigrate unban',
    help: 'Remove the constraints that move and ban created.',
    arguments: [RESOURCE, { ...NODE, help: 'remove only the constraints for this node' }],
    run: clear,
  }),
];

type MoveInput = {
  readonly resource: string;
  readonly node: string | undefined;
  readonly lifetime: string | undefined;
  readonly untilDone: boolean;
};

type MoveRequest = Omit<ManualMoveTarget, 'node'> & {
  readonly id: string;
  readonly node: string | undefined;
};

async function readMoveRequest(
  shell: CrmShell,
  input: MoveInput,
): Promise<MoveRequest | ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { cib } = read.value;
  const id = placedResourceId(cib, input.resource);
  const resource = requireResource(cib, id);
  if (!resource.ok) return reportShellError(shell, resource.fault, 105);
  // A node name can look like a duration.
  const isNode =
    input.node === undefined && findCibNodeName(cib, input.lifetime ?? '') !== undefined;
  const typed = isNode ? input.lifetime : input.node;
  const node = typed === undefined ? undefined : findCibNodeName(cib, typed);
  if (typed !== undefined && node === undefined)
    return reportShellError(shell, unknownNodeText(cib, typed), 105);
  const until = isNode ? undefined : await endOfLifetime(shell, input.lifetime);
  if (until !== undefined && input.untilDone) return refuseBothEnds(shell, input.lifetime);
  const manual = {
    by: shell.options.user,
    at: epochMs(shell.io.now()),
    isUntilDone: input.untilDone,
  };
  return { id: movableResourceId(cib, id), node, until, manual };
}

async function endOfLifetime(
  shell: CrmShell,
  lifetime: string | undefined,
): Promise<string | undefined> {
  const length = parseDuration(lifetime ?? '');
  if (!length.ok) return undefined;
  return new Date((await dcWallClockMs(shell)) + length.value)
    .toISOString()
    .replace(/\.\d+Z$/, 'Z');
}

function refuseBothEnds(shell: CrmShell, lifetime = ''): ShellExitCode {
  const text = `--until-done and the lifetime ${lifetime} are mutually exclusive; omit one of them`;
  return reportShellError(shell, text, SHELL_EXIT_USAGE);
}

/** Moves a resource to a node or, if none is given, off its current node. */
async function move(shell: CrmShell, input: MoveInput): Promise<ShellExitCode> {
  const request = await readMoveRequest(shell, input);
  if (typeof request === 'number') return request;
  const { id } = request;
  const node = request.node ?? (await onlyStandbyOf(shell, id));
  if (node === undefined) return leaveCurrent(shell, request);
  const code = await changeCib(
    shell,
    (cib) => preferNode(cib, id, { ...request, node }),
    (_, draft) => acceptsMove(shell, draft, id),
  );
  if (code !== SHELL_EXIT_OK) return code;
  printShellInfo(shell, `Move constraint created for ${id} to ${node}`);
  printHowItEnds(shell, request);
  return clearCanceledMigrations(shell, { resource: id });
}

/** A promoted instance is moved to its standby, because a ban would also stop the copy that it leaves behind. */
async function onlyStandbyOf(shell: CrmShell, id: string): Promise<string | undefined> {
  const read = await fetchCib(shell);
  const places = read.ok ? runningOn(read.value.cib, id, shell.io.now()) : [];
  const standbys = places.filter(({ role }) => role !== 'Promoted');
  return places.length === 2 && standbys.length === 1 ? standbys[0]?.node : undefined;
}

async function ban(shell: CrmShell, input: MoveInput): Promise<ShellExitCode> {
  const request = await readMoveRequest(shell, input);
  if (typeof request === 'number') return request;
  return request.node === undefined
    ? leaveCurrent(shell, request)
    : banFrom(shell, request, request.node);
}

async function leaveCurrent(shell: CrmShell, request: MoveRequest): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const places = runningOn(read.value.cib, request.id, shell.io.now());
  const [only] = places;
  if (only === undefined || places.length > 1) {
    return reportShellError(
      shell,
      `${request.id} is ${places.length === 0 ? 'not running' : 'running on several nodes'}; specify the node`,
    );
  }
  return banFrom(shell, request, only.node);
}

async function banFrom(
  shell: CrmShell,
  request: MoveRequest,
  node: string,
): Promise<ShellExitCode> {
  const { id } = request;
  const code = await changeCib(
    shell,
    (cib) => banNode(cib, id, { ...request, node }),
    (_, draft) => acceptsMove(shell, draft, id),
  );
  if (code !== SHELL_EXIT_OK) return code;
  printShellInfo(shell, `Ban constraint created for ${id} on ${node}`);
  printHowItEnds(shell, request);
  return clearCanceledMigrations(shell, { resource: id });
}

function printHowItEnds(shell: CrmShell, { id, until, manual }: MoveRequest): void {
  const clear = `\`crm resource clear ${id}\``;
  if (manual.isUntilDone)
    printShellInfo(
      shell,
      `The cluster will remove this constraint once ${id} has moved and no longer needs the constraint to stay on its new node, or if the move fails`,
    );
  else if (until === undefined) printShellInfo(shell, `Use ${clear} to remove this constraint`);
  else
    printShellInfo(shell, `This constraint expires at ${until}; use ${clear} to remove it earlier`);
}

async function clear(
  shell: CrmShell,
  { resource: id, node }: { readonly resource: string; readonly node: string | undefined },
): Promise<ShellExitCode> {
  const found = { isThere: false };
  const clearAll = (cib: XmlElement): ShellCibEdit => {
    const named = node === undefined ? undefined : (findCibNodeName(cib, node) ?? node);
    const next = clearMoves(cib, movableResourceId(cib, placedResourceId(cib, id)), named);
    found.isThere = next.ok && next.value !== cib;
    return next;
  };
  const code = await changeCib(shell, clearAll, confirmDraftEffects);
  if (code !== SHELL_EXIT_OK) return code;
  const where = node === undefined ? '' : ` for ${node}`;
  const text = found.isThere
    ? `Removed migration constraints for ${id}`
    : `${id} has no move or ban constraints${where}`;
  printShellInfo(shell, text);
  return SHELL_EXIT_OK;
}
