/** Defines `cluster patch`. */
import { shellLine } from '@holdfast/base';
import { DRY_RUN_OPTION, reportUsageError } from '../../../core/change-report.ts';
import { defineShellCommand, JSON_OPTION, type ShellInput } from '../../../core/level.ts';

const TIME = { name: 'TIME', kind: 'duration' } as const;
const TIME_MS = { min: 1000, max: 24 * 3_600_000 };

const ARGUMENTS = [
  {
    name: 'COMMAND',
    kind: 'text',
    isOptional: true,
    isRepeated: true,
    help: 'a program and its arguments after --, or one quoted shell command; default: upgrade all packages',
  },
] as const;

const OPTIONS = [
  { name: '--reboot', help: 'reboot each node even if its updates do not require it' },
  {
    name: '--command-timeout',
    value: TIME,
    help: 'time for the command on each node; the patch then stops, but the command is not killed; default 1h',
  },
  {
    name: '--check-timeout',
    value: TIME,
    help: 'time for a service to pass its check after a move; default: the timeout of the check, and at least 1min while it gets no response',
  },
  {
    name: '--timeout',
    value: TIME,
    help: 'time for each move, boot and wait for a ready failover; default 20min',
  },
  { name: '--detach', help: 'exit as soon as the patch has started' },
  { name: '--status', help: 'follow the running patch, or show the result of the last one' },
  { name: '--yes', help: 'start without a prompt' },
  DRY_RUN_OPTION,
  JSON_OPTION,
] as const;

type PatchInput = ShellInput<typeof ARGUMENTS, typeof OPTIONS>;

export const clusterPatchCommand = defineShellCommand({
  names: 'patch',
  help: 'Update both nodes of a pair, one at a time.',
  details:
    'Each node is put in standby, runs the command, reboots if required, and returns. The services must pass their checks on the first node before the second is changed; otherwise they move back. The daemons run the steps, so the patch continues without your session. To resume a patch that has stopped, run the command again. To end one, run crm cluster changes --discard cluster.',
  arguments: ARGUMENTS,
  options: OPTIONS,
  run: async (shell, input) => {
    const problem = usageProblem(input);
    if (problem !== undefined) return reportUsageError(shell, input, problem);
    return input.status
      ? (await import('./follow.ts')).showPatch(shell, input.json)
      : (await import('./plan.ts')).runPatch(shell, { ...input, line: commandLine(input.command) });
  },
});

/** Returns undefined if no command was given. A single word is shell text already. */
export function commandLine(words: readonly string[]): string | undefined {
  return words.length > 1 ? shellLine(...words) : words[0];
}

function usageProblem(input: PatchInput): string | undefined {
  const { command, status, reboot, dryRun, timeout, commandTimeout, checkTimeout } = input;
  const times = { timeout, 'command-timeout': commandTimeout, 'check-timeout': checkTimeout };
  for (const [name, ms] of Object.entries(times))
    if (ms !== undefined && (ms < TIME_MS.min || ms > TIME_MS.max))
      return `--${name} must be between 1s and 24h, not ${ms / 1000}s`;
  const [first] = command;
  if (first !== undefined && !/^\s*[^\s-]/.test(first))
    return first.trim() === ''
      ? 'the command is empty; to upgrade all packages, omit it'
      : `unknown option ${first}; see crm help cluster patch`;
  return status && [command.length > 0, reboot, dryRun].includes(true)
    ? '--status only shows a patch, so it cannot be combined with a command, --reboot or --dry-run'
    : undefined;
}
