/** The interface behind which the recipes see every workload. */
import type { AgentName } from '@holdfast/base';
import type { Planned } from './application.ts';
import type { ConfiguredPrimitive, HostContext, Preparation } from './preparation.ts';
import type { PlannedPart, RemovalContext } from './removal.ts';

export type RebuildContext = HostContext & {
  /** The result of `inspect`. */
  readonly holders: readonly string[];
  /** A random text that stays the same when an interrupted rebuild is repeated. */
  readonly seed: string;
  /** The node whose copy of this primitive's data the user has chosen with `--data`. */
  readonly chosen?: string | undefined;
};

export type WorkloadKind = {
  readonly owns: (agent: AgentName) => boolean;
  /** Returns the nodes that have a copy of the data. Absent if the workload keeps no data of its own. */
  readonly inspect?: (
    context: HostContext,
    primitive: ConfiguredPrimitive,
  ) => Planned<readonly string[]>;
  /** Returns the steps that bring the second node to what the configuration and the first node describe. */
  readonly plan: (context: HostContext, primitive: ConfiguredPrimitive) => Promise<Preparation>;
  /** Returns the steps that create what neither node has. No other function may lead to empty storage. */
  readonly rebuild?: (
    context: RebuildContext,
    primitive: ConfiguredPrimitive,
  ) => Promise<Preparation>;
  readonly remove: (
    context: RemovalContext,
    primitive: ConfiguredPrimitive,
  ) => PlannedPart | Promise<PlannedPart>;
};
