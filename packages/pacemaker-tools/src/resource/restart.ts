/** `--restart`: stops a resource and everything that depends on it, then starts it again. */
import { fail, ok, type Result, sameNodeName } from '@holdfast/base';
import {
  type ClusterResource,
  isResourceActive,
  primitivesOf,
  topAncestorOf,
} from '@holdfast/status';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { changeToolCib } from '../cib/change-cib.ts';
import { cibFileOf } from '../cib/source.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { toolFailure, toolSuccess } from '../tool.ts';
import { setRestartBan } from './locations.ts';
import { targetRoleEdits, withPairs } from './pairs.ts';
import { type CrmResourceInstances, readCrmResourceInstances } from './read.ts';
import type { CrmResourceCall, CrmResourceVerb } from './verb.ts';
import { CRM_RESOURCE_POLL_MS, crmResourceTimeout } from './wait.ts';

export const crmResourceRestart: CrmResourceVerb = function* (resourceCall) {
  const { call, options } = resourceCall;
  if (cibFileOf(call) !== undefined)
    return toolFailure(
      call,
      CRM_EXIT.unsupported,
      'CIB_file or CIB_shadow is set, but this command requires the live cluster',
    );
  const timeout = crmResourceTimeout(call, options.text('timeout'));
  if (!timeout.ok) return timeout.fault;
  const found = yield* readCrmResourceInstances(resourceCall);
  if (!found.ok) return found.fault;
  const { name, instances } = found.value;
  const node = options.text('node');
  if (!isRunning(instances, node)) {
    const where = node === undefined ? '' : ` on ${node}`;
    const sentence = `${name} is not running${where}, so it cannot be restarted`;
    return toolFailure(call, CRM_EXIT.error, sentence);
  }
  const { hold, onlyOn } = restartMethod(call, found.value, node);
  const wait = { untilMs: call.nowMs + timeout.value, node: onlyOn };
  let stopping: Result<string, ToolResult>;
  let stopped: Result<undefined, ToolResult>;
  let starting: Result<string, ToolResult>;
  try {
    stopping = yield* hold(true);
    stopped = stopping.ok ? yield* waitUntil(resourceCall, wait, false) : stopping;
  } finally {
    // Always release the resource, even if the stop failed or the client disconnected, so that the cluster can run it
    // again.
    starting = yield* hold(false);
  }
  if (!stopping.ok) return stopping.fault;
  if (!stopped.ok) return stopped.fault;
  if (!starting.ok) return starting.fault;
  const started = yield* waitUntil(resourceCall, wait, true);
  if (!started.ok) return started.fault;
  return toolSuccess(`${stopping.value}${starting.value}${name} was restarted\n`);
};

type RestartMethod = {
  /** Keeps the resource stopped, or lets it run again. Returns the message to print. */
  readonly hold: (isHeld: boolean) => ToolSteps<Result<string, ToolResult>>;
  /** The node whose instance is restarted, or undefined if the whole resource is. */
  readonly onlyOn: string | undefined;
};

/** One instance of a clone or bundle is stopped by a ban, and everything else by its target role. */
function restartMethod(
  call: ToolCall,
  { read, cluster, name, instances }: CrmResourceInstances,
  wanted: string | undefined,
): RestartMethod {
  const top = instances[0] && topAncestorOf(instances[0]);
  const node = cluster.nodeByName.get(wanted?.toLowerCase() ?? '')?.name;
  if (node !== undefined && (top?.variant === 'clone' || top?.variant === 'bundle')) {
    const hold: RestartMethod['hold'] = function* (isHeld) {
      const fault = yield* setRestartBan(call, { resource: top.xmlId, node }, isHeld);
      return fault === undefined ? ok('') : fail(fault);
    };
    return { hold, onlyOn: node };
  }
  const roles = targetRoleEdits(read.root, name);
  const stopped = roles.map(([place, pair]) => [place, { ...pair, value: 'Stopped' }] as const);
  return {
    hold: (isHeld) =>
      changeToolCib(call, (root) => withPairs(call, root, isHeld ? stopped : roles)),
    onlyOn: undefined,
  };
}

function isRunning(instances: readonly ClusterResource[], node: string | undefined): boolean {
  if (node === undefined) return instances.some(isResourceActive);
  return instances
    .flatMap(primitivesOf)
    .some(({ active }) => active.some(({ name }) => sameNodeName(name, node)));
}

function* waitUntil(
  resourceCall: CrmResourceCall,
  { untilMs, node }: { readonly untilMs: number; readonly node: string | undefined },
  isWantedActive: boolean,
): ToolSteps<Result<undefined, ToolResult>> {
  for (;;) {
    const { nowMs } = yield* ask('time.wait', { ms: CRM_RESOURCE_POLL_MS });
    const found = yield* readCrmResourceInstances(resourceCall);
    if (!found.ok) return found;
    const { name, instances } = found.value;
    if (isRunning(instances, node) === isWantedActive) return ok(undefined);
    if (nowMs <= untilMs) continue;
    const words = `${name} did not ${isWantedActive ? 'start' : 'stop'} in time`;
    return fail(toolFailure(resourceCall.call, CRM_EXIT.timeout, words));
  }
}
