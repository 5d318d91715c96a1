/** Gives a replacement node the files of `crm setup kubernetes`. */
import { fail, formatAgentName, ok } from '@holdfast/base';
import { findProgramErrors } from './checks.ts';
import { KUBERNETES_AGENT, KUBERNETES_DIRECTORY } from './files.ts';
import { inspectKubernetesHosts } from './hosts.ts';
import { copyDifferingFiles, type Preparation, type Replacement } from '../common/preparation.ts';

export async function prepareKubernetes({ nodes, primitives }: Replacement): Promise<Preparation> {
  if (primitives.every(({ agent }) => formatAgentName(agent) !== KUBERNETES_AGENT))
    return ok({ steps: [], losses: [], warnings: [] });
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
  const copy = await copyDifferingFiles(nodes, KUBERNETES_DIRECTORY);
  if (!copy.ok || installation !== '') return copy;
  return ok({
    ...copy.value,
    warnings: [`${node} has not joined Kubernetes; when it is online, run crm setup kubernetes`],
  });
}
