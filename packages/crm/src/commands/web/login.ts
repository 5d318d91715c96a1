/** `crm web login` and `crm web logout`. */
import { bracketIpv6 } from '@holdfast/base';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { isLoopbackAddress } from '@holdfast/base/addresses';
import { readWebSettings, webOrigin } from '@holdfast/web-settings';
import {
  callDaemonFromShell,
  closeShell,
  type CrmShell,
  printShellInfo,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../core/shell.ts';

const RETRY = { count: 10, everyMs: 500 };

type Screen = { readonly screen: string | undefined };

export async function loginToWeb(
  shell: CrmShell,
  { write, screen, json }: Screen & { readonly write: boolean; readonly json: boolean },
): Promise<ShellExitCode> {
  const { root, user } = shell.options;
  const settings = await readWebSettings(root);
  if (!settings.ok) return reportShellError(shell, settings.fault);
  const named = screen === undefined ? {} : { screen };
  const params = { user, canWrite: write, ...named };
  let answer = await callDaemonFromShell(shell, 'web.login', params);
  // The daemon may first have to create this user's own socket, which a new connection prefers.
  for (
    let left = RETRY.count;
    left > 0 && !answer.ok && answer.fault.code === 'not-ready';
    left -= 1
  ) {
    await sleep(RETRY.everyMs);
    closeShell(shell);
    answer = await callDaemonFromShell(shell, 'web.login', params);
  }
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  // Browsers do not send the fragment, so the token appears in no proxy or server log.
  const url = `${webOrigin(settings.value, hostname())}/#token=${answer.value.token}`;
  shell.io.out(json ? `${JSON.stringify({ url })}\n` : `${url}\n`);
  if (json) return SHELL_EXIT_OK;
  printShellInfo(
    shell,
    screen === undefined
      ? `open this link within one minute; it works once${write ? '' : ' and is read-only (--write allows changes)'}`
      : `this link is read-only and is shown only once; to revoke it, run crm web logout --screen ${screen}`,
  );
  const { address, port } = settings.value.dashboard;
  if (isLoopbackAddress(address)) {
    const target = bracketIpv6(address);
    const tunnel = `ssh -L ${target}:${port}:${target}:${port} ${hostname()}`;
    printShellInfo(shell, `from another machine, open a tunnel first: ${tunnel}`);
  }
  return SHELL_EXIT_OK;
}

export async function logoutFromWeb(
  shell: CrmShell,
  { all, screen }: Screen & { readonly all: boolean },
): Promise<ShellExitCode> {
  if (all && screen !== undefined)
    return reportShellError(shell, 'logout: use either --all or --screen', SHELL_EXIT_USAGE);
  const named = screen === undefined ? {} : { screen };
  const params = { user: shell.options.user, isForAll: all, ...named };
  const answer = await callDaemonFromShell(shell, 'web.logout', params);
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  const { ended } = answer.value;
  shell.io.out(
    screen === undefined
      ? `Ended ${ended} ${ended === 1 ? 'session' : 'sessions'}.\n`
      : `Revoked the link of the screen ${screen}.\n`,
  );
  return SHELL_EXIT_OK;
}
