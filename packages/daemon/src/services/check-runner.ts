/** Runs one attempt of a service check. */
import { type CheckAnswer, type CheckTarget, shellLine } from '@holdfast/base';
import { queryService } from '@holdfast/base/network-check';
import { runCheckCommand } from '../rehearsal/client-check.ts';

export async function runServiceCheck(
  target: CheckTarget,
  timeoutMs: number,
): Promise<CheckAnswer> {
  if (target.kind !== 'command') return queryService(target, timeoutMs);
  const { command, directory = '/' } = target;
  // The shell changes the directory, because a disk that hangs would block the spawn, and with it the daemon.
  const line = `${shellLine('cd', '--', directory)} && ${shellLine(...command)}`;
  return { failure: (await runCheckCommand(line, timeoutMs)) ?? undefined };
}
