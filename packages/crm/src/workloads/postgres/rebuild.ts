/**
 * Plans a database of a restored cluster. The agent copies a database that one node still has. If neither has one, it
 * creates an empty one on the node that `create_on` names.
 */
import { fail, isBelow, ok } from '@holdfast/base';
import { findCibDataRecords, type XmlElement } from '@holdfast/cib';
import { onBothNodes, probeNode, type RecipeNode } from '../../change/nodes.ts';
import type { Planned } from '../common/application.ts';
import type { RebuildContext } from '../common/workload.ts';
import type { ConfiguredPrimitive, HostContext, Preparation } from '../common/preparation.ts';
import { freeDirectoryStep, stopServerSteps } from './handover.ts';
import { inspectDirectory } from './instances.ts';
import { directoryLoss, findNodeErrors } from './plan.ts';
import { dataDirectoryOf, inspectServers, portOf, type Servers } from './prepare.ts';
import { chooseSurvivingCopy, type CopyChoice, readSurvivingCopy } from './surviving-copies.ts';

const LIST_UNMOUNTED = `findmnt --fstab --noheadings --output TARGET | grep ^/ |
while IFS= read -r path; do mountpoint -q -- "$path" || printf 'unmounted=%s\\n' "$path"; done`;

/** A database without tables is a package's own, unless the cluster has run it or one node is the other's standby. */
export async function findDatabaseHolders(
  { nodes, cib }: HostContext,
  primitive: ConfiguredPrimitive,
): Planned<readonly string[]> {
  const found = await onBothNodes(nodes, (node) =>
    inspectDirectory(node, { instances: [] }, dataDirectoryOf(primitive)),
  );
  if (!found.ok) return fail([found.fault]);
  const [one, other] = found.value;
  const isOurs =
    hasDataRecords(cib, primitive) ||
    (one.system === other.system && (one.isStandby || other.isStandby));
  return ok(
    found.value
      .filter(
        ({ content }) => content === 'database' || (content === 'pristine-database' && isOurs),
      )
      .map(({ node }) => node),
  );
}

function hasDataRecords(cib: XmlElement, { id }: ConfiguredPrimitive): boolean {
  return findCibDataRecords(cib).some(
    (record) => record.kind === 'attribute' && record.name === `postgres-${id}-data`,
  );
}

export async function rebuildPostgres(
  context: RebuildContext,
  primitive: ConfiguredPrimitive,
): Promise<Preparation> {
  const { nodes, holders, stamp } = context;
  const { id, parameters } = primitive;
  const servers = await onBothNodes(nodes, (node) => inspectServers(node, primitive));
  if (!servers.ok) return fail([servers.fault]);
  const errors = [
    ...findErrors(context, primitive, servers.value),
    ...(await Promise.all(nodes.map((node) => findUnmounted(node, primitive)))).flat(),
  ];
  if (errors.length > 0) return fail(errors);
  const freed = servers.value.filter(
    ({ data }) =>
      !holders.includes(data.node) && (data.content !== 'none' || data.parent === 'missing'),
  );
  const choice = await planChoice(context, primitive, servers.value);
  if (!choice.ok) return choice;
  const needsCreator = holders.length === 0 && parameters['create_on'] === undefined;
  return ok({
    steps: servers.value.flatMap((each) => [
      ...stopServerSteps(
        { ...each.data, isAutomatic: false, isUnitEnabled: false },
        each.host.binaries.get(each.data.version) ?? '',
      ),
      ...(freed.includes(each) ? [freeDirectoryStep(each.data, stamp)] : []),
    ]),
    losses: freed.flatMap(({ data }) => directoryLoss(data, stamp)),
    warnings: [],
    crmCommands: needsCreator ? [['resource', 'param', id, 'set', 'create_on', nodes[0].name]] : [],
    advice: [describeResult(context, primitive)],
    ...choice.value,
  });
}

/** Returns undefined if there is nothing to choose, or if the cluster's record already decides. */
async function planChoice(
  { nodes, cib, holders, chosen }: RebuildContext,
  primitive: ConfiguredPrimitive,
  servers: readonly [Servers, Servers],
): Planned<CopyChoice | undefined> {
  const { id } = primitive;
  const none =
    chosen === undefined
      ? ok(undefined)
      : fail([
          `--data ${id}=${chosen}: ${id} has no two undecided copies to choose from; omit the option`,
        ]);
  if (holders.length < 2 || hasDataRecords(cib, primitive)) return none;
  const copies = await onBothNodes(nodes, (node) =>
    readSurvivingCopy(node, servers[node === nodes[0] ? 0 : 1], primitive),
  );
  if (!copies.ok) return fail([copies.fault]);
  const [one, other] = copies.value;
  return one && other ? ok(chooseSurvivingCopy(primitive, [one, other], chosen)) : none;
}

function describeResult(
  { holders, primitives }: RebuildContext,
  primitive: ConfiguredPrimitive,
): string {
  const { id } = primitive;
  if (holders.length > 0)
    return `${id} has the database that was found on ${holders.join(' and ')}.`;
  const ip =
    primitives.find((each) => each.id.startsWith(`${id}-address`))?.parameters['ip'] ?? 'ADDRESS';
  return `${id} is an empty database. Load a dump with: psql -h ${ip} -p ${portOf(primitive)} -U postgres -f FILE`;
}

function findErrors(
  { cib, holders, stamp }: RebuildContext,
  primitive: ConfiguredPrimitive,
  [one, other]: readonly [Servers, Servers],
): readonly string[] {
  const { id, parameters } = primitive;
  const { directory } = one.data;
  if (holders.length === 2)
    return one.data.system === other.data.system
      ? []
      : [`the nodes have different databases in ${directory}; move the wrong one away`];
  const nodes = [
    { ...one, address: '' },
    { ...other, address: '' },
  ] as const;
  const site = { nodes, binaries: '', port: portOf(primitive), server: undefined, stamp };
  const errors = nodes
    .filter(({ host }) => !holders.includes(host.node))
    .flatMap((node) => findNodeErrors(site, node));
  if (holders.length > 0) return errors;
  if (hasDataRecords(cib, primitive))
    errors.push(
      `${id} has had a database since the restore, but neither node has it now; mount or restore ${directory}`,
    );
  if (parameters['password'] === undefined)
    errors.push(
      `an empty database needs a password; run crm resource secret ${id} set password, or restore a base backup to ${directory} on one node`,
    );
  return errors;
}

/** The database may be on a disk that is not mounted yet. */
async function findUnmounted(
  node: RecipeNode,
  primitive: ConfiguredPrimitive,
): Promise<readonly string[]> {
  const output = await probeNode(node, LIST_UNMOUNTED);
  if (!output.ok) return [output.fault];
  return output.value
    .all('unmounted')
    .filter((path) => isBelow(path, dataDirectoryOf(primitive)))
    .map(
      (path) =>
        `${node.name}: ${path} is in /etc/fstab but not mounted, and may have the data of ${primitive.id}; mount it`,
    );
}
