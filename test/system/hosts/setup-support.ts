/** Helpers for the tests of `crm cluster init` and `join`. */
import type { EndedProgram } from '@holdfast/base/test/run-program.js';
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import type { Test } from 'tap';

export const JOIN_BY_CODE = 'cluster join --code -';

export function succeeds(t: Test, { code, err }: EndedProgram): void {
  t.equal(code, 0, `exit code 0: ${err}`);
}

/** Starts `crm cluster invite` and returns its code as a line. The command keeps waiting for a host to use the code. */
export async function invite(host: SystemdHost): Promise<string> {
  const { stdout } = host.start('crm cluster invite');
  // Keep the pipe open, because the command prints more after the host has joined.
  for await (const text of stdout.setEncoding('utf8').iterator({ destroyOnReturn: false })) {
    const code = /\b(?:\w{4}-){7}\w{4}\b/.exec(String(text))?.[0];
    if (code !== undefined) return `${code}\n`;
  }
  throw new Error('crm cluster invite did not print a code');
}

/** Lets root log in to the servers with `--identity id`. Their host keys remain unknown. */
export async function giveIdentity(
  client: SystemdHost,
  ...servers: readonly SystemdHost[]
): Promise<void> {
  await client.authorizeOn(...servers);
  await client.must('mv .ssh/id_ed25519 id; rm -f .ssh/{id_ed25519.pub,known_hosts}');
}

/** Returns the option that confirms the host's key. */
export async function hostKeyOption(host: SystemdHost): Promise<string> {
  const line = await host.must('ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub');
  return `--host-key ${line.split(' ')[1] ?? ''}`;
}

/** Makes root's login script print text, and record each SSH command in /run/ssh-commands. */
export function addLoginScript(host: SystemdHost): Promise<void> {
  return host.write('.bashrc', 'echo Welcome; echo "$BASH_EXECUTION_STRING" >>/run/ssh-commands\n');
}

export async function modeOf(host: SystemdHost, path: string): Promise<number> {
  return parseInt(await host.must(`stat -c %a ${path}`), 8);
}

export function clusterKey(host: SystemdHost): Promise<string> {
  return host.must('base64 -w 0 /etc/holdfast/authkey');
}
