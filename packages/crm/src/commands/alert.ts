/** The `alert` level, which tests the alerts defined with `configure alert`. */
import { readConfiguration } from '@holdfast/cib';
import { fetchCib } from '../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../core/shell.ts';
import { defineShellCommand, type ShellLevel } from '../core/level.ts';

export const alertShellLevel: ShellLevel = {
  name: 'alert',
  commands: [
    defineShellCommand({
      names: 'test',
      help: 'Sends a test alert from every member to every recipient.',
      details:
        'The daemon runs the program with the same user, parameters and timeout as for a real event, regardless of "select". The exit code is 1 if any call fails.',
      arguments: [{ name: 'ALERT', kind: 'object', isOptional: true, help: 'default: all alerts' }],
      options: [
        { name: '--node', value: { name: 'NODE', kind: 'node' }, help: 'send only from this node' },
      ],
      run: (shell, { alert, node }) => testAlerts(shell, alert, node),
    }),
  ],
};

async function testAlerts(
  shell: CrmShell,
  named: string | undefined,
  node: string | undefined,
): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const ids = readConfiguration(read.value.cib).configuration.alerts.map(({ id }) => id);
  if (ids.length === 0)
    return reportShellError(shell, 'no alert is configured; add one with crm configure alert');
  if (named !== undefined && !ids.includes(named))
    return reportShellError(shell, `there is no alert ${named}; the alerts are ${ids.join(', ')}`);
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!status.ok) return reportShellDaemonFault(shell, status.fault);
  let code: ShellExitCode = SHELL_EXIT_OK;
  for (const alert of named === undefined ? ids : [named])
    for (const member of node === undefined ? status.value.ring.members : [node])
      code = (await testAlertOn(shell, alert, member)) || code;
  return code;
}

async function testAlertOn(shell: CrmShell, alert: string, node: string): Promise<ShellExitCode> {
  const answer = await callDaemonFromShell(shell, 'alert.test', {
    alert,
    node,
    user: shell.options.user,
  });
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  const { results } = answer.value;
  if (results.length === 0)
    shell.io.out(`${alert} on ${node}: not sent because the alert is disabled\n`);
  for (const { recipient, failure } of results) {
    const to = recipient === '' ? '' : ` to ${recipient}`;
    shell.io.out(
      `${alert}${to} on ${node}: ${failure === null ? 'sent' : `FAILED: the program ${failure}`}\n`,
    );
  }
  return results.every(({ failure }) => failure === null) ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}
