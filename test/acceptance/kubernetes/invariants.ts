/** The conditions that must hold after every fault. */
import { deepStrictEqual, strictEqual } from 'node:assert';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { drbdRefusals, KUBECTL } from '@holdfast/harness/kubernetes-hosts.js';
import { type Kubernetes, peerOf, RECOVERY_WAIT } from './cluster.ts';
import { findOverlap, readLedger } from './ledger.ts';

/** Returns the objects that were acknowledged or reached the watch, but do not exist. */
export async function lostObjects({ hosts, client }: Kubernetes): Promise<readonly number[]> {
  const expected = new Set([...client.writes.map(({ number }) => number), ...client.watched]);
  const names = await hosts.one.until(
    `${KUBECTL} get configmaps -o jsonpath='{.items[*].metadata.name}'`,
  );
  const stored = new Set(names.split(' ').map(Number));
  return [...expected].filter((number) => !stored.has(number));
}

/** Throws if an invariant has been violated since the cluster was set up. */
export async function checkInvariants(cluster: Kubernetes): Promise<void> {
  const { hosts, client } = cluster;
  const writes = [...client.writes];
  const violations = {
    lost: await lostObjects(cluster),
    reusedVersions: writes.filter(
      ({ version }, index) => version <= (writes[index - 1]?.version ?? 0),
    ),
    overlap: findOverlap(readLedger(hosts)),
    refusedByDrbd: drbdRefusals(hosts),
  };
  deepStrictEqual(violations, {
    lost: [],
    reusedVersions: [],
    overlap: undefined,
    refusedByDrbd: [],
  });
  await eventuallyValue(
    'the watch has missed no object',
    () => writes.map(({ number }) => number).filter((number) => !client.watched.has(number)),
    (missed) => missed.length === 0,
  );
}

/** Taints a node whose Pods still run, and waits until the ledger shows the overlap. The cluster is unusable afterward. */
export async function proveOverlapDetector({ hosts }: Kubernetes): Promise<void> {
  const ledger = readLedger(hosts);
  strictEqual(findOverlap(ledger), undefined);
  const host = hosts.host(ledger.at(-1)?.split(' ')[0] ?? '');
  const status = JSON.stringify({ status: { conditions: [{ type: 'Ready', status: 'False' }] } });
  await host.must('systemctl stop kubelet');
  await peerOf(hosts, host)
    .must(`${KUBECTL} patch node ${host.name} --subresource status --patch '${status}'
    ${KUBECTL} taint node ${host.name} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`);
  await eventually(
    'the ledger shows two Pods',
    () => findOverlap(readLedger(hosts)) !== undefined,
    RECOVERY_WAIT,
  );
}
