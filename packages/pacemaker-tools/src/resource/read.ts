/** Reads the cluster state and the target resource for a crm_resource command. */
import { epochMs, fail, ok, type Result } from '@holdfast/base';
import { type Cluster, type ClusterResource, readClusterStatus } from '@holdfast/status';
import type { ToolCib, ToolResult, ToolSteps } from '../call.ts';
import { readToolCib } from '../cib/source.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { toolFailure } from '../tool.ts';
import { findCrmResourceInstances, crmResourceNotFound, type CrmResourceCall } from './verb.ts';

export type CrmResourceCluster = { readonly read: ToolCib; readonly cluster: Cluster };

export function* readCrmResourceCluster({
  call,
}: CrmResourceCall): ToolSteps<Result<CrmResourceCluster, ToolResult>> {
  const read = yield* readToolCib(call);
  if (!read.ok) return read;
  const { cib } = read.value;
  return ok({ read: read.value, cluster: readClusterStatus(cib, epochMs(call.nowMs)) });
}

export type CrmResourceInstances = CrmResourceCluster & {
  /** The resource name as given on the command line. */
  readonly name: string;
  /** The matching instances. Never empty. */
  readonly instances: readonly ClusterResource[];
};

export type CrmResourceChoice = CrmResourceCluster & {
  /** The resource name, or undefined for all resources. */
  readonly name: string | undefined;
  readonly instances: readonly ClusterResource[];
};

/** Reads the cluster state for commands in which the resource is optional. */
export function* readCrmResourceChoice(
  resourceCall: CrmResourceCall,
): ToolSteps<Result<CrmResourceChoice, ToolResult>> {
  if (resourceCall.options.has('resource')) return yield* readCrmResourceInstances(resourceCall);
  const found = yield* readCrmResourceCluster(resourceCall);
  if (!found.ok) return found;
  return ok({ ...found.value, name: undefined, instances: found.value.cluster.resources });
}

export function* readCrmResourceInstances(
  resourceCall: CrmResourceCall,
): ToolSteps<Result<CrmResourceInstances, ToolResult>> {
  const { call, options } = resourceCall;
  const name = options.text('resource');
  if (name === undefined)
    return fail(toolFailure(call, CRM_EXIT.usage, 'Must supply a resource id with -r'));
  const found = yield* readCrmResourceCluster(resourceCall);
  if (!found.ok) return found;
  const instances = findCrmResourceInstances(found.value.cluster, name);
  if (instances.length === 0) return fail(crmResourceNotFound(call, 'Resource', name));
  return ok({ ...found.value, name, instances });
}
