/** Reads `--disk` and `--replication-network` back from DRBD's configuration. */
import { ok, type Result, shellLine } from '@holdfast/base';
import { parseDrbdLink } from '@holdfast/drbd';
import {
  type NodePair,
  onBothNodes,
  probeNode,
  type RecipeNode,
  startingWith,
} from '../../change/nodes.ts';
import { readVolumeCopy } from './remove.ts';
import { type DiskAnswers, parseDisks } from './answers.ts';
import { isOnNetwork, NETWORK_OPTION } from '../common/replication/network.ts';
import {
  type Comparison,
  EQUAL,
  parameterOf,
  type Settings,
  valueSetting,
} from '../common/setting.ts';
import { readResourceFiles, hostSection } from './definition.ts';
import type { Pair } from '../common/plan.ts';
import { NONE } from '../common/answers.ts';

export function volumeSettings({ cib, nodes }: Pair, name: string): Settings<DiskAnswers> {
  const resource = parameterOf(cib, `${name}-volume`, 'drbd_resource');
  if (resource === undefined) return { disk: valueSetting([NONE]) };
  return {
    disk: (requested) => compareDisks(nodes, resource, requested),
    replicationNetwork: (requested) => compareNetwork(nodes, resource, requested),
  };
}

/** Returns true if `path` leads to one of the `stored` files or devices. */
export async function isAmongFiles(
  node: RecipeNode,
  path: string,
  stored: readonly string[],
): Promise<Result<boolean, string>> {
  if (stored.includes(path)) return ok(true);
  const script = 'path=$1; shift; for each; do [ ! "$each" -ef "$path" ] || echo same=yes; done';
  const output = await probeNode(node, script, [path, ...stored]);
  return output.ok ? ok(output.value.first('same') !== '') : output;
}

/** A node that has lost its resource file gets that of its peer in the repair. */
async function readConfiguredDisk(
  nodes: NodePair,
  node: RecipeNode,
  resource: string,
): Promise<Result<{ readonly node: RecipeNode; readonly disk: string }, string>> {
  const copy = await readVolumeCopy(node, resource);
  if (copy.ok) return copy;
  const files = await readResourceFiles(startingWith(nodes, node.name), resource);
  const { disk } = hostSection(files.ok && files.value[0] === '' ? files.value[1] : '', node.name);
  return disk === '' ? copy : ok({ node, disk });
}

async function compareDisks(
  nodes: NodePair,
  resource: string,
  requested: readonly string[],
): Promise<Comparison> {
  const wanted = parseDisks(
    nodes.map(({ name }) => name),
    requested,
  );
  const copies = await onBothNodes(nodes, (node) => readConfiguredDisk(nodes, node, resource));
  if (!copies.ok) return copies;
  const current = copies.value.map(({ node, disk }) => `${node.name}=${disk}`);
  if (!wanted.ok) return ok({ current });
  for (const { node, disk } of copies.value) {
    const path = wanted.value.get(node.name) ?? '';
    const same = await isAmongFiles(node, path, [disk]);
    if (!same.ok) return same;
    const command = shellLine(
      'crm',
      'volume',
      'replace-disk',
      resource,
      '--node',
      node.name,
      '--disk',
      path,
    );
    if (!same.value)
      return ok({
        current,
        fix: `run ${command}; if only the disk's name has changed, specify its current path instead`,
      });
  }
  return EQUAL;
}

async function compareNetwork(
  nodes: NodePair,
  resource: string,
  requested: string,
): Promise<Comparison> {
  const first = await readVolumeCopy(nodes[0], resource);
  const copy = first.ok ? first : await readVolumeCopy(nodes[1], resource);
  if (!copy.ok) return copy;
  const { endpoints } = parseDrbdLink(copy.value.resource.definition ?? '', resource);
  const addresses = endpoints.map((each) => each.replace(/:\d+$/, ''));
  if (
    isOnNetwork(
      nodes.map(({ name }) => name),
      requested,
      addresses,
    )
  )
    return EQUAL;
  return ok({
    current: addresses.join(','),
    fix: `run ${shellLine('crm', 'volume', 'secure', resource, `--${NETWORK_OPTION}`, requested)}`,
  });
}
