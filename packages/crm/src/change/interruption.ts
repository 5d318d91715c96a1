/** Handles Ctrl-C during a change. The process reports how to continue, and then dies of the signal. */
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_INTERRUPTED,
  type ShellExitCode,
} from '../core/shell.ts';

export type Interruption = {
  /** From now on, Ctrl-C prints this advice. */
  readonly advise: (advice: string) => void;
  /** Returns the result of `work`, unless the user interrupts it. */
  readonly race: (shell: CrmShell, work: Promise<ShellExitCode>) => Promise<ShellExitCode>;
};

export async function withInterruption(
  { io, isDialogue }: CrmShell,
  act: (interruption: Interruption) => Promise<ShellExitCode>,
): Promise<ShellExitCode> {
  const handler: {
    remove?: (() => void) | undefined;
    end?: (advice: string) => void;
    hasRun?: boolean;
  } = {};
  // In the interactive shell, Ctrl-C does not end the process.
  const onInterrupt = isDialogue ? undefined : io.onInterrupt;
  try {
    return await act({
      advise: (advice) => {
        handler.remove?.();
        handler.remove = onInterrupt?.(() => handler.end?.(advice));
      },
      race: (shell, work) =>
        new Promise((resolve, reject) => {
          handler.end = (advice) => {
            handler.hasRun = true;
            shell.io.err('\n');
            resolve(reportShellError(shell, `interrupted; ${advice}`, SHELL_EXIT_INTERRUPTED));
          };
          work.then(resolve, reject);
        }),
    });
  } finally {
    handler.remove?.();
    if (handler.hasRun === true) process.kill(process.pid, 'SIGINT');
  }
}
