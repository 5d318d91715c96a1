/** Reports the outcome of a change. */
import { type ChangeReport, withChangeReport } from '../core/change-report.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_INTERRUPTED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../core/shell.ts';

export type SetupReport = Pick<ChangeReport, 'differs'> & {
  /** Must be called before the first change. `advice` is printed if the user then presses Ctrl-C. */
  readonly changed: (advice?: string) => void;
};

/** Like `withChangeReport`. After Ctrl-C, the process reports how to continue, and then dies of the signal. */
export async function withSetupReport(
  outer: CrmShell,
  input: { readonly json: boolean; readonly dryRun: boolean },
  run: (shell: CrmShell, report: SetupReport) => Promise<ShellExitCode>,
): Promise<ShellExitCode> {
  const handler: { remove?: (() => void) | undefined; hasRun?: boolean } = {};
  // In the interactive shell, Ctrl-C does not end the process.
  const onInterrupt = outer.isDialogue || input.dryRun ? undefined : outer.io.onInterrupt;
  try {
    return await withChangeReport(
      outer,
      input,
      (shell, report) =>
        new Promise<ShellExitCode>((resolve, reject) => {
          const changed = (advice = 'to continue, run the command again'): void => {
            report.changed();
            handler.remove?.();
            handler.remove = onInterrupt?.(() => {
              handler.hasRun = true;
              shell.io.err('\n');
              resolve(reportShellError(shell, `interrupted; ${advice}`, SHELL_EXIT_INTERRUPTED));
            });
          };
          run(shell, { ...report, changed }).then(resolve, reject);
        }),
    );
  } finally {
    handler.remove?.();
    if (handler.hasRun === true) process.kill(process.pid, 'SIGINT');
  }
}

export function reportObstacles(
  shell: CrmShell,
  errors: readonly string[],
  code = SHELL_EXIT_FAILED,
): ShellExitCode {
  for (const error of errors) reportShellError(shell, error);
  return code;
}

/** If `report` is given, it records that the real run would change something. */
export function reportDryRun(shell: CrmShell, report?: SetupReport): ShellExitCode {
  report?.changed();
  shell.io.out('This was a dry run; nothing was changed.\n');
  return SHELL_EXIT_OK;
}
