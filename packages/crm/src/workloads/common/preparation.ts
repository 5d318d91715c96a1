/** The types and steps that the workloads share when they prepare a host. */
import { type AgentName, fail, formatAgentName, ok, type Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { type Cluster, everyResourcePart, instanceParameters } from '@holdfast/status';
import { type NodePair, onBothNodes, runScript } from '../../change/nodes.ts';
import type { RecipePlan } from './plan.ts';

export type ConfiguredPrimitive = {
  readonly id: string;
  readonly agent: AgentName;
  readonly parameters: Readonly<Record<string, string>>;
};

/**
 * - `repair`: the service may be running. Only missing files are written, and nothing is stopped, moved or erased.
 * - `replace`: the node is in standby, and gets the files of the other one. Its storage is made ready for a copy.
 * - `rebuild`: like `repair`, but the cluster runs nothing, so whatever a package has started is stopped.
 */
export type Purpose = 'repair' | 'replace' | 'rebuild';

export type HostContext = {
  readonly purpose: Purpose;
  /** The node that serves as the model, and the one that is prepared. */
  readonly nodes: NodePair;
  readonly cib: XmlElement;
  /** All primitives of the cluster. */
  readonly primitives: readonly ConfiguredPrimitive[];
  /** Returns the value of `--disk` for a node and a DRBD resource. */
  readonly diskOf: (node: string, volume: string) => string | undefined;
  readonly stamp: string;
};

export type HostPlan = Pick<RecipePlan, 'steps' | 'losses' | 'warnings'> & {
  /** Commands of `crm` that follow the steps. */
  readonly crmCommands?: readonly (readonly string[])[];
  /** Tells the administrator where to restore the data after a rebuild. */
  readonly advice?: readonly string[];
  /** Explains the choices of a rebuild in its plan. */
  readonly notes?: readonly string[];
  /** Set if the rebuild could not prepare the storage, which must therefore stay stopped. */
  readonly isUnprepared?: boolean;
};

export type Preparation = Result<HostPlan, readonly string[]>;

export function preparationOf(
  steps: HostPlan['steps'],
  warnings: HostPlan['warnings'] = [],
): Preparation {
  return ok({ steps, losses: [], warnings });
}

/** Returns one plan, or the errors of all parts. */
export function joinPreparations(parts: readonly Preparation[]): Preparation {
  const errors = parts.flatMap((part) => (part.ok ? [] : part.fault));
  if (errors.length > 0) return fail([...new Set(errors)]);
  const plans = parts.flatMap((part) => (part.ok ? [part.value] : []));
  return ok({
    steps: plans.flatMap(({ steps }) => steps),
    losses: plans.flatMap(({ losses }) => losses),
    warnings: [...new Set(plans.flatMap(({ warnings }) => warnings))],
    crmCommands: plans.flatMap(({ crmCommands = [] }) => crmCommands),
    notes: plans.flatMap(({ notes = [] }) => notes),
    advice: plans.flatMap(({ advice = [] }) => advice),
  });
}

export function isAgent(name: string): (agent: AgentName) => boolean {
  return (agent) => formatAgentName(agent) === name;
}

/** Returns the files in a directory of the first node that the second one needs. Only a replacement loses its own. */
export async function findNeededFiles(
  { nodes, purpose }: Pick<HostContext, 'nodes' | 'purpose'>,
  directory: string,
): Promise<Result<readonly string[], string>> {
  const script = '[ ! -d "$1" ] || find "$1/" -type f -exec sha256sum {} +';
  const sums = await onBothNodes(nodes, (node) => runScript(node, script, { args: [directory] }));
  if (!sums.ok) return sums;
  const pathOf = (line: string): string => line.replace(/^\S+ +/, '');
  const [wanted = [], present = []] = sums.value.map((text) =>
    text.split('\n').map((line) => (purpose === 'replace' ? line : pathOf(line))),
  );
  const needed = wanted.filter((line) => !present.includes(line));
  return ok((purpose === 'replace' ? needed.map(pathOf) : needed).sort());
}

/** Copies the needed files of a directory, if one of them is essential. */
export async function copyNeededFiles(
  context: Pick<HostContext, 'nodes' | 'purpose'>,
  path: string,
  isEssential: (file: string) => boolean = () => true,
): Promise<Preparation> {
  const files = await findNeededFiles(context, path);
  if (!files.ok) return fail([files.fault]);
  const copy = { kind: 'copy', node: context.nodes[0].name, path, files: files.value } as const;
  if (context.purpose === 'replace') return preparationOf(files.value.length === 0 ? [] : [copy]);
  return preparationOf(files.value.some(isEssential) ? [{ ...copy, keepsExisting: true }] : []);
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
