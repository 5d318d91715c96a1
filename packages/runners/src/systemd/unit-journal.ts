/** Reads the journal of a failed systemd unit, which contains the service's output and its exit code or signal. */
import { randomUUID } from 'node:crypto';
import type { Operation, OperationResult } from '@holdfast/executor';
import { timerDelayMs } from '@holdfast/base';
import { systemdProgramCandidates, systemctlOf, unrecorded } from './unit-commands.ts';
import type { AgentRunnerTools } from '../types.ts';

const LINES = 40;

/** Returns an empty string if the resource is not a unit or the host has no journal. */
export async function readUnitJournal(
  tools: AgentRunnerTools,
  { agent, task }: Operation,
  { status, startedAt }: OperationResult,
  timeoutMs: number,
): Promise<string> {
  const name = tools.units.unitOf(agent);
  if (name === undefined) return '';
  const path =
    status !== 'not-installed' &&
    (await tools.programs.search(systemdProgramCandidates(tools, 'journalctl')));
  if (typeof path !== 'string') return '';
  // A monitor detects a failure only some time after it occurred.
  const since = task === 'monitor' ? '--boot' : `--since=@${Math.floor(startedAt / 1000)}`;
  const unit = `--unit=${name}`;
  const args = ['--no-pager', '--quiet', '--output=cat', `--lines=${LINES}`, since, unit];
  const run = systemctlOf(unrecorded(tools), path, `journal-${randomUUID()}`);
  return new Promise((resolve) => {
    const child = run(args, ({ stdout }) => {
      clearTimeout(timer);
      resolve(stdout);
    });
    const timer = setTimeout(child.kill, timerDelayMs(timeoutMs));
  });
}
