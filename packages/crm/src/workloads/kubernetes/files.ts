/** The locations of the files that the recipe writes, and of those that the distributions keep. */

/** This directory has the same content on both nodes. */
export const KUBERNETES_DIRECTORY = '/etc/holdfast/kubernetes';
export const PKI_DIRECTORY = `${KUBERNETES_DIRECTORY}/pki`;
export const AGENT_KUBECONFIG = `${KUBERNETES_DIRECTORY}/agent.conf`;
export const K3S_KUBELET_FILE = `${KUBERNETES_DIRECTORY}/kubelet.yaml`;
export const KUBEADM_PKI = '/etc/kubernetes/pki';
export const KUBEADM_ADMIN = '/etc/kubernetes/admin.conf';
/** Exists from the start of kubeadm until it has succeeded. */
export const UNFINISHED_MARK = '/etc/kubernetes/holdfast-setup-unfinished';
export const K3S_SERVER = '/var/lib/rancher/k3s/server';
export const RKE2_SERVER = '/var/lib/rancher/rke2/server';
export const KUBERNETES_AGENT = 'ocf:holdfast:kubernetes';
export const API_PORT = 6443;
export const KUBELET_PORT = 10_250;
export const LOCAL_API = `https://127.0.0.1:${API_PORT}`;

export type Distribution = 'kubeadm' | 'k3s';

/** The keys and certificates with which one API server accepts what the other has issued. */
export const SHARED_KEYS: Readonly<Record<Distribution, readonly string[]>> = {
  kubeadm: ['ca.crt', 'ca.key', 'sa.key', 'sa.pub', 'front-proxy-ca.crt', 'front-proxy-ca.key'].map(
    (name) => `${KUBEADM_PKI}/${name}`,
  ),
  k3s: ['server-ca.crt', 'client-ca.crt', 'request-header-ca.crt', 'service.key'].map(
    (name) => `${K3S_SERVER}/tls/${name}`,
  ),
};

/** The same files of all distributions that the recipe recognizes. */
export const KNOWN_KEYS: readonly string[] = [
  ...Object.values(SHARED_KEYS).flat(),
  ...SHARED_KEYS.k3s.map((path) => path.replace(K3S_SERVER, RKE2_SERVER)),
  ...[K3S_SERVER, RKE2_SERVER].map((directory) => `${directory}/cred/encryption-config.json`),
];

export const CERTIFICATE_DIRECTORIES: Readonly<Record<Distribution, string>> = {
  kubeadm: KUBEADM_PKI,
  k3s: `${K3S_SERVER}/tls`,
};

export function kubeadmFile(node: string): string {
  return `${KUBERNETES_DIRECTORY}/kubeadm-${node}.yaml`;
}
