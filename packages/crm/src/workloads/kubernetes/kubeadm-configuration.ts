/** Writes the configuration with which kubeadm creates the control plane on either node, or joins it from there. */
import { shellLine } from '@holdfast/base';
import type { RecipeStep } from '../common/plan.ts';
import { type Datastore, DATASTORE_TLS } from './datastore.ts';
import { API_PORT, kubeadmFile, KUBERNETES_DIRECTORY } from './files.ts';
import { hostAndPort, type KubernetesHost, type KubernetesHosts } from './hosts.ts';
import { kubernetesNodeName } from './questions.ts';
import { COPY_FUNCTIONS } from '../common/copy-tree.ts';
import type { NewClusterAnswers } from './answers.ts';

const PATCHES = `${KUBERNETES_DIRECTORY}/patches`;
/** A joining node finds the cluster with a temporary kubeconfig, which it signs with its copy of the authority's key. */
export const JOIN_DIRECTORY = '/run/holdfast-kubeadm';

const API_SERVER_PATCH = `# The API server keeps running while the datastore fails over.
spec:
  containers:
    - name: kube-apiserver
      livenessProbe:
        httpGet:
          path: /livez?exclude=etcd
`;

/**
 * No Pod is replaced until the leases of a lost node have expired, which takes 15 s by default. A leader exits if it
 * cannot renew its lease before the deadline, so the deadline must outlast a switchover of the datastore.
 */
const LEADER_ELECTION = `
  extraArgs:
    - { name: leader-elect-lease-duration, value: 10s }
    - { name: leader-elect-renew-deadline, value: 8s }
    - { name: leader-elect-retry-period, value: 1s }`;

/** k3s gets the same settings in a file of its own. */
export const KUBELET_CONFIGURATION = `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
# A host that shuts down is not fenced, so its kubelet must end the Pods.
# CoreDNS ends before the API server, to which the kubelet reports that.
shutdownGracePeriodByPodPriority:
  - { priority: 0, shutdownGracePeriodSeconds: 15 }
  - { priority: 2000000000, shutdownGracePeriodSeconds: 10 }
  - { priority: 2000001000, shutdownGracePeriodSeconds: 5 }
`;

type KubeadmDatastore = Pick<Datastore, 'endpoint' | 'ignoredChecks'>;

/** Returns the steps that write the files for both nodes on the first one. */
export function kubeadmFileSteps(
  hosts: KubernetesHosts,
  answers: NewClusterAnswers,
  datastore: KubeadmDatastore,
): readonly RecipeStep[] {
  const [{ node }] = hosts;
  const own = answers.kubeadmPatches;
  return [
    {
      ...{ kind: 'commands', node, title: `create ${PATCHES}`, undo: [] },
      commands:
        own === undefined
          ? [`mkdir ${PATCHES}`]
          : [
              COPY_FUNCTIONS,
              shellLine('copy_tree', own, PATCHES, '--dereference', '--owner=0', '--group=0'),
            ],
    },
    {
      kind: 'file',
      node,
      path: `${PATCHES}/kube-apiserver-holdfast+strategic.yaml`,
      content: API_SERVER_PATCH,
    },
    ...hosts.map((host): RecipeStep => ({
      ...{ kind: 'file', node, path: kubeadmFile(host.node) },
      content: [
        ...clusterDocuments(hosts[0], answers, datastore),
        ...nodeDocuments(host, answers, datastore),
      ].join('---\n'),
    })),
  ];
}

function clusterDocuments(
  { versions }: KubernetesHost,
  answers: NewClusterAnswers,
  { endpoint }: KubeadmDatastore,
): readonly string[] {
  const { podSubnet: pods, serviceSubnet: services } = answers;
  const [address = '', ...others] = answers.address;
  const names = others.length === 0 ? '' : `  certSANs: ${JSON.stringify(others)}\n`;
  return [
    `apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v${versions.get('kubeadm') ?? ''}
controlPlaneEndpoint: "${hostAndPort(address, API_PORT)}"
# With kubeadm's default of one year, an unattended cluster would stop.
certificateValidityPeriod: 87600h
caCertificateValidityPeriod: 175200h
networking: { podSubnet: "${pods}", serviceSubnet: "${services}" }
etcd:
  external:
    endpoints: ["${endpoint}"]
    caFile: ${DATASTORE_TLS.ca}
    certFile: ${DATASTORE_TLS.clientCert}
    keyFile: ${DATASTORE_TLS.clientKey}
apiServer:
${names}  extraArgs: [{ name: shutdown-watch-termination-grace-period, value: 1s }]
controllerManager:${LEADER_ELECTION}
scheduler:${LEADER_ELECTION}
`,
    KUBELET_CONFIGURATION,
  ];
}

/** The node's address is fixed, because the kubelet and the API server could otherwise choose a floating one. */
function nodeDocuments(
  { node, address }: KubernetesHost,
  answers: NewClusterAnswers,
  { ignoredChecks }: KubeadmDatastore,
): readonly string[] {
  const ignored = [...ignoredChecks, ...(answers.ignorePreflightErrors ?? [])];
  const endpoint = `localAPIEndpoint: { advertiseAddress: "${address}" }`;
  const common = `patches: { directory: ${PATCHES} }
nodeRegistration:
  name: "${kubernetesNodeName(answers, node)}"
  taints: []
  kubeletExtraArgs: [{ name: node-ip, value: "${address}" }]
  ignorePreflightErrors: ${JSON.stringify(ignored)}
`;
  return [
    `apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
${endpoint}
${common}`,
    `apiVersion: kubeadm.k8s.io/v1beta4
kind: JoinConfiguration
discovery: { file: { kubeConfigPath: ${JOIN_DIRECTORY}/admin.conf } }
controlPlane: { ${endpoint} }
${common}`,
  ];
}
