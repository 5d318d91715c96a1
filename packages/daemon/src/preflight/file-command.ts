/** Runs `crm cluster files` for the daemon, which reads and replaces no file of a service itself. */
import { execFile } from 'node:child_process';
import { constants } from 'node:os';
import { fail, ok, type Result } from '@holdfast/base';
import { installedCommand } from '@holdfast/base/installation';
import { setPriorityQuietly, spawnUnprotected } from '@holdfast/runners';

const RUN_MS_MAX = 10 * 60_000;

/** Nothing waits for a recording, so it yields the processor to the services. A takeover may wait for a rollback. */
export function runFileCommand(
  root: string,
  option: '--record' | '--roll-back',
): Promise<Result<string, string>> {
  const words = ['--root', root, 'cluster', 'files', option];
  const options = { cwd: '/', timeout: RUN_MS_MAX };
  return new Promise((resolve) => {
    const { pid } = spawnUnprotected(() =>
      execFile(installedCommand('crm'), words, options, (error, output, errors) => {
        const message = errors.trim().replace(/^ERROR: /, '');
        resolve(error === null ? ok(output.trim()) : fail(message || error.message));
      }),
    );
    if (pid !== undefined && option === '--record')
      setPriorityQuietly(pid, constants.priority.PRIORITY_BELOW_NORMAL);
  });
}
