/** Converts the timestamps in the status to this member's wall clock, with which its readers compare them. */
import type { EpochMs, Instant, NodeName } from '@holdfast/base';
import type { CibNodeState, CibStatus, ResourceHistory } from '@holdfast/cib';
import type { ControllerState } from '../state.ts';
import { CLOCK_TOLERANCE_MS, isFailureTimeAttribute, localEventTimeMs } from './event-times.ts';
import { requestSchedule } from '../dc/scheduling-state.ts';

/** Maps timestamps to local times, both in seconds. */
type Corrections = ReadonlyMap<number, number>;
type History = readonly ResourceHistory[];

/** The two clocks are not read at the same instant. Ignoring that keeps the converted times stable. */
const READING_NOISE_MS = 20;

/** Records the wall clock time. If the clock was set, date rules may have changed their results. */
export function onWallClock(state: ControllerState, wall: EpochMs, now: Instant): void {
  const stepMs = Math.abs(wall - now - state.wallOffsetMs);
  if (stepMs < READING_NOISE_MS) return;
  if (state.wallOffsetMs !== 0 && stepMs > CLOCK_TOLERANCE_MS)
    requestSchedule(state, 'the clock was set');
  state.wallOffsetMs = wall - now;
}

export function withLocalEventTimes(state: ControllerState, status: CibStatus): CibStatus {
  return { ...status, nodes: status.nodes.map((node) => correctedNode(state, node)) };
}

/** Converts a record that is kept outside the status. */
export function withLocalRecordTimes(
  state: ControllerState,
  node: NodeName,
  record: ResourceHistory,
): ResourceHistory {
  return correctedRecord(record, correctionsFor(state, node));
}

function correctionsFor(state: ControllerState, node: NodeName): Corrections {
  const corrections = new Map<number, number>();
  for (const stampMs of state.eventTimes.byNode.get(node)?.keys() ?? []) {
    const localMs = localEventTimeMs(state, node, stampMs);
    if (localMs !== stampMs)
      corrections.set(stampMs / 1000, Math.max(1, Math.floor(localMs / 1000)));
  }
  return corrections;
}

/** The `shutdown` attribute is left alone, because the scheduler only copies it into shutdown locks. */
function correctedNode(state: ControllerState, node: CibNodeState): CibNodeState {
  const corrections = correctionsFor(state, node.name);
  if (corrections.size === 0) return node;
  const transientAttributes = { ...node.transientAttributes };
  for (const [name, value] of Object.entries(transientAttributes))
    if (isFailureTimeAttribute(name))
      transientAttributes[name] = String(corrections.get(Number(value)) ?? value);
  return { ...node, transientAttributes, history: correctedHistory(node.history, corrections) };
}

/** Readers recognize an unchanged history by its identity. */
const corrected = new WeakMap<History, { readonly key: string; readonly history: History }>();

function correctedHistory(original: History, corrections: Corrections): History {
  const key = [...corrections].join();
  const known = corrected.get(original);
  if (known?.key === key) return known.history;
  const history = original.map((record) => correctedRecord(record, corrections));
  corrected.set(original, { key, history });
  return history;
}

function correctedRecord(record: ResourceHistory, corrections: Corrections): ResourceHistory {
  const shutdownLock = corrections.get(record.shutdownLock ?? 0);
  if (shutdownLock === undefined && !record.ops.some((op) => corrections.has(op.lastRcChange)))
    return record;
  const ops = record.ops.map((op) => {
    const at = corrections.get(op.lastRcChange);
    return at === undefined ? op : { ...op, lastRcChange: at, lastRun: at };
  });
  return { ...record, ops, ...(shutdownLock !== undefined && { shutdownLock }) };
}
