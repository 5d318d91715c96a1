/** Reads transient attributes from the status section and changes them through the daemon. */
import { sameNodeName, ownValue } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import type { RpcAttributeUpdate } from '@holdfast/ipc';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { toolExitCodeOfFault } from '../exit-codes.ts';
import { toolFailure, toolSuccess } from '../tool.ts';

export function* changeTransient(
  call: ToolCall,
  update: Omit<RpcAttributeUpdate, 'user'>,
): ToolSteps<ToolResult> {
  const answer = yield* ask('attribute.update', { ...update, user: call.user });
  return answer.ok
    ? toolSuccess('')
    : toolFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
}

/** Returns the effective value. Private attributes and values that are still being dampened are not in the status. */
export function transientValue({ status }: Cib, node: string, name: string): string | undefined {
  const state = status.nodes.find((each) => sameNodeName(each.name, node));
  const { transientAttributes = {}, transientUtilization = {} } = state ?? {};
  return ownValue(transientAttributes, name) ?? ownValue(transientUtilization, name);
}

/** Returns the names of all transient attributes that are set on any node. */
export function transientNames({ status }: Cib): readonly string[] {
  const names = status.nodes.flatMap(({ transientAttributes, transientUtilization = {} }) => [
    ...Object.keys(transientAttributes),
    ...Object.keys(transientUtilization),
  ]);
  return [...new Set(names)];
}
