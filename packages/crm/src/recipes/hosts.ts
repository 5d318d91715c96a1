/**
 * Brings the hosts to what the configuration describes, for a repair, a new node and a rebuild. The steps are derived
 * from the hosts each time, so an interrupted run needs no stored plan.
 */
import { fail, ok, type Result, sameNodeName } from '@holdfast/base';
import { readClusterFromXml } from '@holdfast/crm-status';
import type { Cluster } from '@holdfast/status';
import type { NodePair } from '../change/nodes.ts';
import {
  type ChangeContext,
  type ChangeStep,
  daemonFailure,
  type Outcome,
} from '../change/plan.ts';
import { fetchCib } from '../core/cib/change.ts';
import { PACEMAKER_SECRETS } from '../host/secret-files.ts';
import { backupStamp } from '../workloads/common/plan.ts';
import {
  type ConfiguredPrimitive,
  copyNeededFiles,
  type HostContext,
  joinPreparations,
  listPrimitives,
  type Preparation,
  type Purpose,
} from '../workloads/common/preparation.ts';
import { crmCommandsStep } from '../workloads/common/resources.ts';
import { setupNamed } from '../workloads/common/setups.ts';
import { changeStep } from './steps.ts';
import { STORAGE, workloadOf, WORKLOADS } from './workloads.ts';

export type Site = HostContext & { readonly cluster: Cluster };

export type HostRepair = {
  /** Empty if both hosts are prepared. No step stops the service, or writes to its data. */
  readonly steps: readonly ChangeStep[];
  readonly warnings: readonly string[];
};

/** Plans what either host lacks for a setup. Fails if that cannot be restored, as with a missing package or disk. */
export async function planHostRepair(
  context: ChangeContext,
  name: string,
): Promise<Outcome<HostRepair>> {
  const site = await readSite(context, 'repair');
  if (!site.ok) return site;
  const { cib, cluster, primitives } = site.value;
  const ids = setupNamed(cib, name)?.ids ?? [];
  const lost = await findLostData(
    site.value,
    primitives.filter(({ id }) => ids.includes(id)),
  );
  if (lost.length > 0) return fail(lost);
  const plan = await planBothHosts(site.value, ids);
  if (!plan.ok) return plan;
  const steps = plan.value.steps.map((step) => changeStep(context, step));
  // An operation that has failed for lack of a file keeps the resource off the node.
  const failed = cluster.failures
    .filter(({ resource }) => ids.includes(resource.xmlId))
    .filter(({ node }) =>
      plan.value.steps.some(
        (step) => 'node' in step && (step.node === node.name || step.kind === 'copy'),
      ),
    )
    .map(({ resource, node }) => `${resource.xmlId} ${node.name}`);
  const commands = [...new Set(failed)].map((each) => ['resource', 'cleanup', ...each.split(' ')]);
  if (steps.length > 0 && commands.length > 0)
    steps.push(crmCommandsStep(context.shell, 'clear the failures', commands));
  return ok({ steps, warnings: plan.value.warnings });
}

/** A repair could let the cluster start a service whose data is merely out of reach, and its agent create it again. */
async function findLostData(
  site: Site,
  primitives: readonly ConfiguredPrimitive[],
): Promise<readonly string[]> {
  const errors: string[] = [];
  for (const primitive of primitives) {
    const holders = await workloadOf(primitive)?.storage?.findHolders(site, primitive);
    if (holders?.ok === false) errors.push(...holders.fault);
    else if (holders?.value.length === 0)
      errors.push(
        `neither node has the data of ${primitive.id}, and a repeated recipe never creates it again; connect and mount its disks or, after crm cluster restore, run crm setup rebuild`,
      );
  }
  return errors;
}

/** `disks` are the values of `--disk`. */
export async function readSite(
  { shell, nodes }: Pick<ChangeContext, 'shell' | 'nodes'>,
  purpose: Purpose,
  disks: readonly string[] = [],
): Promise<Outcome<Site>> {
  const current = await fetchCib(shell);
  if (!current.ok) return daemonFailure(current.fault);
  const { cib } = current.value;
  const cluster = readClusterFromXml(cib, shell.io.now());
  const primitives = listPrimitives(cluster, nodes[1].name);
  const diskOf = parseDisks(
    disks,
    primitives.flatMap((each) => STORAGE.flatMap(({ diskNameOf }) => diskNameOf?.(each) ?? [])),
    nodes.map(({ name }) => name),
  );
  if (!diskOf.ok) return diskOf;
  const stamp = backupStamp();
  return ok({ purpose, nodes, cib, cluster, primitives, diskOf: diskOf.value, stamp });
}

/** Each value is `[NODE:][VOLUME=]DISK`. */
export function parseDisks(
  values: readonly string[],
  volumes: readonly string[],
  nodes: readonly string[],
): Result<HostContext['diskOf'], string> {
  const disks: { node: string; volume: string; path: string }[] = [];
  for (const value of values) {
    const [, host, volume = volumes.length === 1 ? volumes[0] : undefined, path] =
      /^(?:([^/=:]+):)?(?:([^/=:]+)=)?(\/[\w/.:@+-]+)$/.exec(value) ?? [];
    const named = nodes.filter((node) => sameNodeName(node, host ?? node));
    if (volume === undefined || path === undefined || !volumes.includes(volume))
      return fail(
        `--disk ${value}: expected VOLUME=/dev/…; the volumes are: ${volumes.join(', ') || 'none'}`,
      );
    if (named.length === 0)
      return fail(`--disk ${value}: unknown node; known nodes: ${nodes.join(', ')}`);
    if (disks.some((each) => each.path === path && named.includes(each.node)))
      return fail(`--disk ${value}: each volume needs its own disk`);
    disks.push(...named.map((node) => ({ node, volume, path })));
  }
  return ok(
    (node, volume) => disks.findLast((each) => each.node === node && each.volume === volume)?.path,
  );
}

/** Plans the second node. `ids` selects primitives; the default is all of them. */
export async function planHost(site: HostContext, ids?: readonly string[]): Promise<Preparation> {
  const secrets = `/${PACEMAKER_SECRETS}`;
  const selected = site.primitives.filter(({ id }) => ids?.includes(id) ?? true);
  const isInUse = (file: string): boolean =>
    selected.some(({ id, parameters }) =>
      Object.keys(parameters).some((name) => file === `${secrets}/${id}/${name}`),
    );
  const parts = [await copyNeededFiles(site, secrets, isInUse)];
  for (const { owns, prepare } of WORKLOADS)
    for (const primitive of selected.filter(({ agent }) => owns(agent)))
      parts.push(await prepare(site, primitive));
  return joinPreparations(parts);
}

/** Plans each node with the other one as its model. */
export async function planBothHosts(site: Site, ids?: readonly string[]): Promise<Preparation> {
  const [one, other] = site.nodes;
  const orders: readonly NodePair[] = [
    [other, one],
    [one, other],
  ];
  const parts = orders.map((nodes) =>
    planHost({ ...site, nodes, primitives: listPrimitives(site.cluster, nodes[1].name) }, ids),
  );
  return joinPreparations(await Promise.all(parts));
}
