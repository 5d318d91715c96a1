/** Manual fencing: off, reboot, on, and an administrator's confirmation that a node is off. */
import { parseDuration, parseDurationLeniently, sameNodeName, nodeName } from '@holdfast/base';
import { fencePlanFor, readFencingConfig } from '@holdfast/fencing';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { readToolCib } from '../cib/source.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { TOOL_WAIT_MS_MAX, toolFailure, toolSuccess } from '../tool.ts';

type FenceWish = {
  readonly node: string;
  readonly action: 'off' | 'reboot' | 'on';
  /** The request is skipped if the same action succeeded within this duration. */
  readonly tolerance: string | undefined;
  readonly tag: string | undefined;
  /** The time to wait before the request, in addition to the delays of the devices. */
  readonly delay: string | undefined;
};

/** Pacemaker's -1 also disables the delays of the devices. Holdfast keeps those, because they prevent dual fencing. */
function parseFenceDelay(text = '0'): ReturnType<typeof parseDuration> {
  return parseDuration(text === '-1' ? '0' : text);
}

/** Returns the time limit of a call. The timeout begins after the delay, so that the request is always sent. */
export function fenceTimeLimit(
  timeout: string | undefined,
  delay: string | undefined,
): string | undefined {
  const [limit, wait] = [parseDuration(timeout ?? '0'), parseFenceDelay(delay)];
  return limit.ok && wait.ok && limit.value > 0 ? `${limit.value + wait.value}ms` : timeout;
}

/** Fences a node. Prints nothing if the node is confirmed off (or has been powered on again). */
export function* stonithAdminFence(call: ToolCall, wish: FenceWish): ToolSteps<ToolResult> {
  const { node, action, tag } = wish;
  const delay = parseFenceDelay(wish.delay);
  if (!delay.ok || delay.value > TOOL_WAIT_MS_MAX) {
    const sentence = `--delay must be a duration such as 5s, not ${wish.delay ?? ''}; the delays of the devices always apply`;
    return toolFailure(call, CRM_EXIT.usage, sentence);
  }
  if (delay.value > 0) yield* ask('time.wait', { ms: delay.value });
  if (yield* wasDoneLately(wish)) return toolSuccess('');
  const read = yield* readToolCib(call);
  if (!read.ok) return read.fault;
  const { configuration } = read.value.cib;
  const target = nodeName(node);
  const plan = fencePlanFor(readFencingConfig(configuration), { target, action });
  if (plan.length === 0) {
    const words = `Couldn't fence ${node}: No such device (no fence device can fence it)`;
    return toolFailure(call, CRM_EXIT.noSuch, words);
  }
  const user = tag === undefined ? call.user : `${call.user} (${tag})`;
  const answer = yield* ask('fence.request', { node, action, user });
  if (answer.ok) return toolSuccess('');
  const { fault } = answer;
  return toolFailure(call, toolExitCodeOfFault(fault), `Couldn't fence ${node}: ${fault.message}`);
}

function* wasDoneLately({ node, action, tolerance }: FenceWish): ToolSteps<boolean> {
  const withinMs = parseDurationLeniently(tolerance);
  if (withinMs === undefined || withinMs <= 0) return false;
  const history = yield* ask('fence.history', {});
  const { nowMs } = yield* ask('time.wait', { ms: 0 });
  return (
    history.ok &&
    history.value.entries.some(
      (entry) =>
        entry.state === 'done' &&
        entry.action === action &&
        sameNodeName(nodeName(entry.target), nodeName(node)) &&
        nowMs - (entry.endedAtMs ?? 0) <= withinMs,
    )
  );
}

export function* stonithAdminConfirm(call: ToolCall, node: string): ToolSteps<ToolResult> {
  const answer = yield* ask('fence.confirm', { node, user: call.user });
  if (answer.ok) return toolSuccess('');
  return toolFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
}
