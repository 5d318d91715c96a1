/** Kills the processes that the previous daemon left running, and finds the operations that it did not finish. */
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import type { InterruptedOperation } from '@holdfast/executor';
import type { RingThread } from '@holdfast/ring-thread';
import { endLeftoverProcesses } from '@holdfast/runners';
import { HOLDFASTD_EXIT, type StartFault } from '../cli/exit.ts';
import type { DaemonLog } from '../process/log.ts';
import { removeLoansAtStartAndExit } from './loans.ts';

/** A ring that has not sent anything yet, and the resource operations that the previous daemon left unfinished. */
export type CleanStart = {
  readonly ring: RingThread;
  readonly interrupted: readonly InterruptedOperation[];
};

export async function endLeftoverOperations(
  ring: RingThread,
  root: string,
  log: DaemonLog,
): Promise<Result<CleanStart, StartFault>> {
  const ended = await end(root, log);
  if (!ended.ok) {
    await ring.close();
    return ended;
  }
  removeLoansAtStartAndExit(root, log);
  return ok({ ring, interrupted: ended.value });
}

async function end(
  root: string,
  log: DaemonLog,
): Promise<Result<readonly InterruptedOperation[], StartFault>> {
  try {
    const ended = await endLeftoverProcesses({ root, log: log.write });
    if (!('livingDaemon' in ended)) return ok(ended);
    const sentence = `holdfastd is already running on this host (PID ${ended.livingDaemon}); stop it first.`;
    return fail({ code: HOLDFASTD_EXIT.unavailable, sentences: [sentence] });
  } catch (cause) {
    const words = errorMessage(cause);
    const sentence = `cannot read the operation records left by the previous holdfastd process: ${words}; fix the problem, or reboot the machine.`;
    return fail({ code: HOLDFASTD_EXIT.io, sentences: [sentence] });
  }
}
