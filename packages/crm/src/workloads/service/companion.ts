/** Plans `--with`: the service runs on the node of an existing resource, its companion. */
import { fail, isBelow, ok, type Result, shellLine, wallClockNow } from '@holdfast/base';
import { readClusterFromXml } from '@holdfast/crm-status';
import { companionOrders } from '@holdfast/findings';
import {
  type Cluster,
  type ClusterResource,
  everyResourcePart,
  floatingAddresses,
  hotStandbys,
  instanceParameters,
  isFilesystem,
  primitivesOf,
  topAncestorOf,
  withNeededResources,
} from '@holdfast/status';
import { probeNode, type RecipeNode, startingWith } from '../../change/nodes.ts';
import type { CrmObject } from '../common/objects.ts';
import type { PlanningContext, RecipeStep } from '../common/plan.ts';
import { nodeWithRole } from '../common/readiness.ts';
import { planData } from '../volume/data/plan.ts';
import type { ServiceStorage, Planned, Application } from '../common/application.ts';
import { withoutStorage } from './plan.ts';
import { normalizeMountPoint } from '../volume/answers.ts';
import type { ServiceAnswers } from './questions.ts';

export type Companion = {
  readonly id: string;
  /** The node on which it runs, or is promoted. */
  readonly node: string;
  readonly ties: readonly CrmObject[];
  /** The mount points of the filesystems that it includes or needs. */
  readonly mountPoints: readonly string[];
  /** The directory of the new service, on one of these filesystems. */
  readonly directory: string | undefined;
};

const INSPECT_DIRECTORY = `readlink -m -- "$@" | emit real
if [ -d "$1" ]; then echo kind=directory; elif [ -e "$1" ] || [ -L "$1" ]; then echo kind=other; fi`;

export function findCompanion({
  cib,
  answers,
}: Omit<PlanningContext<ServiceAnswers>, 'nodes'>): Result<Companion, string> {
  const { with: wanted = '', name, mount: [mount] = [] } = answers;
  const cluster = readClusterFromXml(cib, wallClockNow());
  const found = findCompanionResource(cluster, wanted);
  if (!found.ok) return fail(`--with ${wanted}: ${found.fault}`);
  const resource = found.value;
  const node = findServingNode(cluster, resource);
  if (!node.ok) return fail(`--with ${wanted}: ${node.fault}`);
  const mountPoints = withNeededResources(cluster, primitivesOf(resource))
    .filter((part) => isFilesystem(part) && isColocated(cluster, resource, part))
    .flatMap((part) => instanceParameters(cluster, part, part.active[0]).get('directory') ?? [])
    .map(normalizeMountPoint);
  const directory = mount === undefined ? mountPoints[0] : normalizeMountPoint(mount);
  if (directory !== undefined && !mountPoints.some((each) => isBelow(each, directory)))
    return fail(
      mountPoints.length === 0
        ? `--mount ${directory}: ${wanted} has no filesystem; omit this option`
        : `--mount ${directory}: this is not on the filesystem of ${wanted}; choose a directory in ${mountPoints.join(' or ')}`,
    );
  const ties = constraints(cluster, name, resource);
  return ok({ id: resource.xmlId, node: node.value, ties, mountPoints, directory });
}

export async function planBeside(
  { nodes, answers }: PlanningContext<ServiceAnswers>,
  companion: Companion,
  application: Application,
): Planned<ServiceStorage> {
  const { id, node, ties, directory } = companion;
  const storage = { ...withoutStorage(application), ties };
  const note = `The service and ${id} now move together.`;
  if (directory === undefined) return ok({ ...storage, summary: [note, ...storage.summary] });
  const created = await directorySteps(startingWith(nodes, node)[0], companion, application.owner);
  if (!created.ok) return fail([created.fault]);
  const data = await planData({
    ...{ nodes, directory, application, copyFrom: answers.copyFrom, local: answers.local },
    isContainerized: answers.compose !== undefined,
    target: { kind: 'mounted', node },
  });
  if (!data.ok) return data;
  const { release, steps, warnings, summary } = data.value;
  return ok({
    ...storage,
    steps: [...created.value, ...release, ...steps],
    warnings,
    summary: [note, `Files in ${directory} move with them.`, ...summary],
  });
}

/** A member of a clone stands for the clone, and a volume for its filesystem. */
export function findCompanionResource(
  cluster: Cluster,
  id: string,
): Result<ClusterResource, string> {
  const isUsable = ({ agent, isRemoved }: ClusterResource): boolean =>
    agent?.class !== 'stonith' && !isRemoved;
  const parts = everyResourcePart(cluster.resources).filter(isUsable);
  const named = parts.find(({ xmlId }) => xmlId === id);
  if (isPartOfHotStandby(cluster, id))
    return fail(
      'this is a hot standby, whose address moves without fencing, so nothing may depend on it; give the new service its own --address instead',
    );
  if (named === undefined) {
    const known = cluster.resources.filter(isUsable).map(({ xmlId }) => xmlId);
    return fail(`there is no such service; the cluster has: ${known.join(', ') || 'none'}`);
  }
  const top = topAncestorOf(named);
  if (top.variant === 'primitive' || top.variant === 'group') return ok(named);
  if (!top.isPromotable)
    return fail(
      `${top.xmlId} runs on both nodes; name a resource that runs on one, or omit this option`,
    );
  if (!primitivesOf(top).some(({ agent }) => /^(volume|drbd)$/.test(agent?.type ?? '')))
    return ok(top);
  const filesystem = parts.find((part) => isFilesystem(part) && isColocated(cluster, part, top));
  return ok(filesystem ?? top);
}

function isPartOfHotStandby(cluster: Cluster, id: string): boolean {
  return hotStandbys(cluster).some(
    ({ clone, addresses }) =>
      clone.xmlId === `${id}-clone` ||
      everyResourcePart([clone, ...addresses.map(topAncestorOf)]).some(({ xmlId }) => xmlId === id),
  );
}

function findServingNode(cluster: Cluster, resource: ClusterResource): Result<string, string> {
  const { xmlId, isPromotable } = resource;
  const parts = primitivesOf(resource);
  if (parts.some(({ isManaged }) => !isManaged))
    return fail(`${xmlId} is unmanaged or in maintenance; return it to the cluster first`);
  const node = nodeWithRole(
    cluster,
    parts.at(-1)?.xmlId ?? '',
    isPromotable ? 'Promoted' : 'Started',
  );
  return node === undefined
    ? fail(`${xmlId} is not ${isPromotable ? 'promoted' : 'running'}; see crm explain ${xmlId}`)
    : ok(node.name);
}

function constraints(
  cluster: Cluster,
  name: string,
  resource: ClusterResource,
): readonly CrmObject[] {
  const { xmlId: id, isPromotable } = resource;
  const order = (first: string, action: string, kind = 'Mandatory'): CrmObject => [
    'order',
    `${name}-after-${first}`,
    `${kind}:`,
    `${first}:${action}`,
    `${name}:start`,
  ];
  const colocation = ['colocation', `${name}-with-${id}`, 'inf:', name];
  if (!isPromotable)
    return [
      [...colocation, id],
      ...companionOrders(cluster, resource).map(({ first, kind }) => order(first, 'start', kind)),
    ];
  // An address in a group with programs belongs to another application.
  const addresses = cluster.resources.filter(
    (top) =>
      floatingAddresses([top]).length === primitivesOf(top).length &&
      isColocated(cluster, top, resource),
  );
  return [
    [...colocation, `${id}:Promoted`],
    order(id, 'promote'),
    ...addresses.map(({ xmlId }) => order(xmlId, 'start')),
  ];
}

/** Returns true if `dependent` includes or needs `needed`, and is not running on another node. */
function isColocated(
  cluster: Cluster,
  dependent: ClusterResource,
  needed: ClusterResource,
): boolean {
  const parts = primitivesOf(dependent);
  const nodes = primitivesOf(needed).flatMap(({ active }) => active);
  return (
    withNeededResources(cluster, parts).includes(needed) &&
    parts.every(({ active }) => active.every((node) => nodes.includes(node)))
  );
}

async function directorySteps(
  node: RecipeNode,
  { directory = '', mountPoints }: Companion,
  owner: string,
): Promise<Result<readonly RecipeStep[], string>> {
  const output = await probeNode(node, INSPECT_DIRECTORY, [directory, ...mountPoints]);
  if (!output.ok) return output;
  const [real = '', ...mounted] = output.value.all('real');
  const mountPoint = mounted.find((each) => isBelow(each, real));
  const kind = output.value.first('kind');
  if (mountPoint === undefined || kind === 'other')
    return fail(
      `${node.name}: ${directory} is a file, or a link that leaves the filesystem; choose another --mount`,
    );
  if (kind === 'directory') return ok([]);
  return ok([
    {
      kind: 'commands',
      node: node.name,
      title: `create ${directory}`,
      commands: [
        shellLine('mountpoint', mountPoint),
        shellLine('mkdir', '-p', directory),
        shellLine('chown', owner, directory),
      ],
      undo: [`${shellLine('rmdir', directory)} 2>/dev/null || true`],
    },
  ]);
}
