/**
 * Connects the quorum device client to the rest of the node, passing information between the quorum state machine and
 * the arbitrator.
 */
import type { Instant } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import {
  newQdeviceClient,
  type QdeviceCast,
  type QdeviceClientInput,
  qdeviceGraceEnd,
  qdeviceVoteEnd,
  stepQdeviceClient,
} from '@holdfast/qdevice';
import { doesDeviceDecide, type QuorumInput, type QuorumView } from '@holdfast/quorum';
import type { NodeEffect } from './protocol.ts';
import type { NodeMachine } from './state.ts';
import { arbitratorStanding } from '@holdfast/controller';

/** Passes one input to the quorum device client and returns the resulting inputs for the quorum state machine. */
export function stepNodeQdevice(
  { qdevice, controller, quorum, peerAnswers }: NodeMachine,
  input: QdeviceClientInput,
  now: Instant,
  out: NodeEffect[],
): readonly QuorumInput[] {
  if (qdevice === undefined) return [];
  qdevice.hasFencing = clusterOption(controller.store.configuration, 'stonith-enabled');
  qdevice.standing = arbitratorStanding(controller);
  qdevice.isReplaced = !quorum.isQuorate && [...peerAnswers.values()].includes('unlisted');
  const heard: QuorumInput[] = [];
  for (const effect of stepQdeviceClient(qdevice, input, now)) {
    if (effect.kind === 'vote') heard.push({ ...effect, kind: 'device' });
    else if (effect.kind === 'note') out.push(effect);
    else out.push({ kind: 'qdevice', effect });
  }
  return heard;
}

/**
 * Returns true if the device's vote has expired but is still being counted because this process was not scheduled in
 * time.
 */
export function hasQdeviceVoteEnded({ qdevice }: NodeMachine, now: Instant): boolean {
  const end = qdevice && qdeviceVoteEnd(qdevice);
  return end !== undefined && end <= now;
}

/**
 * Returns true if quorum depends on the arbitrator's vote and the grace period for an arbitrator outage has expired.
 */
export function hasNodeQdeviceGraceEnded({ qdevice, quorum }: NodeMachine, now: Instant): boolean {
  if (qdevice === undefined || !quorum.isQuorate) return false;
  if (!doesDeviceDecide(quorum, quorum.expectedVotes)) return false;
  return (
    qdevice.hasFencing &&
    qdeviceVoteEnd(qdevice) === undefined &&
    qdeviceGraceEnd(qdevice, now) === undefined
  );
}

/** Returns the quorum state to report to the arbitrator after a vote count (T7.21). */
export function qdeviceQuorum(
  { config, quorum }: NodeMachine,
  view: QuorumView,
): QdeviceClientInput {
  const members = new Set(quorum.members.map(({ id }) => id));
  const nodes = [...config.names.keys()].map((nodeId) => ({
    nodeId,
    state: members.has(nodeId) ? ('member' as const) : ('dead' as const),
  }));
  return { kind: 'quorum', isQuorate: view.quorate, nodes };
}

/** Applies a reload that added, changed or removed the arbitrator. Returns the inputs for the quorum device client. */
export function replaceNodeQdevice(
  state: NodeMachine,
  out: NodeEffect[],
): readonly QdeviceClientInput[] {
  const { qdevice, quorum, stagedQdevice: config } = state;
  if (JSON.stringify(config) === JSON.stringify(qdevice?.config)) return [];
  if (config !== undefined && qdevice !== undefined) return [{ kind: 'configure', config }];
  if (qdevice !== undefined)
    out.push({ kind: 'qdevice', effect: { kind: 'disconnect', connection: qdevice.connection } });
  state.qdevice = config && newQdeviceClient(config, state.config.seed);
  const members = quorum.members.map(({ id }) => id);
  return [{ kind: 'membership', ringSeq: quorum.ringSeq, members }];
}

/** Returns the state of this node's arbitrator connection for status output, or undefined if there is no arbitrator. */
export function readNodeQdevice({ qdevice }: NodeMachine):
  | {
      readonly isConnected: boolean;
      readonly trouble: string | null;
      readonly word: QdeviceCast;
      readonly heuristics: { readonly result: string | null; readonly failure: string | null };
    }
  | undefined {
  if (qdevice === undefined) return undefined;
  const { phase, trouble, told, heuristics, heuristicsFailure } = qdevice;
  return {
    isConnected: phase.kind === 'ready',
    trouble: trouble ?? null,
    word: told?.cast ?? 'none',
    heuristics: { result: heuristics ?? null, failure: heuristicsFailure ?? null },
  };
}
