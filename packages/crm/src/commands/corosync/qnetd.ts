/**
 * Implements `corosync status qnetd`, which shows the status reported by `holdfast arbiter` or corosync-qnetd on the
 * arbitrator host.
 */
import { fail, ok, type Result } from '@holdfast/base';
import { getConfValues } from '@holdfast/corosync-conf';
import type { SshConnection } from '@holdfast/remote';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { corosyncConfShowCommand, SHELL_EXIT_NO_INPUT } from '../../host/corosync-file.ts';

/** Takes the cluster name and, optionally, `--json` as arguments. */
const ASK = `if [ -S /run/holdfast-arbiter/status.sock ]; then exec holdfast arbiter status "$@"
else exec corosync-qnetd-tool -l -v -c "$1"; fi`;

export async function showQnetdStatus(shell: CrmShell, isJson: boolean): Promise<ShellExitCode> {
  const read = await corosyncConfShowCommand(shell);
  if (!read.ok) return reportShellError(shell, read.fault, SHELL_EXIT_NO_INPUT);
  const valueOf = (path: string): string | undefined => {
    const values = getConfValues(read.value.text, path);
    return values.ok ? values.value[0] : undefined;
  };
  const host = valueOf('quorum.device.net.host');
  const cluster = valueOf('totem.cluster_name');
  if (host === undefined || cluster === undefined) {
    const missing = host === undefined ? 'quorum.device.net.host' : 'totem.cluster_name';
    return reportShellError(
      shell,
      `${read.value.path} does not configure an arbitrator: ${missing} is not set`,
    );
  }
  const connection = await shell.io.connect?.(host);
  if (connection?.ok !== true) {
    const why = connection?.fault ?? 'remote hosts cannot be reached from this shell';
    const way = `run "holdfast arbiter status ${cluster}" on ${host} instead`;
    return reportShellError(shell, `cannot query the arbitrator (${why}); ${way}`);
  }
  const ran = await askArbitrator(connection.value, [cluster, ...(isJson ? ['--json'] : [])]);
  if (!ran.ok) return reportShellError(shell, `${host}: ${ran.fault}`);
  shell.io.out(ran.value);
  return SHELL_EXIT_OK;
}

async function askArbitrator(
  connection: SshConnection,
  words: readonly string[],
): Promise<Result<string, string>> {
  const ran = await connection.run(['sh', '-c', ASK, 'sh', ...words]);
  connection.end();
  if (!ran.ok) return ran;
  const { code, stdout, stderr } = ran.value;
  return code === 0 ? ok(stdout.toString('utf8')) : fail(stderr.trim());
}
