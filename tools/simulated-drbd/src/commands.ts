/** Runs administrative commands. Queries are answered at once, and all other commands run one at a time. */
import { attach, detach } from './attachment.ts';
import { isDiskBlocking, submitToDisk } from './backing.ts';
import type { Command } from './command.ts';
import { resumeIo } from './fencing.ts';
import { parseCommand } from './parse-command.ts';
import {
  adjust,
  connect,
  createMetadata,
  disconnect,
  down,
  outdate,
  setTwoPrimaries,
  up,
} from './resource.ts';
import {
  failure,
  noMetadata,
  notSimulated,
  notUp,
  refusal,
  success,
  unreadableDisk,
} from './results.ts';
import { demote, promote } from './role.ts';
import type { DrbdState, PendingCommand, Step } from './state.ts';
import { formatDump, formatGenerations, formatJsonStatus, formatShow } from './status.ts';
import type { CommandResult } from './types.ts';

const PENDING_COMMANDS_MAX = 64;
const QUERIES: ReadonlySet<Command['kind']> = new Set([
  'dump',
  'get-gi',
  'role',
  'cstate',
  'dstate',
  'status',
  'show',
]);
const WORKS_WHILE_DOWN: ReadonlySet<Command['kind']> = new Set([
  'dump',
  'get-gi',
  'status',
  'show',
  'create-md',
  'up',
  'adjust',
  'down',
  'outdate',
]);
/** If the disk is not attached, these commands read its metadata with `drbdmeta`. */
const READS_METADATA: ReadonlySet<Command['kind']> = new Set([
  'get-gi',
  'create-md',
  'up',
  'adjust',
  'attach',
  'outdate',
]);

export function onCommand(step: Step, id: number, args: readonly string[]): void {
  const { state, effects } = step;
  const parsed = parseCommand(args, state.config);
  if (!parsed.ok) {
    effects.push({ kind: 'command-result', id, result: parsed.fault });
    return;
  }
  const command = parsed.value;
  const pending: PendingCommand = { id, command, request: 'none', hasCalledHandler: false };
  const { condition, blockedCommands } = state.backing;
  const hangs =
    condition === 'hanging' && state.disk === 'Diskless' && READS_METADATA.has(command.kind);
  if (hangs && blockedCommands.length < PENDING_COMMANDS_MAX) blockedCommands.push(id);
  else if (QUERIES.has(command.kind)) tryCommand(step, pending);
  else if (state.commands.length < PENDING_COMMANDS_MAX) state.commands.push(pending);
  else {
    const message = `${PENDING_COMMANDS_MAX} commands are already waiting; try again later`;
    effects.push({ kind: 'command-result', id, result: failure(20, message) });
  }
}

/** Runs the queued commands until one of them has to wait. */
export function runCommands(step: Step): void {
  const { state } = step;
  for (const pending of [...state.commands]) {
    if (
      state.connection === 'WFReportParams' ||
      waitsForDisk(step, pending.command) ||
      !tryCommand(step, pending)
    )
      return;
    state.commands.shift();
  }
}

/** A change of state writes the metadata, and `down` also waits for the requests of a detached disk. */
function waitsForDisk(step: Step, { kind, hasOption }: Command): boolean {
  const { state } = step;
  const isInMemory = kind === 'resume-io' || kind === 'net-options';
  if (!isDiskBlocking(state) || isInMemory || (kind === 'detach' && hasOption)) return false;
  if (state.backing.requests.length === 0) submitToDisk(step, { bytes: 0 });
  return state.disk !== 'Diskless' || kind === 'down';
}

/** Returns true if the command has finished. */
function tryCommand(step: Step, pending: PendingCommand): boolean {
  const { id, command } = pending;
  const canRun = step.state.isUp || WORKS_WHILE_DOWN.has(command.kind);
  const result = canRun ? execute(step, pending) : notUp(step.state.config, command);
  if (result !== undefined) step.effects.push({ kind: 'command-result', id, result });
  return result !== undefined;
}

/** Returns the result, or undefined if the command must be tried again after the next input. */
function execute(step: Step, pending: PendingCommand): CommandResult | undefined {
  const { state } = step;
  const { command } = pending;
  switch (command.kind) {
    case 'dump':
      return success(formatDump(state.config));
    case 'get-gi':
      if (state.backing.condition === 'failing') return unreadableDisk(state.config);
      return state.metadata === undefined ? noMetadata() : success(formatGenerations(state));
    case 'role':
      return success(`${state.role}/${state.peerRole}\n`);
    case 'cstate':
      return success(`${state.connection}\n`);
    case 'dstate':
      return success(`${state.disk}/${state.peerDisk}\n`);
    case 'status':
      if (!command.hasOption) return success(formatStatus(state));
      return state.config.version === 9
        ? success(formatJsonStatus(state))
        : failure(20, JSON_NOT_SUPPORTED);
    case 'show':
      return state.isUp ? success(formatShow(state)) : failure(20, NO_DEVICE);
    case 'create-md':
      return createMetadata(step, command);
    case 'up':
      return up(step, command);
    case 'adjust':
      return adjust(step, command);
    case 'attach':
      return attach(step, command);
    case 'detach':
      return detach(step, command);
    case 'verify':
      return state.config.lacksVerifyAlgorithm === true
        ? refusal(state.config, command, 'no-verify-algorithm')
        : notSimulated('drbdadm verify', 'compare the disk images instead');
    case 'down':
      return down(step, pending);
    case 'primary':
      return promote(step, pending);
    case 'secondary':
      return demote(step, command);
    case 'connect':
      return connect(step, command);
    case 'disconnect':
      return disconnect(step, pending);
    case 'net-options':
      return setTwoPrimaries(step, command, command.hasOption);
    case 'outdate':
      return outdate(step);
    case 'resume-io':
      resumeIo(state);
      return success();
  }
}

const NO_DEVICE = 'received netlink error reply: No such device';
const JSON_NOT_SUPPORTED = "status: unrecognized option '--json'";

function formatStatus(state: DrbdState): string {
  if (!state.isUp) return '';
  const peer =
    state.session === undefined
      ? `connection:${state.connection === 'StandAlone' ? 'StandAlone' : 'Connecting'}`
      : `role:${state.peerRole}\n    replication:${state.connection === 'Connected' ? 'Established' : state.connection} peer-disk:${state.peerDisk}`;
  const suspended = state.isSuspended ? ' suspended:fencing' : '';
  return `${state.config.resource} role:${state.role}${suspended}\n  disk:${state.disk}\n  peer ${peer}\n`;
}
