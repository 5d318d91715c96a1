/** Prints the progress and the result of a rehearsal that the daemons run. */
import { setTimeout as sleep } from 'node:timers/promises';
import { failoverLines, recentOutagesText } from '@holdfast/crm-status';
import { formatDuration, milliseconds } from '@holdfast/base';
import type { FailoverReadiness, RehearsalResult, RehearsalRound } from '@holdfast/ipc';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_INTERRUPTED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { fetchFenceDelay } from '../../fence/race.ts';

type Output = { readonly rounds?: readonly RehearsalRound[]; readonly json: boolean };

const POLL_MS = 200;
const VERDICT_POLLS_MAX = 50;

export async function followRehearsal(
  shell: CrmShell,
  id: string,
  output: Output,
): Promise<ShellExitCode> {
  const params = { id, cancel: false };
  const startedAtMs = shell.io.now();
  const removeHandler = shell.io.onInterrupt?.(() => {
    params.cancel = true;
    printShellInfo(
      shell,
      'interrupted; the cluster returns the services even if you press Ctrl-C again',
    );
  });
  try {
    for (let shown = 0; ;) {
      await sleep(POLL_MS);
      const progress = await callDaemonFromShell(shell, 'rehearsal.follow', params);
      if (!progress.ok) {
        printShellInfo(
          shell,
          'the cluster ends the rehearsal by itself; crm status shows the result',
        );
        return reportShellDaemonFault(shell, progress.fault);
      }
      const { steps, result, interim } = progress.value;
      for (const step of steps.slice(shown)) printShellInfo(shell, step);
      shown = steps.length;
      if (interim !== undefined && !params.cancel)
        return await reportInterim(shell, interim, output);
      if (result === null) continue;
      await printResult(shell, result, output, startedAtMs);
      return exitCodeOf(shell, result, params.cancel);
    }
  } finally {
    removeHandler?.();
  }
}

function exitCodeOf(shell: CrmShell, result: RehearsalResult, isCanceled: boolean): ShellExitCode {
  if (result.isGood) return SHELL_EXIT_OK;
  const code = isCanceled ? SHELL_EXIT_INTERRUPTED : SHELL_EXIT_FAILED;
  return reportShellError(shell, `the rehearsal failed: ${result.text}`, code);
}

/** Ends the command while its host still has power, so that a script gets an exit code. */
async function reportInterim(
  shell: CrmShell,
  result: RehearsalResult,
  { rounds, json }: Output,
): Promise<ShellExitCode> {
  if (json)
    await printJson(shell, { rounds, result, isOwnHostNext: true }, await readVerdict(shell, 0));
  else printPass(shell, 'has passed so far', result);
  shell.io[json ? 'err' : 'out'](
    'This host is next: it is power-cycled in about 10s. Afterward, crm status shows the final result.\n',
  );
  return SHELL_EXIT_OK;
}

/** The last move makes the cluster recalculate its verdict, which names the next step. */
async function readVerdict(
  shell: CrmShell,
  pollsLeft: number,
): Promise<FailoverReadiness | undefined> {
  const readiness = await callDaemonFromShell(shell, 'cluster.readiness', {});
  if (!readiness.ok) return undefined;
  if (readiness.value.isCurrent || pollsLeft === 0) return readiness.value;
  await sleep(POLL_MS);
  return readVerdict(shell, pollsLeft - 1);
}

async function printResult(
  shell: CrmShell,
  result: RehearsalResult,
  { rounds, json }: Output,
  startedAtMs: number,
): Promise<void> {
  const failover = await readVerdict(shell, result.isGood ? VERDICT_POLLS_MAX : 0);
  if (json) await printJson(shell, { rounds, result }, failover);
  if (json || !result.isGood) return;
  printPass(shell, 'passed', result);
  const record = await callDaemonFromShell(shell, 'cluster.outages', { isSettled: true });
  if (record.ok) shell.io.out(recentOutagesText(record.value.records, startedAtMs));
  for (const line of failoverLines(failover, shell.io.now())) shell.io.out(`${line}\n`);
}

async function printJson(
  shell: CrmShell,
  fields: object,
  failover: FailoverReadiness | undefined,
): Promise<void> {
  const delay = await fetchFenceDelay(shell);
  shell.io.out(`${JSON.stringify({ ...fields, failover, delay }, undefined, 2)}\n`);
}

function printPass(shell: CrmShell, verb: string, { text, outageMs }: RehearsalResult): void {
  shell.io.out(`The rehearsal ${verb}: ${text}.\n`);
  if (outageMs !== null)
    shell.io.out(`Longest outage: ${formatDuration(milliseconds(outageMs))}\n`);
}
