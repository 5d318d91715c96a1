/** Moves the parts of the cluster to a host before a fault. */
import { API_ADDRESS, DATASTORE_ADDRESS, KUBECTL } from '@holdfast/harness/kubernetes-hosts.js';
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import { type Kubernetes, peerOf, untilHealthy, untilServing } from './cluster.ts';

export const ROLES = ['etcd', 'API address', 'leaders'] as const;
export type Role = (typeof ROLES)[number];

const RESOURCES = {
  etcd: { id: 'kubernetes-etcd', address: DATASTORE_ADDRESS },
  'API address': { id: 'kubernetes-address', address: API_ADDRESS },
} as const;
const ELECTED = ['kube-controller-manager', 'kube-scheduler'];
const LEADERS = `${KUBECTL} -n kube-system get lease ${ELECTED.join(' ')} -o jsonpath='{.items[*].spec.holderIdentity}'`;

/** Puts the Pods and the given roles on `host`, and the other roles on its peer. Leaves no constraint behind. */
export async function place(
  cluster: Kubernetes,
  host: SystemdHost,
  roles: readonly Role[] = ROLES,
): Promise<void> {
  const peer = peerOf(cluster.hosts, host);
  const holder = (role: Role): SystemdHost => (roles.includes(role) ? host : peer);
  await moveResource('etcd', holder('etcd'));
  await untilHealthy(cluster);
  await moveLeaders(cluster, holder('leaders'));
  await host.must(`${KUBECTL} cordon ${peer.name}
    ${KUBECTL} delete pods --field-selector spec.nodeName=${peer.name} --timeout 3m`);
  await untilServing(cluster, host);
  await host.must(`${KUBECTL} uncordon ${peer.name}`);
  await moveResource('API address', holder('API address'));
  await untilHealthy(cluster);
  for (const role of ROLES) {
    if (!(await holds(holder(role), role)))
      throw new Error(`${role}: did not stay on ${holder(role).name}`);
  }
}

export async function moveResource(role: keyof typeof RESOURCES, host: SystemdHost): Promise<void> {
  if (await holds(host, role)) return;
  const { id } = RESOURCES[role];
  await host.must(`crm --wait resource move ${id} ${host.name}; crm --wait resource clear ${id}`);
}

export async function holds(host: SystemdHost, role: Role): Promise<boolean> {
  if (role === 'leaders') return bothLeadersOn(host).test(await host.until(LEADERS));
  return (await host.must(`ip address show to ${RESOURCES[role].address}`)) !== '';
}

/** Kubernetes has no command for this, so the peer's candidates are paused until their leases have expired. */
async function moveLeaders({ hosts }: Kubernetes, host: SystemdHost): Promise<void> {
  if (await holds(host, 'leaders')) return;
  const peer = peerOf(hosts, host);
  const pids = (await peer.must(`pidof ${ELECTED.join(' ')}`)).trim();
  await peer.must(`kill -STOP ${pids}`);
  await host.until(LEADERS, bothLeadersOn(host));
  // A kubelet doubles its delay with each restart of a container. These restarts are not part of a fault.
  await peer.must(`kill -KILL ${pids} || true; systemctl restart kubelet`);
}

function bothLeadersOn({ name }: SystemdHost): RegExp {
  return new RegExp(`^${name}_\\S+ ${name}_`);
}
