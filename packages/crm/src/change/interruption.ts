/**
 * Handles signals during a change. After Ctrl-C, the process reports how to continue, and then dies of the signal. A
 * hangup takes effect only when the change has ended.
 */
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_INTERRUPTED,
  type ShellExitCode,
} from '../core/shell.ts';

export type Interruption = {
  /** From now on, Ctrl-C prints this advice. */
  readonly advise: (advice: string) => void;
  readonly deferHangup: () => void;
  readonly allowHangup: () => void;
  /** Returns the result of `work`, unless the user interrupts it. */
  readonly race: (shell: CrmShell, work: Promise<ShellExitCode>) => Promise<ShellExitCode>;
};

const SIGNALS = ['SIGINT', 'SIGHUP', 'SIGTERM'] as const;

function ignoreSignal(): void {
  // A listener keeps the signal from ending the process.
}

/** Runs a short action that would leave the nodes in different states if it were interrupted. */
export async function withoutSignals<Value>(act: () => Promise<Value>): Promise<Value> {
  for (const signal of SIGNALS) process.on(signal, ignoreSignal);
  try {
    return await act();
  } finally {
    for (const signal of SIGNALS) process.off(signal, ignoreSignal);
  }
}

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
  let endDeferral: (() => void) | undefined;
  const allowHangup = (): void => {
    endDeferral?.();
    endDeferral = undefined;
  };
  try {
    return await act({
      deferHangup: () => {
        endDeferral ??= io.deferHangup?.();
      },
      allowHangup,
      advise: (advice) => {
        handler.remove?.();
        handler.remove = onInterrupt?.(() => handler.end?.(advice));
      },
      race: (shell, work) =>
        new Promise((resolve, reject) => {
          handler.end = (advice) => {
            if (process.listeners('SIGINT').includes(ignoreSignal)) return;
            handler.hasRun = true;
            shell.io.err('\n');
            resolve(reportShellError(shell, `interrupted; ${advice}`, SHELL_EXIT_INTERRUPTED));
          };
          work.then(resolve, reject);
        }),
    });
  } finally {
    handler.remove?.();
    allowHangup();
    if (handler.hasRun === true) process.kill(process.pid, 'SIGINT');
  }
}
