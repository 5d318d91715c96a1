/**
 * Repeats a plain drill of each fencing path that the power monitor does not query. This reveals a device that reports a
 * running member as off, or that no longer works, before fencing depends on it.
 *
 * A bad result is reported only if the next one agrees. The pause between them is long enough for a node that has really
 * lost power to leave the membership, which discards its checks. Otherwise, that node could not be fenced.
 */
import { fenceAgentFacts, instant, type NodeName } from '@holdfast/base';
import {
  deniedLoginRetryMs,
  deviceKindOf,
  deviceKnowsTarget,
  type FenceDevice,
  fenceLevelsFor,
  fencePlanFor,
  isCheckedRarely,
  isRetryableFencingFailure,
  outletTimesOf,
} from '@holdfast/fencing';
import type { FencerEffect } from './protocol.ts';
import type { FencerState, PathCheck, StepContext } from './state.ts';

/** The time for which a new member is left alone, so that it can unfence itself. */
const FIRST_MS = 10_000;
const SHORT_INTERVAL_MS = 60_000;
const INTERVAL_MS = 600_000;
const MARGIN_MS = 5000;

/** Keeps the checks whose member and device are unchanged, and creates the missing ones. */
export function planPathChecks({ state, now }: StepContext): void {
  const { config, cluster, checks } = state;
  const isEnabled = (config.powerQueries ?? 'none') !== 'none';
  const targets = isEnabled ? cluster.members.filter((name) => name !== cluster.self) : [];
  state.checks = targets.flatMap((target) =>
    [...new Set(fencePlanFor(config, { target, action: 'off' }).flat())]
      .filter(isCheckedRarely)
      .map(
        (device) =>
          checks.find(
            (each) =>
              each.target === target && JSON.stringify(each.device) === JSON.stringify(device),
          ) ?? { target, device, dueAt: instant(now + FIRST_MS), last: 'good', repeats: 0 },
      ),
  );
}

/** Returns the time at which the check can start, which is infinite while it runs or its target is being fenced. */
export function pathCheckDueAt(state: FencerState, check: PathCheck): number {
  const { target } = check;
  const isBusy =
    state.drills.some((drill) => drill.check === check) ||
    state.jobs.has(target) ||
    state.cluster.fencedByOthers.includes(target) ||
    state.powerOns.some((each) => each.target === target);
  return isBusy ? Infinity : check.dueAt;
}

export function startPathChecks({ state, now }: StepContext): void {
  for (const check of state.checks) {
    if (pathCheckDueAt(state, check) > now) continue;
    const { target, device } = check;
    const drill = { kind: 'drill', id: '', startedAt: now, run: undefined } as const;
    const isMonitor = !isAssigned(state, device, target);
    state.drills.push({ ...drill, target, device: device.id, check, isMonitor });
  }
}

/** The status from any other device may describe another machine. */
function isAssigned({ config }: FencerState, device: FenceDevice, target: NodeName): boolean {
  return fenceLevelsFor(config, target).length > 0 || deviceKnowsTarget(device, target) === 'yes';
}

/** Schedules the next check, and reports the result if it is bad or clears an earlier one. */
export function onPathChecked(
  { state, now, effects }: StepContext,
  check: PathCheck,
  result: FencerEffect & { kind: 'drilled' },
): void {
  if (!state.checks.includes(check)) return;
  const outcome = result.isOff === true ? 'off' : result.isGood ? 'good' : 'failed';
  check.repeats = outcome === check.last ? check.repeats + 1 : 0;
  check.last = outcome;
  const isDenied = outcome === 'failed' && !isRetryableFencingFailure(result.words);
  const pauseMs = isDenied ? deniedLoginRetryMs(check.repeats + 1) : pauseMsAfter(state, check);
  check.dueAt = instant(now + pauseMs);
  const isNews = outcome === 'good' ? hasFailed(state, check) : isDenied || check.repeats > 0;
  // An outlet that is switched on again may still be empty.
  const isProvisional = outcome === 'off' && deviceKindOf(check.device) !== 'pdu';
  if (isNews) effects.push({ ...result, ...(isProvisional && { isProvisional }) });
}

function hasFailed({ cluster }: FencerState, { target, device }: PathCheck): boolean {
  return (cluster.failedChecks ?? []).some(
    (each) => each.target === target && each.id === device.id,
  );
}

function pauseMsAfter({ cluster }: FencerState, { device, last, repeats }: PathCheck): number {
  // After a migration, the old host reports a running virtual machine as off.
  const isHypervisor = fenceAgentFacts(device.agent).variant === 'hypervisor';
  if (last === 'good') return isHypervisor ? SHORT_INTERVAL_MS : INTERVAL_MS;
  if (repeats === 0) return outletTimesOf(device).dischargeMs + (cluster.tokenMs ?? 0) + MARGIN_MS;
  return Math.min(INTERVAL_MS, SHORT_INTERVAL_MS * 2 ** (repeats - 1));
}
