/** Limits an action's calls to the cluster, whose daemon is busiest when a node has just been lost. */
import type { TimedAgentContext } from './agent-context.ts';
import { type ClusterAccess, clusterAccess } from './cluster-access.ts';
import { operationBudgetMs } from './operation-budget.ts';

const CLUSTER_COMMAND = /^(cibadmin|crm_|attrd_updater)/;

type Caller = Pick<TimedAgentContext, 'run' | 'monotonicNow'> & {
  readonly resource: string;
  readonly meta: Readonly<Record<string, string>>;
};

/**
 * Returns a context whose calls to the cluster fail when the operation's budget ends. An action can survive a failed
 * call, whereas its own timeout would restart the resource.
 */
export function withClusterTimeLimit<Given extends Caller>(context: Given): Given & ClusterAccess {
  const end = context.monotonicNow() + operationBudgetMs(context);
  const run: Caller['run'] = (command, options) => {
    if (end === Infinity || !CLUSTER_COMMAND.test(command[0] ?? ''))
      return context.run(command, options);
    const timeoutMs = Math.max(1, Math.ceil(end - context.monotonicNow()));
    return context.run(command, { timeoutMs, abandonsOnTimeout: true, ...options });
  };
  return { ...context, run, ...clusterAccess({ resource: context.resource, run }) };
}
