/** A Holdfast pair on systemd hosts that are ready for real kubeadm. See docs/internals/testing.md. */
import { existsSync, readFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { installMockDrbd, MOCK_DISK } from './mock-drbd.ts';
import { CHECKOUT } from './paths.ts';
import {
  bootPair,
  missingSystemdHosts,
  type SystemdHost,
  type SystemdHosts,
} from './systemd-hosts.ts';

export { crashHost, cutPower, drbdRefusals, MOCK_DISK } from './mock-drbd.ts';

export const KUBERNETES_VERSION = '1.34.3';
export const PREVIOUS_KUBERNETES_VERSION = '1.33.4';
export type KubernetesVersion = typeof KUBERNETES_VERSION | typeof PREVIOUS_KUBERNETES_VERSION;

export const API_ADDRESS = '10.78.0.111';
export const DATASTORE_ADDRESS = '10.78.0.110';
/** Contains a shell and BusyBox's other commands. Without a command, it idles. */
export const WORKLOAD_IMAGE = 'localhost/busybox:1';
/** Runs kubectl on a host as the administrator. */
export const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
/** The recipe for these hosts. kubeadm's system verification would reject their cgroups. */
export const SETUP_KUBERNETES = `crm setup kubernetes --address ${API_ADDRESS} --datastore-address ${DATASTORE_ADDRESS} --disk ${MOCK_DISK} --ignore-preflight-errors SystemVerification --run-kubeadm --yes`;

/** The etcd of Debian 12 is too old for kubeadm. */
const SUITE = 'trixie';
const PACKAGES = [
  ...['etcd-server', 'etcd-client', 'openssl', 'e2fsprogs', 'iptables'],
  ...['containerd', 'runc', 'containernetworking-plugins', 'busybox-static'],
];
export const KUBERNETES_PROGRAMS: Readonly<Record<KubernetesVersion, string>> = {
  [KUBERNETES_VERSION]: '/opt/holdfast-test-kubernetes/bin',
  [PREVIOUS_KUBERNETES_VERSION]: '/opt/holdfast-test-kubernetes-previous/bin',
};
/** The directory in which the hosts find the scripts, and the programs of each version. */
const SHARED = '/srv/share/kubernetes';

/** Returns the reason to skip a test, or false. */
export function missingKubernetesHosts(): string | false {
  const reason = missingSystemdHosts(PACKAGES, SUITE);
  if (reason !== false) return reason;
  if (
    !Object.values(KUBERNETES_PROGRAMS).every((directory) => existsSync(join(directory, 'kubeadm')))
  )
    return 'needs Kubernetes from conda-forge (install micromamba; npm run setup:peers -- --nightly)';
  if (!existsSync('/dev/loop-control')) return 'needs loop devices';
  return (
    !readFileSync('/proc/self/cgroup', 'utf8').includes(':memory:') &&
    'needs cgroup v1 controllers (boot with systemd.unified_cgroup_hierarchy=0)'
  );
}

/** Boots the pair, on which `SETUP_KUBERNETES` can then run. The caller closes it. */
export async function bootKubernetesHosts(
  version: KubernetesVersion = KUBERNETES_VERSION,
): Promise<SystemdHosts> {
  const reason = missingKubernetesHosts();
  if (reason !== false) throw new Error(`running Kubernetes ${reason}`);
  const hosts = await bootPair({ suite: SUITE });
  try {
    await prepareHosts(hosts, version);
  } catch (cause) {
    await hosts.close();
    throw cause;
  }
  return hosts;
}

/** Replaces a program with that of `KUBERNETES_VERSION`, like a package upgrade. A kubelet is not restarted. */
export async function upgradeKubernetesProgram(
  host: SystemdHost,
  program: 'kubeadm' | 'kubelet',
): Promise<void> {
  await host.must(`ln -sf ${SHARED}/${KUBERNETES_VERSION}/${program} /usr/bin/`);
}

async function prepareHosts(hosts: SystemdHosts, version: KubernetesVersion): Promise<void> {
  const versions = new Set<KubernetesVersion>([version, KUBERNETES_VERSION]);
  const shared = join(hosts.share, 'kubernetes');
  await cp(join(CHECKOUT, 'test/harness/scripts/kubernetes'), shared, { recursive: true });
  for (const each of versions)
    await cp(KUBERNETES_PROGRAMS[each], join(shared, each), { recursive: true });
  await hosts.one.authorizeOn(hosts.two);
  await hosts.each(async (host) => {
    const podSubnet = `10.244.${host.outlet}.0/24`;
    await host.enableForwarding();
    // containerd must not start before it is isolated.
    await host.must('systemctl mask containerd');
    await host.install(...PACKAGES);
    await host.must(`ln -s ${SHARED}/${version}/kube{adm,let} ${SHARED}/${KUBERNETES_VERSION}/kubectl /usr/bin/
      bash ${SHARED}/install.sh ${podSubnet}`);
    for (const each of versions) await host.must(`bash ${SHARED}/images.sh ${SHARED}/${each}`);
    await hosts.client.must(`ip route add ${podSubnet} via ${host.address}`);
  });
  await installMockDrbd(hosts);
}
