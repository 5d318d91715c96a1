/** Implements `crm cluster trust`. */
import { fail, ok, type Result, sameNodeName } from '@holdfast/base';
import { parseSshTarget, type SshOptions } from '@holdfast/remote';
import {
  type CrmShell,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import {
  type ClusterHost,
  connectToClusterHost,
  findClusterHosts,
  onClusterHosts,
} from '../../../host/cluster-hosts.ts';
import { catchHostFault } from '../../../host/system-errors.ts';
import { type MemberConnection, memberOverSsh } from './join/member-connection.ts';
import { exchangeSshIdentities, type IdentifiedMember, identifyMember } from './ssh/exchange.ts';
import { readSshIdentity, type SshIdentity } from './ssh/requests.ts';

type TrustInput = {
  readonly host: readonly string[];
  readonly hostKey: readonly string[];
  readonly identity: string | undefined;
};

type Session = {
  readonly shell: CrmShell;
  readonly own: SshIdentity;
  readonly others: readonly ClusterHost[];
  readonly opened: MemberConnection[];
  readonly identified: IdentifiedMember[];
};

export async function trustClusterNodes(
  shell: CrmShell,
  input: TrustInput,
): Promise<ShellExitCode> {
  if (shell.options.root === '/' && process.getuid?.() !== 0)
    return reportShellError(shell, 'this command requires root', SHELL_EXIT_UNSAFE);
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return reportShellError(shell, hosts.fault);
  const own = await catchHostFault(() => readSshIdentity(shell));
  if (!own.ok) return reportShellError(shell, own.fault);
  const others = hosts.value.filter(({ name }) => !sameNodeName(name, own.value.peer.node));
  const session: Session = { shell, own: own.value, others, opened: [], identified: [] };
  const exchanged = await catchHostFault(() => exchange(session, input)).finally(() => {
    for (const member of session.opened) member.end();
  });
  if (!exchanged.ok) return reportShellError(shell, exchanged.fault);
  for (const warning of exchanged.value) printShellWarning(shell, warning);
  return verifyLogins(shell, others);
}

async function exchange(
  session: Session,
  { host: destinations, hostKey: hostKeys, identity: identityFile }: TrustInput,
): Promise<Result<readonly string[], string>> {
  for (const destination of destinations) {
    const reached = await identify(session, destination, { hostKeys, identityFile });
    if (!reached.ok) return reached;
  }
  const options = { hostKeys: destinations.length === 0 ? hostKeys : [], identityFile };
  for (const { name } of session.others) {
    if (session.identified.some(({ peer }) => sameNodeName(peer.node, name))) continue;
    const reached = await identify(session, name, options);
    if (!reached.ok) return reached;
  }
  return exchangeSshIdentities(session.shell, session.own, session.identified);
}

async function identify(
  { shell, own, others, opened, identified }: Session,
  destination: string,
  options: SshOptions,
): Promise<Result<void, string>> {
  const parsed = parseSshTarget(destination);
  if (!parsed.ok) return parsed;
  const { host, ...login } = parsed.value;
  const node = others.find(({ name }) => sameNodeName(name, host)) ?? { name: host, address: host };
  const howToAcceptHostKey = (fingerprint: string): string =>
    `run: crm cluster trust ${destination} --host-key ${fingerprint}`;
  const connected = await connectToClusterHost(
    shell,
    node,
    { ...options, howToAcceptHostKey },
    login,
  );
  if (!connected.ok) return connected;
  const member = memberOverSsh(host, connected.value);
  opened.push(member);
  const found = await identifyMember(member, own);
  if (!found.ok) return found;
  const { node: name } = found.value.peer;
  if (!others.some((each) => sameNodeName(each.name, name)))
    return fail(`${host} is ${name}, which is not one of the other nodes in corosync.conf`);
  identified.push(found.value);
  return ok(undefined);
}

/** Logs in to each node again, now without prompts, as a script would. */
async function verifyLogins(
  shell: CrmShell,
  others: readonly ClusterHost[],
): Promise<ShellExitCode> {
  const mayBecomeRoot = ['sh', '-c', '[ "$(id -u)" = 0 ] || sudo -n true'];
  const answers = await onClusterHosts(shell, others, (access) => access.run(mayBecomeRoot), {
    questions: undefined,
    asRoot: false,
  });
  for (const { host, answer } of answers) {
    if (answer.ok)
      shell.io.out(
        `${host.name}: ${answer.value.code === 0 ? 'login without a prompt works' : 'login works, and sudo prompts for a password'}\n`,
      );
    else
      reportShellError(
        shell,
        `the keys were exchanged, but a login to ${host.name} without a prompt failed: ${answer.fault}`,
      );
  }
  return answers.every(({ answer }) => answer.ok) ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}
