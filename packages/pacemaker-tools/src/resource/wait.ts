/** `--wait`: waits until the cluster is idle. */
import { fail, ok, parseDuration, type Result } from '@holdfast/base';
import type { ToolCall, ToolResult } from '../call.ts';
import { cibFileOf } from '../cib/source.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { toolFailure, toolSuccess } from '../tool.ts';
import { awaitIdleCluster } from './idle.ts';
import type { CrmResourceVerb } from './verb.ts';

export const CRM_RESOURCE_POLL_MS = 500;
const DEFAULT_TIMEOUT_MS = 60 * 60 * 1000;

export const crmResourceWait: CrmResourceVerb = function* ({ call, options }) {
  if (cibFileOf(call) !== undefined) return toolSuccess('');
  const timeout = crmResourceTimeout(call, options.text('timeout'));
  if (!timeout.ok) return timeout.fault;
  const end = yield* awaitIdleCluster(call.nowMs, call.nowMs + timeout.value);
  if (!end.ok) return toolFailure(call, toolExitCodeOfFault(end.fault), end.fault.message);
  return end.value === 'idle'
    ? toolSuccess('')
    : toolFailure(call, CRM_EXIT.timeout, 'timed out waiting for the cluster to become idle');
};

export function crmResourceTimeout(
  call: ToolCall,
  text: string | undefined,
): Result<number, ToolResult> {
  if (text === undefined) return ok(DEFAULT_TIMEOUT_MS);
  const length = parseDuration(text);
  if (length.ok && length.value > 0) return length;
  return fail(
    toolFailure(call, CRM_EXIT.usage, `--timeout must be a duration such as 20s, not ${text}`),
  );
}
