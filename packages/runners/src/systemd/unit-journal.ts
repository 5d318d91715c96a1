/** Reads the journal of a systemd unit. */
import { randomUUID } from 'node:crypto';
import type { Operation, OperationResult } from '@holdfast/executor';
import { timerDelayMs } from '@holdfast/base';
import { systemdProgramCandidates, systemctlOf, unrecorded } from './unit-commands.ts';
import type { UnitProperties } from './unit-properties.ts';
import type { AgentRunnerTools } from '../types.ts';

const LINES = 40;
const QUERY_MS = 3000;
const SYNC_MS = 500;

/**
 * Returns the output of a failed service, and its exit code or signal. Returns an empty string if the resource is not a
 * unit or the host has no journal.
 */
export async function readUnitJournal(
  tools: AgentRunnerTools,
  { agent, task }: Operation,
  { status, startedAt }: OperationResult,
  timeoutMs: number,
): Promise<string> {
  const name = tools.units.unitOf(agent);
  if (name === undefined || status === 'not-installed') return '';
  // A monitor detects a failure only some time after it occurred.
  const since = task === 'monitor' ? '--boot' : `--since=@${Math.floor(startedAt / 1000)}`;
  const unit = `--unit=${name}`;
  const args = ['--no-pager', '--quiet', '--output=cat', `--lines=${LINES}`, since, unit];
  return journalctl(tools, args, timeoutMs);
}

/** Returns true if systemd has logged a stop job for the unit since it last became active. */
export async function hasLoggedStopJob(
  tools: AgentRunnerTools,
  { Id, ActiveEnterTimestampMonotonic }: UnitProperties,
): Promise<boolean> {
  const isLogged = async (): Promise<boolean> => {
    const options = ['--no-pager', '--quiet', '--output=export', '--lines=1', '--boot'];
    const matches = ['_PID=1', `UNIT=${Id}`, 'JOB_TYPE=stop'];
    const entry = await journalctl(tools, [...options, ...matches], QUERY_MS);
    const [, loggedUs] = /^__MONOTONIC_TIMESTAMP=(\d+)$/m.exec(entry) ?? [];
    return Number(loggedUs) > Number(ActiveEnterTimestampMonotonic);
  };
  if (await isLogged()) return true;
  // On a busy host, journald may not have stored the message yet.
  await journalctl(tools, ['--sync'], SYNC_MS);
  return isLogged();
}

async function journalctl(
  tools: AgentRunnerTools,
  args: readonly string[],
  timeoutMs: number,
): Promise<string> {
  const path = await tools.programs.search(systemdProgramCandidates(tools, 'journalctl'));
  if (path === undefined) return '';
  const run = systemctlOf(unrecorded(tools), path, `journal-${randomUUID()}`);
  return new Promise((resolve) => {
    const child = run(args, ({ stdout }) => {
      clearTimeout(timer);
      resolve(stdout);
    });
    const timer = setTimeout(child.kill, timerDelayMs(timeoutMs));
  });
}
