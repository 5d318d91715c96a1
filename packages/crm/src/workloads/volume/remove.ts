/** Plans the removal of a replicated volume. Neither disk is written, so DRBD's metadata still identifies the newer copy. */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import { everyElement, fencedCloneId, findCibDataRecords } from '@holdfast/cib';
import { parentResource } from '@holdfast/crm-language';
import {
  compareGenerations,
  type DrbdResource,
  readDrbdResourceGenerations,
  readDrbdResources,
} from '@holdfast/drbd';
import { drbdHostOf } from './copies.ts';
import { onBothNodes, type RecipeNode, startingWith } from '../../change/nodes.ts';
import { setAsideCommand } from '../common/plan.ts';
import { nodeWithRole } from '../common/readiness.ts';
import type { ConfiguredPrimitive } from '../common/preparation.ts';
import { unprotectStep } from './data/steps.ts';
import { resourceFile } from './drbd.ts';
import { volumeProgress } from './synchronize.ts';
import { type PlannedPart, type RemovalContext, stepOnBothNodes } from '../common/removal.ts';

type Copy = { readonly node: RecipeNode; readonly resource: DrbdResource; readonly disk: string };

export async function volumeRemoval(
  { nodes, cib, cluster, primitives, stamp }: RemovalContext,
  { id, parameters: { drbd_resource: name = '' } }: ConfiguredPrimitive,
): Promise<PlannedPart> {
  const writer = lastWriter({ cib, cluster }, id);
  const pair = startingWith(nodes, writer ?? '');
  const progress = await volumeProgress(pair, name);
  if (progress.kind === 'pending' && (progress.position ?? 0) > 0)
    return fail([
      `the copies of ${name} are being synchronized, so one of them is incomplete; wait until crm volume status shows both as up to date`,
    ]);
  const copies = await onBothNodes(pair, (node) => readVolumeCopy(node, name));
  if (!copies.ok) return fail([copies.fault]);
  const filesystems = primitives
    .filter(({ agent }) => agent.type === 'filesystem')
    .map(({ parameters }) => parameters);
  const { directory, fstype = 'ext4' } = filesystems[0] ?? {};
  const file = resourceFile(name);
  return ok({
    steps: filesystems
      .flatMap((each) => each['directory'] ?? [])
      .flatMap((path) => nodes.map((node) => unprotectStep(node.name, path))),
    lastSteps: stepOnBothNodes(nodes, `set ${file} aside`, [
      setAsideCommand(file, `removed-${stamp}`),
    ]),
    // With DRBD's signature on the disk, mount cannot detect the type.
    locateData: async () =>
      primitives.some(({ agent }) => agent.type === 'vm')
        ? copies.value.map(
            ({ node, disk }) => `${node.name} keeps its copy of the volume on ${disk}.`,
          )
        : locateData(copies.value, writer, (disk) =>
            shellLine('mount', '-t', fstype, disk, directory ?? '/mnt'),
          ),
  });
}

/** Returns the primary, or else the node that the fence-peer constraint names. */
export function lastWriter(
  { cib, cluster }: Pick<RemovalContext, 'cib' | 'cluster'>,
  id: string,
): string | undefined {
  const clone = parentResource(cib, id)?.attributes['id'];
  const expression = findCibDataRecords(cib)
    .filter(({ element }) => fencedCloneId(element) === clone)
    .flatMap(({ element }) => [...everyElement(element)])
    .find(({ name }) => name === 'expression');
  return nodeWithRole(cluster, id, 'Promoted')?.name ?? expression?.attributes['value'];
}

export async function readVolumeCopy(
  node: RecipeNode,
  name: string,
): Promise<Result<Copy, string>> {
  const found = await readDrbdResources(drbdHostOf(node.access), name);
  const [resource] = found.ok ? found.value : [];
  return resource === undefined
    ? fail(
        `${node.name}: cannot determine the disk of ${name}${found.ok ? '' : ` (${found.fault})`}; restore ${resourceFile(name)}`,
      )
    : ok({ node, resource, disk: resource.volumes[0]?.disk ?? '' });
}

/** The last primary need not have the newest copy, because it keeps running if its disk fails. */
async function locateData(
  copies: readonly [Copy, Copy],
  writer: string | undefined,
  mountCommand: (disk: string) => string,
): Promise<readonly string[]> {
  const [first = [], second = []] = await Promise.all(
    copies.map(({ node, resource }) =>
      readDrbdResourceGenerations(drbdHostOf(node.access), resource),
    ),
  );
  const relation = compareGenerations(first, second);
  if (relation === undefined || relation === 'diverged' || relation === 'unrelated')
    return [
      `The two copies ${relation === undefined ? 'cannot be compared' : 'have diverged'}. Examine both before you use either:`,
      ...copies.map(
        ({ node, disk }) =>
          `  ${mountCommand(disk)} -o ro  # on ${node.name}${node.name === writer ? ', the last primary' : ''}`,
      ),
    ];
  const [newest, other] = relation === 'behind' ? [copies[1], copies[0]] : copies;
  return [
    `The data is on ${newest.disk} of ${newest.node.name}. ${other.node.name} has an ${relation === 'equal' ? 'equal' : 'older'} copy on ${other.disk}.`,
    `To use it without the cluster, run on ${newest.node.name}:`,
    `  ${mountCommand(newest.disk)}`,
    `To replicate it again, run the recipe with --data ${newest.node.name} and the same directories.`,
  ];
}
