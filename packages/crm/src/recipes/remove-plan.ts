/** Derives the removal of a setup from the configuration and the hosts. */
import { fail, ok, type Result } from '@holdfast/base';
import { type Cluster, everyResourcePart, type Setup } from '@holdfast/status';
import { unfinishedChangeAdvice } from '@holdfast/crm-status';
import { fetchCib } from '../core/cib/change.ts';
import type { CrmShell } from '../core/shell.ts';
import { readCrmStatus } from '../core/status.ts';
import type { NodePair } from '../change/nodes.ts';
import { listPrimitives, type ConfiguredPrimitive } from '../workloads/common/preparation.ts';
import type { RemovalContext, RemovalPart } from '../workloads/common/removal.ts';
import { findRemovableSetup } from '../workloads/common/setups.ts';
import { readChangeRecords } from '../change/records.ts';
import { progressOf } from './record.ts';
import { workloadOf, workloadOfChange } from './workloads.ts';

export type Removal = Setup & {
  readonly primitives: readonly ConfiguredPrimitive[];
  readonly parts: readonly RemovalPart[];
};

export async function planRemoval(
  shell: CrmShell,
  nodes: NodePair,
  { name, stamp, to }: Pick<RemovalContext, 'stamp' | 'to'> & { readonly name: string },
): Promise<Result<Removal, readonly string[]>> {
  const current = await fetchCib(shell);
  if (!current.ok) return fail([current.fault.message]);
  const setup = findRemovableSetup(current.value.cib, name);
  const ids = setup.ok ? setup.value.ids : [];
  const unfinished = await findUnfinishedSetup(nodes, [name, ...ids]);
  if (unfinished !== undefined) return fail([unfinished]);
  if (!setup.ok) return setup;
  const status = await readCrmStatus(shell);
  if (!status.ok) return fail([status.fault.message]);
  const cluster = status.value.found;
  const obstacle = findStopObstacle(cluster, ids);
  if (obstacle !== undefined) return fail([obstacle]);
  const primitives = listPrimitives(cluster, nodes[0].name).filter(({ id }) => ids.includes(id));
  const parts: RemovalPart[] = [];
  for (const primitive of primitives) {
    const context = { shell, nodes, cib: current.value.cib, cluster, primitives, stamp, to };
    const part = (await workloadOf(primitive)?.remove(context, primitive)) ?? ok({});
    if (!part.ok) return part;
    parts.push(part.value);
  }
  return ok({ ...setup.value, primitives, parts });
}

async function findUnfinishedSetup(
  nodes: NodePair,
  ids: readonly string[],
): Promise<string | undefined> {
  const stored = await readChangeRecords(nodes);
  if (!stored.ok) return stored.fault;
  for (const record of stored.value.records) {
    const workload = workloadOfChange(record);
    const answers = workload && progressOf(workload, record)?.answers;
    const used = answers === undefined ? [] : [answers.name, workload?.describe(answers).companion];
    const id = ids.find((each) => used.includes(each));
    if (id !== undefined)
      return `an unfinished setup uses ${id}; ${unfinishedChangeAdvice(record)}`;
  }
  return undefined;
}

function findStopObstacle(
  { nodes, resources, options }: Cluster,
  ids: readonly string[],
): string | undefined {
  const offline = nodes.find(({ isOnline, isUnclean }) => !isOnline || isUnclean);
  if (offline !== undefined)
    return `${offline.name} is offline, and may have newer data; run crm cluster start on that node first`;
  if (options.isMaintenance)
    return 'the cluster stops nothing in maintenance mode; run crm maintenance off first';
  const node = nodes.find(({ isMaintenance }) => isMaintenance)?.name;
  if (node !== undefined)
    return `the cluster stops nothing on ${node}, which is in maintenance; run crm node ready ${node} first`;
  const unmanaged = everyResourcePart(resources).find(
    ({ xmlId, isManaged }) => ids.includes(xmlId) && !isManaged,
  );
  if (unmanaged === undefined) return undefined;
  const { xmlId: id, isMaintenance } = unmanaged;
  return `${id} is not managed, so the cluster cannot stop it; run crm resource ${isMaintenance ? `maintenance ${id} off` : `manage ${id}`} first`;
}
