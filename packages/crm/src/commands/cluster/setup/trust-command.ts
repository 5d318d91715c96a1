/** Defines `cluster trust`, which sets up SSH access between the nodes of an existing cluster. */
import { defineShellCommand } from '../../../core/level.ts';

export const clusterTrustCommand = defineShellCommand({
  names: 'trust',
  help: 'Set up SSH access between the nodes, which cluster-wide commands need.',
  details: `Logs in to every other node once, exchanges the nodes' host keys, and authorizes a key of each node on the others. crm cluster join does this automatically. Run this command on a cluster that was created in another way or restored from a backup, or after a node's SSH host key or port has changed.
Name a node as USER@HOST or USER@HOST:PORT to log in to it as a user with sudo, or on another port.`,
  arguments: [
    {
      name: 'HOST',
      kind: 'host',
      isOptional: true,
      isRepeated: true,
      help: 'a node, as an SSH destination',
    },
  ],
  options: [
    {
      name: '--host-key',
      value: { name: 'SHA256', kind: 'text' },
      isRepeated: true,
      help: 'fingerprint of the SSH host key of a HOST or, if no HOST is given, of any node; may be repeated',
    },
    {
      name: '--identity',
      short: '-i',
      value: { name: 'FILE', kind: 'file' },
      help: 'private key to log in with',
    },
  ],
  run: async (shell, input) => (await import('./trust-nodes.ts')).trustClusterNodes(shell, input),
});
