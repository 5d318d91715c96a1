/** Inspects what a node has of Kubernetes: programs, ports, keys and an existing control plane. */
import { bracketIpv6, type DistributionFamily, ok, type Result, shellLine } from '@holdfast/base';
import {
  LIST_DISTRIBUTION,
  type NodePair,
  onBothNodes,
  probedFamily,
  probeNode,
  type ProbeOutput,
} from '../../change/nodes.ts';
import {
  K3S_SERVER,
  KNOWN_KEYS,
  KUBEADM_ADMIN,
  KUBEADM_PKI,
  KUBERNETES_DIRECTORY,
  RKE2_SERVER,
  UNFINISHED_MARK,
} from './files.ts';
import type { KubernetesOptions } from './answers.ts';

export type KubernetesHost = {
  readonly node: string;
  readonly family: DistributionFamily;
  /** The node's own address in the subnet of the API. */
  readonly address: string;
  /** The addresses of the node outside the Pod network, with their prefix lengths. */
  readonly subnets: readonly string[];
  /** The path of each program that is installed. */
  readonly programs: ReadonlyMap<string, string>;
  readonly versions: ReadonlyMap<string, string>;
  /** The listening TCP sockets, as `ADDRESS:PORT`. */
  readonly listeners: readonly string[];
  /** The digest of each file that exists and must be equal on both nodes. */
  readonly digests: ReadonlyMap<string, string>;
  /** A file that shows that the node belongs to a Kubernetes cluster, or an empty string. */
  readonly installation: string;
  /** The directory or manifest of a datastore that the distribution runs on this node, or an empty string. */
  readonly localDatastore: string;
  /** The administrator's kubeconfig, or an empty string. */
  readonly kubeconfig: string;
  /** Why the API cannot be used with that file, or an empty string. */
  readonly apiError: string;
  /** The URL in that file. */
  readonly server: string;
  readonly nodeNames: readonly string[];
  /** Whether the agent's manifest has been applied. */
  readonly hasAccount: boolean;
  /** The files in the recipe's directory. */
  readonly recipeFiles: readonly string[];
  readonly hasSwap: boolean;
  readonly hasPatches: boolean;
  /** The floating addresses that the certificate of the API server lacks. */
  readonly unlistedAddresses: readonly string[];
};

export type KubernetesHosts = readonly [KubernetesHost, KubernetesHost];

/** sudo omits the directories in which k3s and downloaded programs are usually installed. */
export const FIND_PROGRAMS = 'PATH="$PATH:/usr/local/bin:/snap/bin:/var/lib/rancher/rke2/bin"';
export const FIND_KUBECTL = 'command -v kubectl >/dev/null || kubectl() { k3s kubectl "$@"; }';

/** `kubeadm reset` leaves the interfaces of the Pod network behind. */
const POD_INTERFACES = 'cni0|flannel|cilium|vxlan.calico|tunl0|kube-';

const INSPECT = String.raw`${FIND_PROGRAMS}
require ip ss
${LIST_DISTRIBUTION}
[ -z "$1" ] || ip -oneline route get "$1" | sed -n 's/.* src \([^ ]*\).*/address=\1/p'
ip -oneline address | grep -vE '^[0-9]+: (${POD_INTERFACES})' | sed -n 's/.* inet6\{0,1\} \([^ ]*\/[0-9]*\) .*/subnet=\1/p'
ss -Hltn | while read -r _ _ _ socket _; do echo "listener=$socket"; done
for name in etcd kine openssl kubeadm kubelet kubectl k3s; do command -v $name | sed "s/^/program=$name /"; done
etcd --version 2>/dev/null | sed -n 's/^etcd Version:/version=etcd/p'
kubeadm version --output short 2>/dev/null | sed 's/^v/version=kubeadm /'
manifests=/etc/kubernetes/manifests
ls -Ud ${UNFINISHED_MARK} $manifests/kube-apiserver.yaml /etc/kubernetes/kubelet.conf ${K3S_SERVER}/token \
  /var/lib/rancher/*/agent/kubelet.kubeconfig /var/snap/microk8s/current /var/lib/k0s/kubelet.conf 2>/dev/null | emit installation
ls -d $manifests/etcd.yaml ${K3S_SERVER}/db/state.db ${K3S_SERVER}/db/etcd/member ${RKE2_SERVER}/db/etcd/member 2>/dev/null | emit datastore
encryption=$(sed -n 's/.*- --encryption-provider-config=//p' $manifests/kube-apiserver.yaml 2>/dev/null)
${shellLine('sha256sum', ...KNOWN_KEYS)} "$encryption" 2>/dev/null |
  sed 's/^\([^ ]*\)  \(.*\)/digest=\2 \1/'
find ${KUBERNETES_DIRECTORY} -type f 2>/dev/null | emit file
sed 1d /proc/swaps 2>/dev/null | emit swap
[ ! -d "$3" ] || echo patches=yes
for ip in $4; do ! openssl x509 -noout -checkip "$ip" -in ${KUBEADM_PKI}/apiserver.crt 2>/dev/null | grep -q NOT || echo "unlisted=$ip"; done
${FIND_KUBECTL}
if [ -n "$2" ]; then set -- "$2"; else set -- ${KUBEADM_ADMIN} /etc/rancher/k3s/k3s.yaml /etc/rancher/rke2/rke2.yaml; fi
for file; do
  [ -f "$file" ] || continue
  printf 'kubeconfig=%s\n' "$file"
  output=$(kubectl --kubeconfig "$file" --request-timeout 15s get nodes --output name 2>&1) || printf '%s\n' "$output" | tail -n 1 | emit error
  printf '%s\n' "$output" | sed -n 's|^node/|name=|p'
  echo "server=$(kubectl --kubeconfig "$file" config view --minify --output 'jsonpath={.clusters[0].cluster.server}')"
  kubectl --kubeconfig "$file" --request-timeout 15s get clusterrole holdfast --output name 2>/dev/null | emit account
  break
done`;

export function inspectKubernetesHosts(
  nodes: NodePair,
  { address = [], kubeconfig = '', kubeadmPatches = '' }: KubernetesOptions,
): Promise<Result<KubernetesHosts, string>> {
  const args = [address[0] ?? '', kubeconfig, kubeadmPatches, address.join(' ')];
  return onBothNodes(nodes, async (node) => {
    const output = await probeNode(node, INSPECT, args);
    return output.ok ? ok(readKubernetesHost(node.name, output.value)) : output;
  });
}

export function readKubernetesHost(node: string, { first, all }: ProbeOutput): KubernetesHost {
  const table = (key: string): ReadonlyMap<string, string> =>
    new Map(all(key).map((line) => [line.replace(/ \S*$/, ''), line.replace(/.* /, '')]));
  return {
    node,
    family: probedFamily({ all }),
    address: first('address'),
    subnets: all('subnet'),
    programs: table('program'),
    versions: table('version'),
    listeners: all('listener'),
    digests: table('digest'),
    installation: first('installation'),
    localDatastore: first('datastore'),
    kubeconfig: first('kubeconfig'),
    apiError: first('error'),
    server: first('server'),
    nodeNames: all('name'),
    hasAccount: first('account') !== '',
    recipeFiles: all('file'),
    hasSwap: first('swap') !== '',
    hasPatches: first('patches') !== '',
    unlistedAddresses: all('unlisted'),
  };
}

/** Returns true if a program has the port on this address, or on any address if none is given. */
export function isPortInUse(
  { listeners }: KubernetesHost,
  port: number,
  address?: string,
): boolean {
  return listeners.some((socket) =>
    address === undefined
      ? socket.endsWith(`:${port}`)
      : ['*', '0.0.0.0', '[::]', address].some((each) => socket === `${each}:${port}`),
  );
}

/** Returns the lowest port from `first` on that is free on both nodes. */
export function freePort(hosts: KubernetesHosts, first: number, address?: string): number {
  let port = first;
  while (hosts.some((host) => isPortInUse(host, port, address))) port += 1;
  return port;
}

export function hostAndPort(address: string, port: number | string): string {
  return `${bracketIpv6(address)}:${port}`;
}
