/** Reads the copies of a DRBD resource for the maintenance commands. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  type DrbdResource,
  type DrbdStatus,
  readDrbdResources,
  readDrbdStatus,
} from '@holdfast/drbd';
import { clusterHostNamed } from '../../../host/cluster-hosts.ts';
import {
  type NodePair,
  onBothNodes,
  type RecipeNode,
  startingWith,
} from '../../../change/nodes.ts';
import { drbdHostOf } from '../copies.ts';
import { describeTwoPrimaries } from '../text.ts';

export type Copy = {
  readonly node: RecipeNode;
  readonly resource: DrbdResource;
  /** Undefined if the resource is down. */
  readonly status: DrbdStatus | undefined;
};

export type CopyPair = readonly [Copy, Copy];

export type ConfiguredVolume = DrbdResource['volumes'][number];

const QUERY_TIMEOUT_MS = 2 * 60_000;

/** Prints the size of the DRBD device with the minor number `$1`. A secondary's device cannot be opened. */
export const PRINT_VOLUME_BYTES = 'echo "bytes=$(($(cat "/sys/block/drbd$1/size") * 512))"';

/** Returns the resources of which the node has a copy: the named one, or all of them. */
export async function findResources(
  node: RecipeNode,
  name: string | undefined,
): Promise<Result<readonly DrbdResource[], string>> {
  const all = await readDrbdResources(drbdHostOf(node.access, QUERY_TIMEOUT_MS));
  if (!all.ok) return fail(`${node.name}: ${all.fault}`);
  const own = all.value.filter(({ hosts, host }) => hosts.includes(host));
  const wanted = own.filter((each) => each.name === (name ?? each.name));
  if (wanted.length > 0) return ok(wanted);
  const known = own.map((each) => each.name).join(', ') || 'none';
  return fail(`${node.name} has no copy of ${name ?? 'a volume'}; known resources: ${known}`);
}

export async function readCopy({
  node,
  resource,
}: Omit<Copy, 'status'>): Promise<Result<Copy, string>> {
  const { name, hosts } = resource;
  if (hosts.length !== 2)
    return fail(`${name} has ${hosts.length} copies, but this command needs two; use drbdadm`);
  const status = await readDrbdStatus(drbdHostOf(node.access, QUERY_TIMEOUT_MS), resource);
  return status.ok
    ? ok({ node, resource, status: status.value })
    : fail(`${node.name}: ${status.fault}`);
}

/** Returns both copies, beginning with that of the node `first`. */
export async function readPair(
  nodes: NodePair,
  name: string,
  first = nodes[0].name,
): Promise<Result<CopyPair, string>> {
  const named = clusterHostNamed(nodes, first);
  if (!named.ok) return named;
  return onBothNodes(startingWith(nodes, named.value.name), async (node) => {
    const found = await findResources(node, name);
    if (!found.ok) return found;
    const [resource] = found.value;
    return resource === undefined ? fail(`${name} is unknown`) : readCopy({ node, resource });
  });
}

export function onBothCopies<Value>(
  [one, other]: CopyPair,
  act: (copy: Copy) => Promise<Result<Value, string>>,
): Promise<Result<readonly [Value, Value], string>> {
  return onBothNodes([one.node, other.node], (node) => act(node === one.node ? one : other));
}

export function isPrimary({ status }: Copy): boolean {
  return status?.role === 'Primary';
}

/** Both copies must stay connected and current during a live migration. */
export function findMigrationObstacle(pair: CopyPair): string | undefined {
  return pair.every(isPrimary) ? describeTwoPrimaries(pair[0].resource.name) : undefined;
}

export function primaryFirst([one, other]: CopyPair): CopyPair {
  return isPrimary(other) ? [other, one] : [one, other];
}

/** Returns the volume that `--volume` names. The option may be omitted if the resource has only one. */
export function selectVolume(
  { resource: { name, volumes } }: Copy,
  number: number | undefined,
): Result<ConfiguredVolume, string> {
  const [found, other] = volumes.filter(({ volume }) => volume === (number ?? volume));
  if (found !== undefined && other === undefined) return ok(found);
  const problem = number === undefined ? 'several volumes' : `no volume ${number}`;
  const numbers = volumes.map(({ volume }) => volume).join('|');
  return fail(`${name} has ${problem}; use --volume ${numbers}`);
}

export function volumeStatus(
  { status }: Copy,
  volume: number,
): DrbdStatus['volumes'][number] | undefined {
  return status?.volumes.find((each) => each.volume === volume);
}
