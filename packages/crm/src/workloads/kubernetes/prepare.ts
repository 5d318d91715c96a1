/** Gives a node the files of `crm setup kubernetes`. */
import { fail, ok } from '@holdfast/base';
import { findProgramErrors } from './checks.ts';
import { KUBERNETES_DIRECTORY } from './files.ts';
import { inspectKubernetesHosts } from './hosts.ts';
import { copyNeededFiles, type HostContext, type Preparation } from '../common/preparation.ts';

export async function prepareKubernetes(context: HostContext): Promise<Preparation> {
  const { purpose, nodes, primitives } = context;
  if (purpose === 'repair')
    return copyNeededFiles(context, KUBERNETES_DIRECTORY, (file) =>
      /\/(agent\.conf|(etcd|kubelet|kubeadm-[^/]+)\.yaml|pki\/\w+\.(crt|key))$/.test(file),
    );
  const hosts = await inspectKubernetesHosts(nodes, {});
  if (!hosts.ok) return fail([hosts.fault]);
  const [survivor, { node, installation }] = hosts.value;
  const errors = findProgramErrors(hosts.value, [
    ...(survivor.recipeFiles.includes(`${KUBERNETES_DIRECTORY}/etcd.yaml`) ? ['etcd'] : []),
    ...(primitives.some(({ agent }) => agent.type === 'kine') && survivor.programs.has('kine')
      ? ['kine']
      : []),
  ]);
  if (errors.length > 0) return fail(errors);
  const copy = await copyNeededFiles(context, KUBERNETES_DIRECTORY);
  if (!copy.ok || installation !== '' || purpose === 'rebuild') return copy;
  return ok({
    ...copy.value,
    warnings: [`${node} has not joined Kubernetes; when it is online, run crm setup kubernetes`],
  });
}

export function rebuildKubernetes(): Promise<Preparation> {
  const advice =
    'Kubernetes itself cannot be rebuilt. Restore its datastore, start the applications, and install it again (with kubeadm, run crm setup kubernetes --run-kubeadm); see "Rebuilding both nodes" in docs/operate/backup.md.';
  return Promise.resolve(ok({ steps: [], losses: [], warnings: [], advice: [advice] }));
}
