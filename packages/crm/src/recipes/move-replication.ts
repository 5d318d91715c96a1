/** Implements `crm setup update --replication-network`, which moves the replication of running volumes and databases. */
import { fail, ok, ownAttachment, type Result } from '@holdfast/base';
import {
  type Cluster,
  type ReplicatedResource,
  replicatedResources,
  tiedResources,
} from '@holdfast/status';
import { fetchCib } from '../core/cib/change.ts';
import { type CrmShell, reportShellDaemonFault, type ShellExitCode } from '../core/shell.ts';
import { planSecuredLink } from '../workloads/volume/secure/run.ts';
import { onBothNodes, withRecipeNodes } from '../change/nodes.ts';
import { reportObstacles } from '../change/report.ts';
import { findNetworkAddresses } from '../workloads/common/replication/network.ts';
import {
  findCarrierDependency,
  inspectHostNetwork,
} from '../workloads/common/replication/host-network.ts';
import {
  applyLiveChanges,
  type LiveChange,
  type MoveTarget,
} from '../workloads/common/replication/live-change.ts';
import { planDatabaseMove } from '../workloads/postgres/move-database.ts';

export type MoveInput = {
  readonly name?: string | undefined;
  readonly network: string;
  readonly yes: boolean;
  readonly dryRun: boolean;
};

export async function moveReplication(
  shell: CrmShell,
  cluster: Cluster,
  input: MoveInput,
): Promise<ShellExitCode> {
  const resources = selectReplicated(cluster, input.name);
  if (resources.length === 0) {
    const known = replicatedResources(cluster).map(({ id }) => id);
    return reportObstacles(shell, [
      known.length === 0
        ? 'the cluster has neither a volume nor a database of ocf:holdfast:postgres'
        : `${input.name ?? ''} has no replicated data; specify one of ${known.join(', ')}`,
    ]);
  }
  return withRecipeNodes(shell, async (nodes) => {
    const current = await fetchCib(shell);
    if (!current.ok) return reportShellDaemonFault(shell, current.fault);
    const addresses = await findNetworkAddresses(nodes, current.value.cib, input.network);
    if (!addresses.ok) return reportObstacles(shell, [addresses.fault]);
    const moves = await planMoves({ shell, nodes, addresses: addresses.value }, resources);
    return moves.ok
      ? applyLiveChanges(shell, moves.value, input)
      : reportObstacles(shell, moves.fault);
  });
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
    planned.push(
      await (each.volume === undefined
        ? planDatabaseMove(target, each)
        : planVolumeMove(target, each.volume)),
    );
  const errors = planned.flatMap((each) => (each.ok ? [] : each.fault));
  const moves = planned.flatMap((each) => (each.ok ? each.value : []));
  return errors.length > 0 ? fail([...new Set(errors)]) : ok(moves);
}

/** The fix of a finding must not trade the failover after a pulled cable for the one after a power loss. */
async function planVolumeMove(
  { shell, nodes, addresses }: MoveTarget,
  resource: string,
): Promise<Result<LiveChange, readonly string[]>> {
  const byNode = new Map(nodes.map(({ name }, index) => [name, addresses[index] ?? '']));
  const move = await planSecuredLink(shell, nodes, resource, byNode);
  if (!move.ok) return fail([move.fault]);
  if (move.value.steps.length === 0 || shell.options.isForced) return move;
  const found = await onBothNodes(nodes, async (node) => {
    const host = await inspectHostNetwork(node);
    if (!host.ok) return host;
    const address = byNode.get(node.name) ?? '';
    const nic = ownAttachment(host.value.interfaces, address)?.nic ?? '';
    return ok(await findCarrierDependency(node, nic, address));
  });
  if (!found.ok) return fail([found.fault]);
  const dependencies = found.value.flatMap((each) => each ?? []);
  return dependencies.length === 0
    ? move
    : fail([
        ...dependencies,
        'on a direct cable, DRBD would be unable to take over from a node that is off; correct this first or, if the network has a switch, use crm --force',
      ]);
}
