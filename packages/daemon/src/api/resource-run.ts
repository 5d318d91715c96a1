/**
 * `crm_resource --force-start` and similar options: calls the agent immediately on this node, bypassing the cluster.
 */
import {
  fail,
  milliseconds,
  ok,
  parseDurationLeniently,
  resourceId,
  type Result,
  wallClockNow,
} from '@holdfast/base';
import type { Operation } from '@holdfast/executor';
import type { RpcFault, RpcResourceRun } from '@holdfast/ipc';
import { everyResourcePart, instanceParameters, readClusterStatus } from '@holdfast/status';
import type { Cib } from '@holdfast/cib';

const TIMEOUT_MS = 20_000;

type Self = { readonly id: number; readonly name: string };

/** Returns the operation, with the parameters that the cluster would pass on this node. */
export function directOperation(
  cib: Cib,
  { id, name }: Self,
  { resource, task, level, overrides }: RpcResourceRun,
): Result<Operation, RpcFault> {
  const cluster = readClusterStatus(cib, wallClockNow());
  const part = everyResourcePart(cluster.resources).find(({ xmlId }) => xmlId === resource);
  const primitive = part?.primitive;
  if (part === undefined || primitive === undefined)
    return fail({ code: 'unknown-resource', message: `there is no primitive ${resource}` });
  const { agent, operations } = primitive;
  const configured = operations.find((each) => each.name === task)?.options['timeout'];
  const timeoutMs = milliseconds(parseDurationLeniently(configured) ?? TIMEOUT_MS);
  return ok({
    resource: resourceId(part.isUnique ? part.id : part.xmlId),
    agent,
    task,
    intervalMs: milliseconds(0),
    timeoutMs,
    startDelayMs: milliseconds(0),
    parameters: {
      ...Object.fromEntries(instanceParameters(cluster, part, cluster.nodeByName.get(name))),
      ...overrides,
      ...(level === undefined ? {} : { OCF_CHECK_LEVEL: `${level}` }),
      CRM_meta_timeout: `${timeoutMs}`,
      CRM_meta_on_node: name,
      CRM_meta_on_node_uuid: `${id}`,
    },
    userData: '',
  });
}
