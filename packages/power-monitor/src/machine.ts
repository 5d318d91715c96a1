/** The power monitor: queries the power devices of the other nodes, and reports evidence of a power loss. */
import { instant, type Instant, type NodeName } from '@holdfast/base';
import type { FencingConfig } from '@holdfast/fencing';
import { actOnEvidence } from './evidence.ts';
import { onNeighborInput, onNeighborView, reviewNeighbor } from './neighbor/machine.ts';
import { newNeighborState } from './neighbor/state.ts';
import { planPeers, updateMembers, updateWatchedPeers } from './peers.ts';
import type { PowerMonitorEffect, PowerMonitorInput } from './protocol.ts';
import { runQueries } from './queries.ts';
import { parsePowerRecords } from './records.ts';
import { expireQueries, onQueryResult, onSilenceEnded } from './results.ts';
import type { PowerMonitorState, StepContext } from './state.ts';
import { checkReturnedMembers, onDrillConfirmed, onPeerDown } from './verification.ts';

/** `stored` is the text of the last `persist-power-records` effect, if there was one. */
export function powerMonitor(
  self: NodeName,
  config: FencingConfig,
  stored: string | undefined,
): PowerMonitorState {
  return {
    self,
    config,
    members: [],
    detectMs: undefined,
    peers: new Map(),
    silences: new Map(),
    watched: [],
    records: parsePowerRecords(stored),
    pending: new Map(),
    denied: new Map(),
    busyDevices: [],
    fenceTargets: [],
    queries: 0,
    neighbor: newNeighborState(),
    dueAt: undefined,
    revision: 0,
  };
}

export function stepPowerMonitor(
  state: PowerMonitorState,
  input: PowerMonitorInput,
  now: Instant,
): PowerMonitorEffect[] {
  const turn: StepContext = { state, now, effects: [] };
  state.revision += 1;
  expireQueries(turn);
  take(turn, input);
  updateWatchedPeers(turn);
  actOnEvidence(turn);
  const dueAt = Math.min(runQueries(turn) ?? Infinity, reviewNeighbor(turn));
  state.dueAt = dueAt === Infinity ? undefined : instant(dueAt);
  return turn.effects;
}

export function powerMonitorDeadline({ dueAt }: PowerMonitorState): Instant | undefined {
  return dueAt;
}

function take(turn: StepContext, input: PowerMonitorInput): void {
  const { state, now } = turn;
  switch (input.kind) {
    case 'configure':
      configure(turn, input.config);
      return;
    case 'members':
      state.detectMs = input.detectMs;
      checkReturnedMembers(turn, input.members);
      updateMembers(turn, input.members);
      planPeers(turn);
      onNeighborView(turn);
      return;
    case 'down':
      onPeerDown(turn, input);
      return;
    case 'silent': {
      const since = instant(now - input.silentMs);
      state.silences.set(input.peer, {
        number: input.silence,
        since,
        isLogged: false,
        excludedBy: undefined,
      });
      return;
    }
    case 'heard':
      onSilenceEnded(turn, input.peer);
      return;
    case 'fencing':
      state.busyDevices = input.devices;
      state.fenceTargets = input.targets;
      return;
    case 'drill-confirmed':
      onDrillConfirmed(turn, input);
      return;
    case 'logged-in':
      for (const id of input.devices) state.denied.delete(id);
      return;
    case 'device-result':
      onQueryResult(turn, input);
      return;
    case 'pair':
    case 'announced':
    case 'paused':
    case 'neighbor-result':
      onNeighborInput(turn, input);
      return;
    case 'tick':
      return;
  }
}

function configure(turn: StepContext, config: FencingConfig): void {
  const { state } = turn;
  const before = state.config;
  // Most configuration changes do not concern fencing.
  if (JSON.stringify(config) === JSON.stringify(before)) return;
  const settingsOf = ({ devices }: FencingConfig, id: string): string =>
    JSON.stringify(devices.find((device) => device.id === id) ?? null);
  for (const id of state.denied.keys())
    if (settingsOf(config, id) !== settingsOf(before, id)) state.denied.delete(id);
  state.config = config;
  state.neighbor.areFactsOutdated = true;
  planPeers(turn);
}
