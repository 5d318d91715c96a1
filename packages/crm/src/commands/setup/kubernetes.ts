/** Defines `crm setup kubernetes`. */
import { defineShellCommand } from '../../core/level.ts';
import { SHELL_EXIT_OK } from '../../core/shell.ts';
import { DISK_OPTION, PROCEDURE, RECIPE_OPTIONS, REPLICATION_NETWORK_OPTION } from './options.ts';

export const kubernetesCommand = defineShellCommand({
  names: 'kubernetes',
  help: 'Set up a datastore, an API address and the failover of Pods for Kubernetes.',
  details: `${PROCEDURE} Unless it runs kubeadm itself, run it again without options when Kubernetes is up. It then compares the keys of both nodes, and creates the credential with which the cluster releases the Pods of a fenced node.`,
  options: [
    {
      name: '--address',
      value: { name: 'ADDRESS', kind: 'text' },
      isRepeated: true,
      help: 'unused IP address for the Kubernetes API; several move together, and the nodes use the first',
    },
    {
      name: '--datastore',
      value: { name: 'KIND', kind: ['etcd', 'kine', 'existing'] },
      help: 'etcd on a replicated disk, Kine on PostgreSQL, or that of a running Kubernetes (default: etcd)',
    },
    {
      name: '--datastore-address',
      value: { name: 'ADDRESS', kind: 'text' },
      help: 'unused IP address for etcd or PostgreSQL',
    },
    DISK_OPTION,
    REPLICATION_NETWORK_OPTION,
    {
      name: '--data',
      value: { name: 'new|NODE', kind: 'text' },
      help: "NODE: keep that node's filesystem or PostgreSQL server (default: new)",
    },
    {
      name: '--password-file',
      value: { name: 'FILE', kind: 'file' },
      help: 'for Kine, a file with the password of the role postgres; - for standard input',
    },
    {
      name: '--port',
      value: { name: 'PORT', kind: 'text' },
      help: "for Kine, PostgreSQL's port (default: 5432)",
    },
    {
      name: '--distribution',
      value: { name: 'NAME', kind: ['kubeadm', 'k3s'] },
      help: "write kubeadm's configuration, or print the options for k3s (default: kubeadm)",
    },
    {
      name: '--run-kubeadm',
      help: 'also run kubeadm init on one node and kubeadm join on the other',
    },
    {
      name: '--kubeadm-patches',
      value: { name: 'DIR', kind: 'text' },
      help: 'directory with additional patches for kubeadm',
    },
    {
      name: '--ignore-preflight-errors',
      value: { name: 'CHECK,…', kind: 'text' },
      help: 'checks whose errors kubeadm ignores',
    },
    {
      name: '--pod-subnet',
      value: { name: 'CIDR', kind: 'text' },
      help: 'subnet for Pods (default: 10.244.0.0/16, or 10.42.0.0/16 for k3s)',
    },
    {
      name: '--service-subnet',
      value: { name: 'CIDR', kind: 'text' },
      help: 'subnet for Services (default: 10.96.0.0/12, or 10.43.0.0/16 for k3s)',
    },
    {
      name: '--node-map',
      value: { name: 'NODE:NAME,…', kind: 'text' },
      help: "the nodes' names in Kubernetes, if they differ",
    },
    {
      name: '--kubeconfig',
      value: { name: 'FILE', kind: 'text' },
      help: "an administrator's kubeconfig for a running Kubernetes (default: that of kubeadm, k3s or RKE2)",
    },
    {
      name: '--name',
      value: { name: 'NAME', kind: 'text' },
      help: 'prefix of the resource names (default: kubernetes)',
    },
    {
      name: '--print-manifest',
      help: "print the agent's service account and permissions, and exit",
    },
    ...RECIPE_OPTIONS,
  ],
  run: async (shell, input) => {
    if (input.printManifest) {
      shell.io.out((await import('@holdfast/bootstrap')).kubernetesAgentManifest());
      return SHELL_EXIT_OK;
    }
    const { runRecipe } = await import('../../recipes/run.ts');
    const { KUBERNETES } = await import('../../workloads/kubernetes/workload.ts');
    return runRecipe(shell, KUBERNETES, input);
  },
});
