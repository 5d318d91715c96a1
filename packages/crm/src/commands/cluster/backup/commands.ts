/** Defines `cluster backup` and `cluster restore`. Their implementations are loaded on demand. */
import { defineShellCommand, type ShellCommand } from '../../../core/level.ts';

const PASSPHRASE_FILE = {
  name: '--passphrase-file',
  value: { name: 'FILE', kind: 'file' },
  help: "file whose first line is the archive's passphrase; - for standard input",
} as const;

export const CLUSTER_BACKUP_COMMANDS: readonly ShellCommand[] = [
  defineShellCommand({
    names: 'backup',
    help: "Save the configuration and every node's cluster files in one archive.",
    details: `The archive contains the configuration, corosync.conf, the cluster key, secret parameters, certificates, custom agents and the files that the configuration refers to. It does not contain application data. Only its owner can read the file; with --encrypt or --passphrase-file, it is also encrypted.
If a node is unreachable, the archive is written without that node's files, and the exit code is 1. Such an archive never replaces an existing one; it is named FILE.partial instead.`,
    arguments: [
      {
        name: 'FILE',
        kind: 'file',
        isOptional: true,
        help: 'default: holdfast-CLUSTER-TIME.tar.gz in the current directory',
      },
    ],
    options: [
      { name: '--encrypt', help: 'prompt for a passphrase and encrypt the archive' },
      PASSPHRASE_FILE,
      { name: '--force', help: 'overwrite FILE if it exists' },
    ],
    run: async (shell, input) => (await import('./backup.ts')).backUpCluster(shell, input),
  }),
  defineShellCommand({
    names: 'restore',
    help: 'Restore this node from an archive that crm cluster backup created.',
    details: `Run this command on each node. It restores the node's files and the configuration, and starts the daemon. The restored cluster is in maintenance mode, so that no service starts before its data has been restored. If it uses the recipes, continue with crm setup rebuild.
If another node has survived and is running, this node adopts the configuration of that node instead, and may start resources at once. In that case, first run crm node standby NODE on the survivor.`,
    arguments: [{ name: 'FILE', kind: 'file' }],
    options: [
      {
        name: '--node',
        value: { name: 'NAME', kind: 'text' },
        help: 'the node to restore; default: the one with the name or an address of this host',
      },
      PASSPHRASE_FILE,
      {
        name: '--dry-run',
        help: 'check the archive and list the files, without changing anything',
      },
      {
        name: '--no-start',
        help: 'do not start the daemon, so that corosync.conf can be edited first',
      },
      {
        name: '--force',
        help: "replace this host's existing cluster files, keeping copies next to them",
      },
    ],
    run: async (shell, input) => (await import('./restore.ts')).restoreNode(shell, input),
  }),
];
