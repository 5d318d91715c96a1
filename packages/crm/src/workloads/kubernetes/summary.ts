/** Tells the user what remains to be done after the recipe. */
import { shellLine } from '@holdfast/base';
import { DATASTORE_TLS } from './datastore.ts';
import { API_PORT, K3S_KUBELET_FILE, KUBEADM_ADMIN, kubeadmFile } from './files.ts';
import { hostAndPort, type KubernetesHost, type KubernetesHosts } from './hosts.ts';
import { kubernetesNodeName } from './questions.ts';
import type { NewClusterAnswers } from './answers.ts';

export const COMPLETE_SUMMARY = 'When a node is fenced, its Pods are released to the other node.';
export const KUBEADM_SUMMARY = `To use kubectl, run export KUBECONFIG=${KUBEADM_ADMIN}. A node becomes Ready when a Pod network is installed.`;

export function newClusterSummary(
  hosts: KubernetesHosts,
  answers: NewClusterAnswers,
  endpoint: string,
): readonly string[] {
  const urls = answers.address.map((each) => `https://${hostAndPort(each, API_PORT)}`);
  const api = `The address of the API is ${urls.join(' or ')}.`;
  if (answers.runKubeadm !== undefined) return [api, COMPLETE_SUMMARY, KUBEADM_SUMMARY];
  if (answers.distribution === 'kubeadm')
    return [
      api,
      `Kubernetes does not run yet. Review ${kubeadmFile('NODE')} on each node, and then run:`,
      '  crm setup kubernetes --run-kubeadm',
    ];
  return [
    api,
    'Kubernetes does not run yet. Install k3s with these options, and with the same secret in K3S_TOKEN on both nodes:',
    ...(hasPassword(endpoint)
      ? [`Also set K3S_DATASTORE_ENDPOINT to ${endpoint}, because all users can read the options.`]
      : []),
    ...hosts.flatMap((host) => [
      `  # on ${host.node}`,
      `  k3s server ${k3sOptions(host, answers, endpoint).join(' \\\n    ')}`,
    ]),
    "Then run crm setup kubernetes again, which compares the keys and creates the agent's credential.",
  ];
}

function hasPassword(endpoint: string): boolean {
  return endpoint.startsWith('postgres:');
}

function k3sOptions(
  { node, address }: KubernetesHost,
  answers: NewClusterAnswers,
  endpoint: string,
): readonly string[] {
  const options = {
    ...(!hasPassword(endpoint) && { 'datastore-endpoint': endpoint }),
    ...(endpoint.startsWith('https:') && {
      'datastore-cafile': DATASTORE_TLS.ca,
      'datastore-certfile': DATASTORE_TLS.clientCert,
      'datastore-keyfile': DATASTORE_TLS.clientKey,
    }),
    'tls-san': answers.address.join(','),
    'cluster-cidr': answers.podSubnet,
    'service-cidr': answers.serviceSubnet,
    'node-name': kubernetesNodeName(answers, node),
    'node-ip': address,
    'advertise-address': address,
    'kubelet-arg': `config=${K3S_KUBELET_FILE}`,
  };
  return Object.entries(options).map(([name, value]) => shellLine(`--${name}`, value));
}
