/** `--restart`: stops a resource and everything that depends on it, then starts it again. */
import { fail, ok, type Result } from '@holdfast/base';
import { isResourceActive } from '@holdfast/status';
import { ask, type ToolResult, type ToolSteps } from '../call.ts';
import { cibFileOf } from '../cib-source.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { toolFailure, toolSuccess } from '../tool.ts';
import { changeCrmResourcePair, crmResourceMetaValue } from './parameters.ts';
import { readCrmResourceInstances } from './read.ts';
import type { CrmResourceCall, CrmResourceVerb } from './verb.ts';
import { CRM_RESOURCE_POLL_MS, crmResourceTimeout } from './wait.ts';

const NAME = 'target-role';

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
  const { read, name, instances } = found.value;
  if (!instances.some(isResourceActive))
    return toolFailure(call, CRM_EXIT.error, `${name} is not running, so it cannot be restarted`);
  const place = { id: name, tag: 'meta_attributes', isForAll: true };
  const before = crmResourceMetaValue(read.root, name, NAME);
  const untilMs = call.nowMs + timeout.value;
  let stopping: Result<string, ToolResult>;
  let stopped: Result<undefined, ToolResult>;
  let starting: Result<string, ToolResult>;
  try {
    stopping = yield* changeCrmResourcePair(call, place, { name: NAME, value: 'Stopped' });
    stopped = stopping.ok ? yield* waitUntil(resourceCall, untilMs, false) : stopping;
  } finally {
    // Always restore the target role, even if the stop failed or the client disconnected, so that the cluster can run
    // the resource again.
    starting = yield* changeCrmResourcePair(call, place, { name: NAME, value: before });
  }
  if (!stopping.ok) return stopping.fault;
  if (!stopped.ok) return stopped.fault;
  if (!starting.ok) return starting.fault;
  const started = yield* waitUntil(resourceCall, untilMs, true);
  if (!started.ok) return started.fault;
  return toolSuccess(`${stopping.value}${starting.value}${name} was restarted\n`);
};

function* waitUntil(
  resourceCall: CrmResourceCall,
  untilMs: number,
  isWantedActive: boolean,
): ToolSteps<Result<undefined, ToolResult>> {
  for (;;) {
    const { nowMs } = yield* ask('time.wait', { ms: CRM_RESOURCE_POLL_MS });
    const found = yield* readCrmResourceInstances(resourceCall);
    if (!found.ok) return found;
    const { name, instances } = found.value;
    if (instances.some(isResourceActive) === isWantedActive) return ok(undefined);
    if (nowMs <= untilMs) continue;
    const words = `${name} did not ${isWantedActive ? 'start' : 'stop'} in time`;
    return fail(toolFailure(resourceCall.call, CRM_EXIT.timeout, words));
  }
}
