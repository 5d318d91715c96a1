/** The faults. Each one hits the host that runs the Pods, and returns when both hosts have booted. */
import { strictEqual } from 'node:assert';
import { monotonicNow } from '@holdfast/base';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import {
  crashHost,
  cutPower,
  DATASTORE_ADDRESS,
  KUBECTL,
} from '@holdfast/harness/kubernetes-hosts.js';
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import { outageMs } from './client.ts';
import { type Kubernetes, peerOf, RECOVERY_WAIT, untilHealthy, untilServing } from './cluster.ts';
import { holds, moveResource } from './placement.ts';

type Fault = {
  /** If false, no node may be fenced and no Pod may be replaced. */
  readonly losesNode: boolean;
  readonly inject: (cluster: Kubernetes, host: SystemdHost) => Promise<void>;
};

export type Outages = { readonly apiMs: number; readonly deploymentMs: number };

/** This takes at least 20 s, in which the agent's monitor runs many times. */
const WRITES_WHILE_STOPPED = 100;
/** A Pod that is evicted has a deletion time before it is replaced. */
const POD_IDENTITIES = `${KUBECTL} get pods -o jsonpath='{.items[*].metadata.uid} {.items[*].metadata.deletionTimestamp}'`;

/** The clean stop comes after faults that fence, because an earlier fencing must not release the Pods. */
export const FAULTS = {
  'power-cut': { losesNode: true, inject: keptOff(({ hosts }, host) => cutPower(hosts, host)) },
  move: { losesNode: false, inject: swapResources },
  'power-cycle': {
    losesNode: true,
    inject: ({ hosts }, host) => host.reboot(() => cutPower(hosts, host)),
  },
  hang: { losesNode: true, inject: keptOff(({ hosts }, host) => crashHost(hosts, host)) },
  'frozen-etcd': { losesNode: false, inject: freezeEtcd },
  'link-cut': { losesNode: true, inject: keptOff((_, host) => host.cut()) },
  'clean-stop': { losesNode: false, inject: stopHoldfast },
  split: { losesNode: true, inject: split },
} as const satisfies Record<string, Fault>;

export type FaultKind = keyof typeof FAULTS;

/** Injects a fault, and waits until the cluster is healthy again. */
export async function runFault(
  cluster: Kubernetes,
  kind: FaultKind,
  host: SystemdHost,
): Promise<Outages> {
  const { hosts, client } = cluster;
  const { inject, losesNode }: Fault = FAULTS[kind];
  const pods = await host.until(POD_IDENTITIES);
  const earlier = (await hosts.fencings()).length;
  const sinceMs = monotonicNow();
  await inject(cluster, host);
  await untilHealthy(cluster);
  const fenced = new Set((await fencedOutlets(cluster)).slice(earlier));
  if (fenced.size > Number(losesNode))
    throw new Error(`fenced the outlets ${[...fenced].join(' and ')}`);
  if (!losesNode) strictEqual(await host.until(POD_IDENTITIES), pods, 'a Pod was evicted');
  return { apiMs: outageMs(client.writes, sinceMs), deploymentMs: outageMs(client.pages, sinceMs) };
}

async function fencedOutlets({ hosts }: Kubernetes): Promise<readonly (number | undefined)[]> {
  return (await hosts.fencings()).map((event) => ('outlet' in event ? event.outlet : undefined));
}

/** The host returns only after both workloads have moved to its peer. */
function keptOff(fail: Fault['inject']): Fault['inject'] {
  return async (cluster, host) => {
    host.holdBoot();
    await fail(cluster, host);
    await untilServing(cluster, peerOf(cluster.hosts, host));
    await host.mend();
    await host.powerOn();
  };
}

/** Both hosts still reach the PDU and the client, so the fencing delay decides which one survives. */
async function split(cluster: Kubernetes): Promise<void> {
  const { hosts } = cluster;
  const earlier = (await hosts.fencings()).length;
  for (const host of hosts.all) host.holdBoot();
  await hosts.partition([hosts.one.name, hosts.two.name]);
  const orders = await eventuallyValue(
    'a node is fenced',
    () => fencedOutlets(cluster),
    (all) => all.length > earlier,
    RECOVERY_WAIT,
  );
  const survivor = orders[earlier] === hosts.one.outlet ? hosts.two : hosts.one;
  await survivor.until('crm_mon -1', /OFFLINE: /);
  await untilServing(cluster, survivor);
  await survivor.must('nft delete table ip cut');
  await hosts.each((host) => host.powerOn());
}

async function swapResources({ hosts: { one, two } }: Kubernetes): Promise<void> {
  for (const role of ['API address', 'etcd'] as const)
    await moveResource(role, (await holds(one, role)) ? two : one);
}

/** Debian's own etcd.service runs as well, so the process is identified by its address. */
async function freezeEtcd({ hosts: { one, two } }: Kubernetes): Promise<void> {
  const host = (await holds(one, 'etcd')) ? one : two;
  const pid = Number(
    await host.must(`ss -Htlnp src ${DATASTORE_ADDRESS}:2379 | grep -oP 'pid=\\K\\d+'`),
  );
  await host.must(`kill -STOP ${pid}`);
  await host.until(`[ ! -e /proc/${pid} ]`);
}

async function stopHoldfast({ hosts, client }: Kubernetes, host: SystemdHost): Promise<void> {
  await host.must('systemctl stop holdfast');
  const count = client.writes.length + WRITES_WHILE_STOPPED;
  await eventually('the API accepts writes', () => client.writes.length > count, RECOVERY_WAIT);
  const taints = await peerOf(hosts, host).until(
    `${KUBECTL} get node ${host.name} -o jsonpath='{.spec.taints}'`,
  );
  strictEqual(taints, '', `${host.name} was tainted: ${taints}`);
  await host.must('systemctl start holdfast');
}
