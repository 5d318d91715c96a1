/** Defines `cluster join`, which adds this host to a running cluster. */
import { NODE_OPTIONS } from './options.ts';
import { reportShellError, SHELL_EXIT_USAGE } from '../../../core/shell.ts';
import { defineShellCommand } from '../../../core/level.ts';

export const clusterJoinCommand = defineShellCommand({
  names: 'join',
  help: 'Add this host to the cluster that HOST belongs to.',
  details: `HOST is any member that is reachable over ssh, given as HOST, USER@HOST or USER@HOST:PORT. A user other than root needs sudo on that host. Keys from the ssh agent and ~/.ssh are tried first, and then you are prompted for a password. To join without ssh, get a code from crm cluster invite on a member and run crm cluster join --code -. If the cluster has several members, you need a code from each.
This host receives the cluster's files, starts its daemon and waits. Only then do the other nodes admit it, without interrupting their resources. Finally, every fence device is queried about every node. The nodes also exchange SSH keys, as with crm cluster trust, so that cluster-wide commands work from any node.
To resume an interrupted join, run the command again. To roll it back, run crm cluster init --undo.`,
  arguments: [
    {
      name: 'HOST',
      kind: 'host',
      isOptional: true,
      help: 'an existing member, as an ssh destination',
    },
  ],
  options: [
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
      help: 'private key to log in with',
    },
    { name: '--no-trust', help: "do not authorize the nodes' SSH keys on each other" },
    ...NODE_OPTIONS,
    { name: '--force', help: 'replace files from another cluster, keeping backups next to them' },
  ],
  run: async (shell, input) => {
    const { host, code, hostKey, identity: identityFile } = input;
    if ((host === undefined) === (code.length === 0)) {
      const text = 'join: specify either a cluster member or a --code from crm cluster invite';
      return reportShellError(shell, text, SHELL_EXIT_USAGE);
    }
    const { joinCluster } = await import('./joining-node.ts');
    if (host === undefined) {
      const { callInvitingHost } = await import('./invitation-protocol.ts');
      const { openJoinCodes } = await import('./join-codes.ts');
      return joinCluster(shell, input, async () =>
        callInvitingHost(await openJoinCodes(shell, code, input.address.length > 0)),
      );
    }
    const { reachAdmittingMember } = await import('./member-connection.ts');
    const { confirm, ask } = shell.io;
    const questions =
      confirm === undefined || ask === undefined
        ? undefined
        : {
            confirm,
            secret: (prompt: string, signal?: AbortSignal) =>
              ask(prompt, { isSecret: true, signal }),
          };
    const [first, ...others] = hostKey;
    const hostKeys = first === undefined ? [] : [first];
    return joinCluster(shell, input, () =>
      reachAdmittingMember(shell, host, { hostKeys, identityFile, questions }, others),
    );
  },
});
