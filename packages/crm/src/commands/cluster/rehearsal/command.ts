/** Implements `cluster rehearse`, which proves that the services run on the nodes that would take over. */
import { REHEARSAL_TIMEOUT_MS, type RehearsalRequest } from '@holdfast/ipc';
import {
  defineShellCommand,
  JSON_OPTION,
  type ShellCommand,
  type ShellInput,
} from '../../../core/level.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
  askConfirmation,
} from '../../../core/shell.ts';
import { fetchFenceDelay } from '../../fence/race.ts';
import { followRehearsal } from './follow.ts';
import { rehearsalPlanText } from './plan-text.ts';
import { isInWindow } from './window.ts';

const TIME = { name: 'TIME', kind: 'duration' } as const;

const OPTIONS = [
  { name: '--power-cycle', help: 'also power-cycle each node in turn with each fencing level' },
  {
    name: '--set-delay',
    help: 'with --power-cycle: afterward, set the shortest safe fencing delay of a pair',
  },
  {
    name: '--check',
    value: { name: 'CHECK', kind: 'text' },
    isRepeated: true,
    help: 'an HTTP, HTTPS or DNS URL, tcp://HOST:PORT or a shell command; default: the open TCP ports of the floating addresses',
  },
  { name: '--check-timeout', value: TIME, help: 'time for a check to pass; default 30s' },
  {
    name: '--timeout',
    value: TIME,
    help: 'time for each move and each boot, in addition to the timeouts of live migrations; default 10min',
  },
  { name: '--yes', help: 'start without a prompt' },
  { name: '--dry-run', help: 'run the checks and print the plan, but move nothing' },
  {
    name: '--scheduled',
    value: { name: 'WINDOW', kind: 'text' },
    help: 'for timers: start without a prompt, only within these hours (such as 02:00-05:00), and at most once an hour in the cluster',
  },
  JSON_OPTION,
] as const;

type Input = ShellInput<readonly [], typeof OPTIONS>;

export const clusterRehearseCommand: ShellCommand = defineShellCommand({
  names: 'rehearse',
  help: 'Prove the failover: move the services, check them, and move them back.',
  details:
    'Each move interrupts the services, except those that migrate live. The command refuses to start unless the cluster is ready for a failover. If a step fails or the command is interrupted, the cluster returns the services, removes its constraints and raises an alert.',
  options: OPTIONS,
  run: (shell, input) => {
    const {
      powerCycle,
      check: checks,
      timeout = 600_000,
      checkTimeout = 30_000,
      scheduled,
    } = input;
    const refuse = (text: string): ShellExitCode => reportShellError(shell, text, SHELL_EXIT_USAGE);
    for (const [name, ms] of Object.entries({ timeout, 'check-timeout': checkTimeout }))
      if (ms < REHEARSAL_TIMEOUT_MS.min || ms > REHEARSAL_TIMEOUT_MS.max)
        return refuse(`--${name} must be between 1s and 1h, not ${ms / 1000}s`);
    const problem = usageProblem(shell, input);
    if (problem !== undefined) return refuse(problem);
    const times = { timeoutMs: timeout, checkTimeoutMs: checkTimeout };
    const request = {
      user: shell.options.user,
      powerCycle,
      checks,
      ...times,
      isScheduled: scheduled !== undefined,
      ...(input.setDelay && { setDelay: true }),
    };
    return request.isScheduled && !input.dryRun
      ? startScheduled(shell, request, input)
      : planAndStart(shell, request, input);
  },
});

function usageProblem(shell: CrmShell, { check, setDelay, powerCycle }: Input): string | undefined {
  if (check.some((each) => each.trim() === ''))
    return '--check is empty; specify a URL or a command';
  if (setDelay && !powerCycle)
    return '--set-delay needs the times of real drills; add --power-cycle, or run crm fence race --set to use earlier ones';
  return shell.cibFile === undefined
    ? undefined
    : 'a rehearsal needs the live cluster, but a CIB file is in use';
}

/** The offer comes before the rehearsal, because the power cycles end the user's session. */
async function delayPlanText(
  shell: CrmShell,
  { powerCycle, setDelay }: RehearsalRequest,
): Promise<string> {
  if (!powerCycle || (await fetchFenceDelay(shell)) === undefined) return '';
  return setDelay === true
    ? 'If the rehearsal passes, the fencing delay is set to the shortest safe value.\n'
    : 'The power cycles measure the shortest safe fencing delay. To set it too, add --set-delay.\n';
}

async function planAndStart(
  shell: CrmShell,
  request: RehearsalRequest,
  { json, dryRun, yes }: Input,
): Promise<ShellExitCode> {
  const plan = await callDaemonFromShell(shell, 'rehearsal.plan', request);
  if (!plan.ok) return reportShellDaemonFault(shell, plan.fault);
  const { rounds } = plan.value;
  if (json && dryRun) shell.io.out(`${JSON.stringify({ rounds }, undefined, 2)}\n`);
  else
    shell.io[json ? 'err' : 'out'](
      rehearsalPlanText(rounds) + (await delayPlanText(shell, request)),
    );
  if (dryRun) return SHELL_EXIT_OK;
  if (!yes && !(await askConfirmation(shell, 'Apply this plan?'))) {
    const hint = shell.io.confirm === undefined ? '; to apply the plan, add --yes' : '';
    return reportShellError(shell, `nothing was changed${hint}`, SHELL_EXIT_UNSAFE);
  }
  return start(shell, request, { rounds, json });
}

/** A timer also fires when the clock jumps past its time, which may be during opening hours. */
async function startScheduled(
  shell: CrmShell,
  request: RehearsalRequest,
  { scheduled = '', json }: Input,
): Promise<ShellExitCode> {
  const isDue = isInWindow(scheduled, new Date(shell.io.now()));
  if (isDue === undefined)
    return reportShellError(
      shell,
      `--scheduled must be two different times such as 02:00-05:00, not "${scheduled}"`,
      SHELL_EXIT_USAGE,
    );
  if (isDue) return start(shell, request, { json });
  return reportShellError(
    shell,
    `nothing was moved, because the local time is outside ${scheduled}`,
    SHELL_EXIT_UNSAFE,
  );
}

async function start(
  shell: CrmShell,
  request: RehearsalRequest,
  output: Parameters<typeof followRehearsal>[2],
): Promise<ShellExitCode> {
  const started = await callDaemonFromShell(shell, 'rehearsal.start', request);
  if (!started.ok) return reportShellDaemonFault(shell, started.fault);
  if (started.value.id !== null) return followRehearsal(shell, started.value.id, output);
  printShellInfo(shell, 'skipped: a rehearsal is in progress or has ended within the last hour');
  if (output.json) shell.io.out(`${JSON.stringify({ result: null })}\n`);
  return SHELL_EXIT_OK;
}
