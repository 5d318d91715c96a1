/** Defines `cluster join`, which adds this host to a running cluster. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  CRMSH_NODE_OPTIONS,
  INTERFACE_OPTION,
  translateCrmshOptions,
  withCrmshAlternatives,
  withSetupShell,
} from '../crmsh-options.ts';
import { NODE_OPTIONS } from '../options.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
  type ShellIo,
} from '../../../../core/shell.ts';
import { defineShellCommand, JSON_OPTION, type ShellInput } from '../../../../core/level.ts';
import {
  type ChangeReport,
  DRY_RUN_OPTION,
  withChangeReport,
  withoutGlobalJson,
} from '../../../../core/change-report.ts';

const JOIN_ARGUMENTS = [
  {
    name: 'HOST',
    kind: 'host',
    isOptional: true,
    help: 'an existing member, as an ssh destination',
  },
] as const;

const JOIN_OPTIONS = [
  {
    name: '--code',
    value: { name: 'CODE', kind: 'text' },
    isRepeated: true,
    help: 'code from crm cluster invite, one per member; use - to be prompted for the codes, which hides them from other local users',
  },
  {
    name: '--replace',
    value: { name: 'NODE', kind: 'node' },
    help: 'replace a node that is permanently lost',
  },
  {
    name: '--host-key',
    value: { name: 'SHA256', kind: 'text' },
    isRepeated: true,
    help: "fingerprint of HOST's ssh key if it is not known yet; repeat for the other members",
  },
  {
    name: '--identity',
    short: '-i',
    value: { name: 'FILE', kind: 'file' },
    isRepeated: true,
    help: 'private key to log in with; -i with the name of a network interface means --interface',
  },
  { name: '--no-trust', help: "do not authorize the nodes' SSH keys on each other" },
  {
    name: '--cluster-node',
    short: '-c',
    value: { name: 'HOST', kind: 'host' },
    help: 'same as the argument HOST',
  },
  ...NODE_OPTIONS,
  INTERFACE_OPTION,
  ...CRMSH_NODE_OPTIONS,
  { name: '--force', help: 'replace files from another cluster, keeping backups next to them' },
  DRY_RUN_OPTION,
  JSON_OPTION,
] as const;

type JoinInput = ShellInput<typeof JOIN_ARGUMENTS, typeof JOIN_OPTIONS>;

/** Resolves crmsh's spellings. Its `-i` names an interface, and that of earlier Holdfast releases a key. */
async function ownJoinInput(input: JoinInput): Promise<Result<JoinInput, string>> {
  const { host, clusterNode, code } = input;
  if ([host, clusterNode, code[0]].filter((each) => each !== undefined).length !== 1)
    return fail('specify either a cluster member or a --code from crm cluster invite');
  const addresses = (await import('../host.ts')).hostAddresses();
  const isInterface = (word: string): boolean =>
    addresses.some(({ name, address }) => word === name || word === address);
  const identity = input.identity.filter((word) => !isInterface(word));
  if (identity.length > 1)
    return fail(
      `-i names at most one key, and ${identity.join(' and ')} are not network interfaces`,
    );
  const interfaces = [...input.interface, ...input.identity.filter(isInterface)];
  const own = translateCrmshOptions({ ...input, interface: interfaces }, addresses);
  return own.ok
    ? ok({ ...input, ...own.value, host: host ?? clusterNode, identity } as JoinInput)
    : own;
}

/** `io` still prompts for the login, because `--yes` must not accept an unknown host key. */
async function runJoin(
  shell: CrmShell,
  input: JoinInput,
  io: ShellIo,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const {
    host,
    code,
    hostKey,
    identity: [identityFile],
  } = input;
  const { joinCluster } = await import('./joining-node.ts');
  if (host === undefined) {
    const { callInvitingHost } = await import('./invitation-protocol.ts');
    const { openJoinCodes } = await import('./codes.ts');
    return joinCluster(shell, input, report, async () =>
      callInvitingHost(await openJoinCodes({ ...shell, io }, code, input.address.length > 0)),
    );
  }
  const { reachAdmittingMember } = await import('./member-connection.ts');
  const { confirm, ask } = io;
  const questions =
    confirm === undefined || ask === undefined
      ? undefined
      : {
          confirm,
          secret: (prompt: string, signal?: AbortSignal) => ask(prompt, { isSecret: true, signal }),
        };
  const [first, ...others] = hostKey;
  const hostKeys = first === undefined ? [] : [first];
  return joinCluster(shell, input, report, () =>
    reachAdmittingMember(shell, host, { hostKeys, identityFile, questions }, others),
  );
}

export const clusterJoinCommand = withCrmshAlternatives(
  defineShellCommand({
    names: 'join',
    help: 'Add this host to the cluster that HOST belongs to.',
    details: `HOST is any member that is reachable over ssh, given as HOST, USER@HOST or USER@HOST:PORT. A user other than root needs sudo on that host. Keys from the ssh agent and ~/.ssh are tried first, and then you are prompted for a password. To join without ssh, get a code from crm cluster invite on a member and run crm cluster join --code -. If the cluster has several members, you need a code from each.
If the two nodes of a new pair share another network, the command proposes it as a further link, or prints the command that adds it. This host receives the cluster's files, starts its daemon and waits. Only then do the other nodes admit it, without interrupting their resources. Finally, every fence device is queried about every node. The nodes also exchange SSH keys, as with crm cluster trust, so that cluster-wide commands work from any node.
On a member, the command changes nothing, and shows the options that differ (docs/operate/automation.md). To resume an interrupted join, run the command again. To roll it back, run crm cluster init --undo.`,
    arguments: JOIN_ARGUMENTS,
    options: JOIN_OPTIONS,
    run: (session, given) =>
      withChangeReport(session, given, async (shell, report) => {
        const input = await ownJoinInput(withoutGlobalJson(session, given));
        if (!input.ok) return reportShellError(shell, `join: ${input.fault}`, SHELL_EXIT_USAGE);
        return withSetupShell(shell, given, (own) => runJoin(own, input.value, shell.io, report));
      }),
  }),
);
