/** The client API for fencing: the status of fencing paths, the outcome of a network split, and drills. */
import { nodeName, wallClockNow } from '@holdfast/base';
import type { FenceRace, FenceRecord, FencingStatus, Methods } from '@holdfast/ipc';
import {
  type NodeMachine,
  readNodeFenceRace,
  readNodeFencing,
  readNodeMachine,
  voteOrder,
  watchdogDeviceOf,
} from '@holdfast/node';
import { ringTimeoutsFromConf } from '@holdfast/node-settings';
import {
  neighborEvidenceRecord,
  powerEvidenceRecord,
  slowQueryRecords,
} from '../members/power-reports.ts';
import type { NodeDriver } from '../node/driver.ts';
import { outcome } from './errors.ts';
import { type OutcomeResponse, watchdogOutcome } from './watchdog.ts';

const BOOT_MS_MAX = 10 * 60_000;

/**
 * Runs a drill. With `really`, the node is fenced using only the given device; otherwise the devices are only
 * queried.
 */
export async function serveFenceDrill(
  world: NodeDriver,
  { node, device, really }: Methods['fence.drill']['params'],
): Promise<OutcomeResponse> {
  const target = nodeName(node);
  if (!really) return outcome(await world.request({ kind: 'drill', node: target, device }));
  if (device !== undefined && device === watchdogDeviceOf(world.parts.node, target)?.id)
    return watchdogOutcome(world.watchdogs.drill(target, BOOT_MS_MAX));
  return outcome(await world.request({ kind: 'fence', node: target, action: 'reboot', device }));
}

export function apiFenceRace({ parts: { node, confFile } }: NodeDriver): FenceRace {
  const { tokenMs, consensusMs } = ringTimeoutsFromConf(confFile.running);
  return readNodeFenceRace(node, tokenMs + consensusMs, wallClockNow(), slowQueryRecords(node));
}

export function apiFencingStatus(node: NodeMachine): FencingStatus {
  const { targets, paths } = readNodeFencing(node);
  return {
    targets: targets.map(({ attempts = null, additions, ...rest }) => {
      const powerEvidence = powerEvidenceRecord(node, rest.node);
      const neighborEvidence = neighborEvidenceRecord(node, rest.node);
      return {
        ...rest,
        attempts,
        ...(additions.length > 0 && { additions }),
        ...(powerEvidence && { powerEvidence }),
        ...(neighborEvidence && { neighborEvidence }),
        ...(voteOrder(node) === 'first' && { isDelayArbitrated: true }),
      };
    }),
    paths: paths.map(({ target, device, executor, proof, isManual, isWatchdog }) => ({
      target,
      device,
      executor,
      ...(isManual && { isManual }),
      ...(isWatchdog && { isWatchdog }),
      goodAtMs: proof?.goodAtMs ?? null,
      last:
        proof === undefined
          ? null
          : {
              kind: proof.kind,
              isGood: proof.isGood,
              words: proof.words,
              tookMs: proof.tookMs,
              atMs: proof.atMs,
            },
    })),
  };
}

/** Returns the fencing history for clients, without the incarnations that the operations targeted. */
export function apiFenceHistory(node: NodeMachine): readonly FenceRecord[] {
  const fences = readNodeMachine(node).fences.filter(({ isCleared }) => isCleared !== true);
  return fences.map((fence) => ({
    id: fence.id,
    target: fence.target,
    action: fence.action,
    state: fence.state,
    origin: fence.origin,
    tried: fence.tried,
    ...(fence.reason === undefined ? {} : { reason: fence.reason }),
    ...(fence.failure && { failure: fence.failure }),
    ...(fence.byHand && fence.reason !== undefined && { isRequested: true }),
    ...(fence.isConfirmedByHand === true && { isConfirmedByHand: true }),
    detail: fence.detail,
    ...(fence.lastDevice !== undefined && { lastDevice: fence.lastDevice }),
    progress: fence.progress,
    devices: fence.devices,
    startedAtMs: fence.startedAtMs,
    endedAtMs: fence.endedAtMs,
  }));
}
