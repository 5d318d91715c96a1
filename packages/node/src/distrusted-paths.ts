/**
 * Tracks the fencing paths that may not control their node. Such a path would confirm a running node as off.
 *
 * The finding is stored with the path's last check, which is replicated and persistent, so it also applies on members
 * that do not query the device. It lapses if the path is reconfigured, or if a drill really takes the node down. A
 * finding of 0 W also lapses when the meter shows a load.
 */
import { milliseconds, type NodeName } from '@holdfast/base';
import { type ReplicatedFenceProof, hasFencePathCycledSince } from '@holdfast/controller';
import {
  type FenceDevice,
  type FenceOrder,
  fencePlanFor,
  type FencerResult,
  findMisassignments,
  isNetworkSwitch,
  isPowerSwitch,
  powerQueryKindOf,
  cutsOnlyAccess,
  machineDrillKey,
  misassignmentOf,
} from '@holdfast/fencing';
import {
  doubtedDevices,
  isPeerResponding,
  misreportText,
  pathKey,
  type PowerMonitorEffect,
  silentSince,
  SURVIVAL_ADVICE,
} from '@holdfast/power-monitor';
import type { NodeMachine } from './state.ts';
import { failedWatchdogDrills } from './watchdog-drills.ts';

type Check = FencerResult & { kind: 'drilled' };

function keyOf({ fencer }: NodeMachine, id: string, target: NodeName): string | undefined {
  const device = fencer.config.devices.find((each) => each.id === id);
  return device && pathKey(device, target);
}

function drillKeyOf({ fencer }: NodeMachine, id: string, target: NodeName): string | undefined {
  const device = fencer.config.devices.find((each) => each.id === id);
  return device && machineDrillKey(fencer.config, device, target);
}

/** Returns the checks that have found a path to be wrong, or its meter at 0 W, and still apply. */
function suspectPaths(state: NodeMachine): readonly ReplicatedFenceProof[] {
  const { proofs } = state.controller.replica;
  return proofs
    .filter(({ wrongPath, unloadedPath, device, target }) => {
      const key = wrongPath ?? unloadedPath;
      return key !== undefined && key === keyOf(state, device, target);
    })
    .filter((check) => !hasFencePathCycledSince(proofs, check));
}

/** Returns the checks that forbid the use of their paths. */
export function distrustedPaths(state: NodeMachine): readonly ReplicatedFenceProof[] {
  return suspectPaths(state).concat(failedWatchdogDrills(state));
}

/** Returns this node's bad checks that need no drill by an operator to be cleared. */
export function clearableChecks(state: NodeMachine): readonly ReplicatedFenceProof[] {
  const lasting = suspectPaths(state).filter(({ isProvisional }) => isProvisional !== true);
  return state.controller.replica.proofs.filter(
    (each) => !each.isGood && each.executor === state.power.self && !lasting.includes(each),
  );
}

/** Returns the working paths that have passed a real drill with their current settings. */
export function drilledPaths(state: NodeMachine): readonly ReplicatedFenceProof[] {
  const suspects = suspectPaths(state);
  return state.controller.replica.proofs.filter(
    ({ isGood, drilledPath, device, target }) =>
      isGood &&
      drilledPath !== undefined &&
      drilledPath === drillKeyOf(state, device, target) &&
      !suspects.some((each) => each.device === device && each.target === target) &&
      !hasLastDrillFailed(state, device, target),
  );
}

/** A device that responds to queries may still refuse to switch, so only another power cycle disproves the failure. */
function hasLastDrillFailed({ controller }: NodeMachine, id: string, node: NodeName): boolean {
  const last = controller.replica.fences.findLast(
    ({ target, action, state, device, devices, lastDevice }) =>
      target === node &&
      action !== 'on' &&
      (state === 'failed' ? device !== null && lastDevice === id : devices.includes(id)),
  );
  return last?.state === 'failed';
}

function distrustedDevicesOf(state: NodeMachine, target: NodeName): readonly string[] {
  return distrustedPaths(state).flatMap((each) => (each.target === target ? each.device : []));
}

/** Returns the devices whose settings contradict their use for the target, unless a real drill has shown that they work. */
function misassignedDevicesOf(state: NodeMachine, target: NodeName): readonly string[] {
  const { config } = state.fencer;
  const found = findMisassignments(config, [...state.config.names.values()]);
  const drilled = drilledPaths(state).filter((each) => each.target === target);
  return config.devices
    .map(({ id }) => id)
    .filter((id) => misassignmentOf(found, id, target) !== undefined)
    .filter((id) => !drilled.some(({ device }) => device === id));
}

/** A drill may use a distrusted path, because its result is compared with the behavior of the target. */
export function distrustAdvice(
  state: NodeMachine,
  { target, device, action }: FenceOrder,
): Pick<FenceOrder, 'distrustedDevices' | 'doubtedDevices'> {
  if (action === 'on' || (device !== undefined && isPeerResponding(state.power, target, device)))
    return {};
  const misassigned = device === undefined ? misassignedDevicesOf(state, target) : [];
  return {
    distrustedDevices: [...distrustedDevicesOf(state, target), ...misassigned],
    doubtedDevices: doubtedDevices(state.power, target),
  };
}

/** Returns the check that records a finding of the power monitor, or undefined if the finding changes nothing. */
export function checkForFinding(
  state: NodeMachine,
  finding: PowerMonitorEffect & { kind: 'path-finding' },
): Check | undefined {
  const { target, device, verdict, text: words } = finding;
  const own = suspectPaths(state).find(
    (each) =>
      each.target === target && each.device === device && each.executor === state.power.self,
  );
  const check = {
    kind: 'drilled',
    id: '',
    target,
    device,
    words,
    tookMs: milliseconds(0),
  } as const;
  if (verdict === 'power' || verdict === 'no-load') {
    const unloadedPath = verdict === 'power' ? undefined : keyOf(state, device, target);
    const good = { ...check, isGood: true, unloadedPath };
    return replaces(state, good, own) ? good : undefined;
  }
  const wrong = { ...check, isGood: false, wrongPath: keyOf(state, device, target) };
  if (verdict === 'survived') return { ...wrong, hasSwitched: true };
  const isProvisional = verdict === 'starting';
  const isNews = own?.wrongPath === undefined || (own.isProvisional === true && !isProvisional);
  // An operation that failed or was withdrawn may have left one of two supplies off.
  const isOwnDoing = state.fencer.powerOns.some(
    (each) => each.target === target && each.device === device && !each.isOnlySupply,
  );
  return isNews && !isOwnDoing ? { ...wrong, isProvisional } : undefined;
}

/** Returns true if a report of "on" changes this node's finding about the path. */
function replaces(
  state: NodeMachine,
  { unloadedPath }: Check,
  own: ReplicatedFenceProof | undefined,
): boolean {
  if (own?.wrongPath === undefined) return own?.unloadedPath !== unloadedPath;
  return isExplained(state, own);
}

/** Returns true if a restart or a second supply explains why the node kept running while the device reported no power. */
function isExplained(
  state: NodeMachine,
  { target, device, kind, isProvisional }: ReplicatedFenceProof,
): boolean {
  if (isProvisional === true) return true;
  if (kind === 'cycled') return false;
  const distrusted = distrustedDevicesOf(state, target);
  return fencePlanFor(state.fencer.config, { target, action: 'off' })
    .filter((level) => level.some(({ id }) => id === device))
    .every((level) => level.some((each) => isPowerSwitch(each) && !distrusted.includes(each.id)));
}

/** Turns a successful drill into a failure if it contradicts what is known about the target. */
export function checkedAgainstTarget(state: NodeMachine, result: FencerResult): FencerResult {
  if (result.kind === 'drilled') return checkedQuery(state, result);
  if (result.kind !== 'fenced' || result.drillOffAt === undefined) return result;
  const { ids, target, action, devices } = result;
  if (!devices.some((id) => isPeerResponding(state.power, target, id)))
    return {
      ...result,
      drilledMs: timeUntilDown(state, result),
      drilledPaths: devices.map((id) => drillKeyOf(state, id, target) ?? ''),
    };
  const reason = `${target} kept responding after it was switched off with ${devices.join(' and ')}; ${SURVIVAL_ADVICE}`;
  return { kind: 'fence-failed', ids, target, action, reason, isHopeless: true };
}

/** A fence race is decided when the loser stops, so the part of the wait after its last datagram does not count. */
function timeUntilDown(
  { power }: NodeMachine,
  { target, drilledMs = 0, drillWait }: FencerResult & { kind: 'fenced' },
): number {
  const lastHeardAt = silentSince(power, target);
  if (lastHeardAt === undefined || drillWait === undefined) return drilledMs;
  return Math.ceil(drilledMs - (drillWait.until - Math.max(drillWait.since, lastHeardAt)));
}

function checkedQuery(state: NodeMachine, check: Check): Check {
  const { target, isOff, isGood } = check;
  const device = state.fencer.config.devices.find(({ id }) => id === check.device);
  if (device === undefined || !isPowerSwitch(device)) return check;
  const known = distrustedPaths(state).filter(
    (each) => each.target === target && each.device === device.id,
  );
  // "On" does not show that the outlet supplies the node. For a device that is not queried, there is no better test.
  if (known.length > 0 && (!isGood || isOff === true || powerQueryKindOf(device) !== undefined))
    return withFindings(state, check, known);
  if (isOff !== true || !state.fencer.cluster.members.includes(target)) return check;
  const words = misreportText({ device, target });
  const isFenced = state.fencer.jobs.has(target) || state.controller.replica.fenced.has(target);
  const wrongPath =
    isFenced || mayBeCutOff(state, device, target) ? undefined : pathKey(device, target);
  return { ...check, isGood: false, words, wrongPath };
}

/** A node can rejoin while its access is still cut. A reservation is also missing until the node has unfenced itself. */
function mayBeCutOff({ controller }: NodeMachine, device: FenceDevice, node: NodeName): boolean {
  if (!isNetworkSwitch(device)) return cutsOnlyAccess(device);
  const last = controller.replica.fences.findLast(
    ({ target, state, devices }) =>
      target === node && state === 'done' && devices.includes(device.id),
  );
  return last !== undefined && last.action !== 'on';
}

/** A check replaces this node's last one, so it must carry the findings that still apply. */
function withFindings(
  { power }: NodeMachine,
  check: Check,
  known: readonly ReplicatedFenceProof[],
): Check {
  const wrong = known.find(({ wrongPath }) => wrongPath !== undefined);
  const failed = { ...check, isGood: false, words: (wrong ?? known[0])?.words ?? '' };
  // Only a node that reads the meter would withdraw a finding of 0 W.
  const own = known.find(({ executor }) => executor === power.self);
  if (wrong === undefined) return { ...failed, unloadedPath: own?.unloadedPath };
  const { wrongPath, isProvisional, kind } = wrong;
  return { ...failed, wrongPath, isProvisional, hasSwitched: kind === 'cycled' };
}
