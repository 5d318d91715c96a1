/** Plans `crm setup update --replication-network`, which moves the replication of running volumes and databases. */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import {
  type Cluster,
  type ReplicatedResource,
  replicatedResources,
  tiedResources,
} from '@holdfast/status';
import type { XmlElement } from '@holdfast/cib';
import { CLUSTER_SUBJECT, type ChangeIdentity, readClusterFromXml } from '@holdfast/crm-status';
import { fetchCib } from '../core/cib/change.ts';
import { findNetworkAddresses } from '../workloads/common/replication/network.ts';
import {
  type LiveChange,
  type MoveTarget,
  combineLiveChanges,
} from '../workloads/common/replication/live-change.ts';
import {
  type ChangeContext,
  type PlanOutcome,
  optionWords,
  daemonFailure,
} from '../change/plan.ts';
import { ownerOf } from '../workloads/common/setups.ts';
import { STORAGE } from './workloads.ts';

export type MoveInput = { readonly name?: string | undefined; readonly network: string };

/** Returns the identity of `crm setup update`, whose subject is the whole cluster unless a name is given. */
export function updateChange(
  cib: XmlElement,
  name: string | undefined,
  network?: string,
): ChangeIdentity {
  const options = optionWords({ '--replication-network': network });
  return {
    kind: ['setup update', ...options.slice(0, 1)].join(' '),
    subject: name === undefined ? CLUSTER_SUBJECT : (ownerOf(cib, name)?.name ?? name),
    command: shellLine('crm', 'setup', 'update', ...(name === undefined ? [] : [name]), ...options),
  };
}

export async function planReplicationMove(
  context: ChangeContext,
  { name, network }: MoveInput,
): Promise<PlanOutcome> {
  const { shell, nodes } = context;
  const current = await fetchCib(shell);
  if (!current.ok) return daemonFailure(current.fault);
  const { cib } = current.value;
  const cluster = readClusterFromXml(cib, shell.io.now());
  const resources = selectReplicated(cluster, name);
  if (resources.length === 0) {
    const known = replicatedResources(cluster).map(({ id }) => id);
    return fail(
      known.length === 0
        ? 'the cluster has neither a volume nor a database of ocf:holdfast:postgres'
        : `${name ?? ''} has no replicated data; specify one of ${known.join(', ')}`,
    );
  }
  const addresses = await findNetworkAddresses(nodes, cib, network);
  if (!addresses.ok) return addresses;
  const moves = await planMoves({ shell, nodes, addresses: addresses.value }, resources);
  return moves.ok
    ? ok(combineLiveChanges(context, updateChange(cib, name, network), moves.value))
    : moves;
}

/** `name` is a volume, a database, its clone, a DRBD resource, or a service that uses one of them. */
export function selectReplicated(
  cluster: Cluster,
  name: string | undefined,
): readonly ReplicatedResource[] {
  const all = replicatedResources(cluster);
  const named = all.filter(({ id, clone, volume }) =>
    [undefined, id, clone.xmlId, volume].includes(name),
  );
  const service = cluster.resources.find(({ xmlId }) => xmlId === name);
  const tied = service === undefined ? [] : tiedResources(cluster)(service);
  return all.filter((each) => named.includes(each) || tied.includes(each.clone));
}

export async function planMoves(
  target: MoveTarget,
  resources: readonly ReplicatedResource[],
): Promise<Result<readonly LiveChange[], readonly string[]>> {
  const planned: Result<LiveChange, readonly string[]>[] = [];
  for (const each of resources)
    for (const { planMove } of STORAGE) {
      const move = await planMove(target, each);
      if (move !== undefined) planned.push(move);
    }
  const errors = planned.flatMap((each) => (each.ok ? [] : each.fault));
  const moves = planned.flatMap((each) => (each.ok ? each.value : []));
  return errors.length > 0 ? fail([...new Set(errors)]) : ok(moves);
}
