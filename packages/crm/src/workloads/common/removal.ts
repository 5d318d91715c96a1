/** The contribution of one primitive to a removal. */
import type { Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import type { Cluster } from '@holdfast/status';
import type { CrmShell } from '../../core/shell.ts';
import type { NodePair } from '../../change/nodes.ts';
import type { PlanEntry } from '../../change/plan.ts';
import type { CommandsStep, RecipeCompletion } from './plan.ts';
import type { ConfiguredPrimitive } from './preparation.ts';

export type RemovalContext = {
  readonly shell: CrmShell;
  readonly nodes: NodePair;
  readonly cib: XmlElement;
  readonly cluster: Cluster;
  /** The primitives that are removed. */
  readonly primitives: readonly ConfiguredPrimitive[];
  readonly stamp: string;
  /** The directory for the disks of a guest. */
  readonly to?: string | undefined;
};

export type RemovalAction = PlanEntry & { readonly run: () => Promise<Result<unknown, string>> };

/** `steps` run after the stop, and can be repeated. */
export type RemovalPart = Partial<RecipeCompletion> & {
  /** Like `steps`, for work that is more than a list of commands. */
  readonly actions?: readonly RemovalAction[];
  /** Steps that run when the resources are deleted, because a probe would fail without the files that they remove. */
  readonly lastSteps?: readonly CommandsStep[];
  /** Returns lines that say where the newest data is, and how to use it. */
  readonly locateData?: (stopped: Cluster) => Promise<readonly string[]>;
};

export type PlannedPart = Result<RemovalPart, readonly string[]>;

export function stepOnBothNodes(
  nodes: NodePair,
  title: string,
  commands: readonly string[],
): readonly CommandsStep[] {
  return nodes.map(({ name: node }) => ({ kind: 'commands', node, title, commands, undo: [] }));
}
