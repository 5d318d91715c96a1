/** Defines a resource agent and runs its actions on behalf of a runner. */
import { formatNeeds, OCF } from '@holdfast/base';
import { readActionParameters, type Asked } from './agent-request.ts';
import type { Parametrised } from './check.ts';
import { findAgentDefinitionFaults } from './definition-faults.ts';
import { type ActionFacts, type Facts, resourceAgentMetadata } from './metadata.ts';
import { type OperationFacts, readOperationFacts } from './operation-facts.ts';
import { failed, type Outcome, success } from './outcome.ts';
import type { ParameterSpecs, ParametersOf } from './parameters.ts';
import { describeValue, fieldOf } from './returned-values.ts';
import { type TimedAgentContext, withMonotonicClock, type AgentContext } from './agent-context.ts';
import { clusterAccess, type ClusterAccess } from './cluster-access.ts';
import { withClusterTimeLimit } from './cluster-time-limit.ts';
import { outcomeOfException, rejectingOwnLimits } from './unknown-state.ts';

/** The argument of an action: validated and typed parameters, information from the cluster, and access to the host. */
export type Context<Specs> = TimedAgentContext &
  OperationFacts &
  ClusterAccess & {
    readonly resource: string;
    readonly task: string;
    readonly parameters: ParametersOf<Specs>;
    /** The operation's meta-attributes without the `CRM_meta_` prefix, such as `timeout`, `interval` and `on_node`. */
    readonly meta: Readonly<Record<string, string>>;
  };

export type AdvisedOperation = {
  readonly interval: string;
  readonly timeout?: string;
  readonly role?: 'Started' | 'Promoted' | 'Unpromoted';
  /** The monitor's `checkLevel`: 10 or 20. */
  readonly depth?: number;
};

export type Action<Specs> = {
  /** The recommended timeout, such as `20s`. */
  readonly timeout: string;
  readonly interval?: string;
  readonly role?: string;
  /**
   * Additional recommended operations for this action, such as a monitor for each role or one with a higher check
   * level.
   */
  readonly operations?: readonly AdvisedOperation[];
  /**
   * Runs the action even if parameters are invalid. Intended for a `stop` that does not need them. An invalid value is
   * replaced by its default, and a missing required string becomes an empty string.
   */
  readonly ignoresInvalidParameters?: boolean;
  readonly run: (context: Context<Specs>) => Promise<Outcome> | Outcome;
};

export type Actions<Specs> = {
  readonly start: Action<Specs>;
  readonly stop: Action<Specs>;
  readonly monitor: Action<Specs>;
} & {
  readonly [
    Task in
      | 'promote'
      | 'demote'
      | 'notify'
      /** Applies changed parameters. */
      | 'reload-agent'
      /** Makes the service reload its own configuration. */
      | 'reload'
      | 'migrate_to'
      | 'migrate_from'
      | 'validate-all'
      /** Returns what a start on this node would need. It must change nothing, and may overlap with any action. */
      | 'preflight'
  ]?: Action<Specs>;
};

export type AgentDefinition<Specs extends ParameterSpecs> = {
  /** The agent type, which is the last part of a name such as `ocf:holdfast:dummy`. */
  readonly name: string;
  readonly provider: string;
  readonly version: string;
  readonly shortdesc: string;
  readonly longdesc: string;
  readonly parameters: Specs;
  readonly actions: Actions<Specs>;
};

export type Performed = Outcome & { readonly output: string };

export type Agent = Parametrised &
  Facts & {
    readonly kind: 'resource';
    readonly provider: string;
    /**
     * One message for each error that prevents a cluster from running the agent. Absent if the agent was defined with
     * an older version of this library.
     */
    readonly definitionFaults?: readonly string[];
    readonly metadata: () => string;
    /** Runs an action. Never rejects; an exception from the action is returned as a failure. */
    readonly perform: (asked: Asked, world: AgentContext) => Promise<Performed>;
  };

/** Prefixes of parameter names that belong to the cluster instead of the agent. */
const FOREIGN = ['CRM_meta_', 'crm_feature_set', 'OCF_', 'pcmk_'];

export function defineAgent<const Specs extends ParameterSpecs>(
  definition: AgentDefinition<Specs>,
): Agent {
  const definitionFaults = findAgentDefinitionFaults(definition);
  const { name, provider, version, shortdesc, longdesc, parameters } = definition;
  const table = new Map<string, Action<Specs>>(Object.entries(definition.actions));
  const facts: Facts = {
    name,
    version,
    shortdesc,
    longdesc,
    parameters,
    actions: actionFacts(table),
  };
  const metadata = (): string => resourceAgentMetadata(facts);
  return {
    ...facts,
    kind: 'resource',
    provider,
    definitionFaults,
    foreignPrefixes: FOREIGN,
    metadata,
    perform: async (asked, world) => {
      if (asked.task === 'meta-data') return { ...success, output: metadata() };
      const outcome = await perform(table, parameters, asked, world);
      return { ...outcome, output: asked.task === 'preflight' ? formatNeeds(outcome.needs) : '' };
    },
  };
}

function actionFacts<Specs>(table: ReadonlyMap<string, Action<Specs>>): readonly ActionFacts[] {
  const own = [...table].flatMap(([name, { timeout, interval, role, operations = [] }]) => [
    { name, timeout, interval, role },
    ...operations.map((more) => ({ name, timeout, ...more })),
  ]);
  const validate = table.has('validate-all') ? [] : [{ name: 'validate-all', timeout: '5s' }];
  return [...own, ...validate, { name: 'meta-data', timeout: '5s' }];
}

async function perform<Specs extends ParameterSpecs>(
  table: ReadonlyMap<string, Action<Specs>>,
  specs: Specs,
  asked: Asked,
  world: AgentContext,
): Promise<Outcome> {
  const task = asked.task === 'status' ? 'monitor' : asked.task;
  const action = table.get(task);
  if (action === undefined && task !== 'validate-all') {
    return failed(`this agent does not support the action ${asked.task}`, OCF.unimplemented);
  }
  const checked = readActionParameters(specs, asked.parameters, action?.ignoresInvalidParameters);
  if (!checked.ok) return failed(checked.fault, OCF.notConfigured);
  if (action === undefined) return success;
  const { parameters, meta } = checked.value;
  try {
    const { resource } = asked;
    const facts = readOperationFacts(task, meta, asked.parameters['OCF_CHECK_LEVEL']);
    const context = {
      ...withMonotonicClock(world),
      ...(task === 'monitor' && { run: rejectingOwnLimits(world.run) }),
      ...facts,
      ...{ resource, task, parameters, meta },
      ...clusterAccess({ run: world.run, resource }),
    };
    const outcome = await action.run(task === 'monitor' ? withClusterTimeLimit(context) : context);
    if (typeof fieldOf(outcome, 'code') === 'number') return outcome;
    return failed(
      `${task} returned ${describeValue(outcome)}; an action must return success, promoted, notRunning() or failed(…)`,
    );
  } catch (cause) {
    return outcomeOfException(task, meta, cause);
  }
}
