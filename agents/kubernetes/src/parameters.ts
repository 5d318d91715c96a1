/** The agent's parameters. */
import type { Context } from '@holdfast/agent';

export const PARAMETERS = {
  kubeconfig: {
    type: 'string',
    required: true,
    reloadable: true,
    pattern: '^/.+$',
    shortdesc: 'Absolute path of the kubeconfig file',
    longdesc:
      'Its current context must have a token or a client certificate. The agent warns until the file exists, and notices when it changes.',
  },
  node_map: {
    type: 'string',
    default: '',
    reloadable: true,
    shortdesc: 'Kubernetes names of the cluster nodes',
    longdesc:
      'For example haone:k8s-a;hatwo:k8s-b. Names that differ only in case or domain need no entry.',
  },
  trust_watchdog: {
    type: 'boolean',
    default: false,
    reloadable: true,
    shortdesc: 'Also release Pods after fencing by SBD or a watchdog',
    longdesc:
      'If Holdfast is stopped on a node that has just lost contact with the others, the node counts as fenced without a reset, and its Pods would then run twice.',
  },
  api_url: {
    type: 'string',
    pattern: '^https://\\S+$',
    shortdesc: "URL of this node's API server",
    longdesc:
      'For example https://127.0.0.1:6443. If set, the node attribute is 2000 while this server is ready, 1000 while it is alive but not ready, and 0 otherwise.',
  },
  attribute: {
    type: 'string',
    shortdesc: "Name of the node attribute for the API server's score",
    longdesc: 'Defaults to the resource ID followed by -api.',
  },
  shared_files: {
    type: 'string',
    default: '',
    reloadable: true,
    shortdesc: 'Files that must be equal on all nodes',
    longdesc:
      'Separate paths with spaces. The instances of a clone warn if their files differ. If the list has an etcd.yaml in the directory of kubeconfig, the agent also maintains that etcd.',
  },
  certificates: {
    type: 'string',
    default: '',
    reloadable: true,
    shortdesc: 'Directories with certificates and kubeconfig files',
    longdesc: 'Separate paths with spaces. The agent warns 60 days before a certificate expires.',
  },
  snapshots: {
    type: 'integer',
    default: 7,
    minimum: 0,
    reloadable: true,
    shortdesc: 'Number of daily etcd snapshots that each node keeps',
    longdesc: 'With 0, the agent neither saves nor deletes snapshots.',
  },
  snapshot_directory: {
    type: 'string',
    default: '/var/lib/holdfast-etcd-snapshots',
    pattern: '^/.+$',
    reloadable: true,
    shortdesc: 'Directory for the etcd snapshots',
    longdesc: "Use a directory that the nodes do not share, outside etcd's volume.",
  },
  defragment: {
    type: 'boolean',
    default: true,
    reloadable: true,
    shortdesc: 'Defragment etcd when it approaches its quota',
    longdesc: 'The agent also compacts a full etcd, and clears its alarm when it has space again.',
  },
} as const;

export type KubernetesContext = Context<typeof PARAMETERS>;

export function splitPaths(text: string): readonly string[] {
  return text.split(/\s+/).filter((path) => path !== '');
}
