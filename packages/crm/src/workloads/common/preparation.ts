/** The types and steps that the preparations of a replacement node share. */
import { type AgentName, fail, ok, type Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { type Cluster, everyResourcePart, instanceParameters } from '@holdfast/status';
import { type NodePair, onBothNodes, runScript } from '../../change/nodes.ts';
import type { RecipePlan } from './plan.ts';

export type ConfiguredPrimitive = {
  readonly id: string;
  readonly agent: AgentName;
  readonly parameters: Readonly<Record<string, string>>;
};

export type Replacement = {
  /** The surviving node, and the new one. */
  readonly nodes: NodePair;
  readonly cib: XmlElement;
  readonly primitives: readonly ConfiguredPrimitive[];
  /** The values of `--disk`, by DRBD resource. */
  readonly disks: ReadonlyMap<string, string>;
  readonly stamp: string;
};

export type Preparation = Result<
  Pick<RecipePlan, 'steps' | 'losses' | 'warnings'>,
  readonly string[]
>;

/** Returns the files in a directory of the surviving node that are missing or different on the new one. */
export async function findDifferingFiles(
  nodes: NodePair,
  directory: string,
): Promise<Result<readonly string[], string>> {
  const script = '[ ! -d "$1" ] || find "$1/" -type f -exec sha256sum {} +';
  const sums = await onBothNodes(nodes, (node) => runScript(node, script, { args: [directory] }));
  if (!sums.ok) return sums;
  const [wanted = [], present = []] = sums.value.map((text) => text.split('\n'));
  return ok(
    wanted
      .filter((line) => !present.includes(line))
      .map((line) => line.replace(/^\S+ +/, ''))
      .sort(),
  );
}

export async function copyDifferingFiles(nodes: NodePair, path: string): Promise<Preparation> {
  const files = await findDifferingFiles(nodes, path);
  if (!files.ok) return fail([files.fault]);
  const copy = { kind: 'copy', node: nodes[0].name, path, files: files.value } as const;
  return ok({ steps: files.value.length === 0 ? [] : [copy], losses: [], warnings: [] });
}

export function listPrimitives(cluster: Cluster, node: string): readonly ConfiguredPrimitive[] {
  const parts = new Map(everyResourcePart(cluster.resources).map((part) => [part.xmlId, part]));
  return [...parts].flatMap(([id, part]) => {
    const parameters = Object.fromEntries(
      instanceParameters(cluster, part, cluster.nodeByName.get(node)),
    );
    return part.agent === undefined || part.isRemoved
      ? []
      : [{ id, agent: part.agent, parameters }];
  });
}
