/** The methods of `crm cluster patch`. Only root may call them, because a command and its output may contain secrets. */
import {
  count,
  flag,
  list,
  oneOf,
  orNull,
  record,
  text,
  texts,
  type ValueOf,
} from '../schema-parts.ts';
import { nothing } from './common.ts';

const patchState = record({
  id: text,
  /** Increases each time the patch is resumed. */
  attempt: count,
  job: record({
    /** The shell command, or null for the upgrade of all packages. It is removed when the patch has succeeded. */
    line: orNull(text),
    forcesReboot: flag,
    commandTimeoutMs: count,
    /** The limit of each move, boot and wait for a ready failover. */
    waitTimeoutMs: count,
    checkTimeoutMs: orNull(count),
  }),
  /** The nodes, in the order in which they are patched. */
  turns: list(
    record({
      node: text,
      result: oneOf('pending', 'updated', 'restarted', 'rebooted'),
      isDone: flag,
    }),
  ),
  /** The node whose turn it is. Its daemon runs the steps. */
  node: text,
  phase: oneOf(
    ...(['resume', 'ready', 'move', 'standby', 'command', 'patched', 'reboot', 'restart'] as const),
    ...(['return', 'retreat', 'stopped', 'done'] as const),
  ),
  /** The roles that have been moved off that node. */
  moved: list(record({ resource: text, task: oneOf('start', 'promote') })),
  /** Identifies the boot and the daemon that have begun a reboot or restart. */
  departure: orNull(record({ boot: text, daemon: text })),
  /** The condition for which the current phase is waiting. */
  waiting: orNull(text),
  /** `output` is the end of the command's output, if the command is the cause. */
  failure: orNull(record({ node: text, text, output: text })),
  /** The length of each interruption, until the service's check passed again. */
  services: list(record({ name: text, outagesMs: list(count) })),
  log: texts,
});

export type PatchState = ValueOf<typeof patchState>;

export const PATCH_METHODS = {
  /** Fails if the daemons cannot run a patch. */
  'patch.verify': { params: nothing, result: nothing },
  /** Examines the nodes, and changes nothing. */
  'patch.plan': {
    params: nothing,
    result: record({
      /** The reason why no node may be put in standby now. */
      obstacle: orNull(text),
      /** The node that serves least is first. */
      nodes: list(record({ node: text, services: texts })),
    }),
  },
  /** Returns the running or unfinished patch, or else the last successful one. */
  'patch.status': { params: nothing, result: record({ patch: orNull(patchState) }) },
  /** Forgets the running or unfinished patch, and returns it. This ends neither a standby nor a command. */
  'patch.discard': { params: nothing, result: record({ patch: orNull(patchState) }) },
};
