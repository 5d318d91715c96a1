/** Applies one command from the agreed message order. The result is the same on every member. */
import type { Instant, NodeId, NodeName } from '@holdfast/base';
import { settleAcceptedChange } from './attributes/accepted-changes.ts';
import { applyAttributeCommand } from './attributes/apply-attributes.ts';
import type { ClusterCommand, ClusterCommandEnvelope } from './commands.ts';
import { onFenceDrillRequest, onFenceDrillEnd } from './fencing/fence-drills.ts';
import { onFenceRecords, onFenceProgress, onFenceReleased } from './fencing/fences-across-views.ts';
import { applyFenceCleanup } from './fencing/fence-cleanup.ts';
import { onFenceConfirm } from './fencing/fence-confirm.ts';
import { onFenceAsk, onFenceBegin, onFenceEnd } from './fencing/fence-lifecycle.ts';
import { applyOperationCommand } from './operations/apply-operations.ts';
import { agreeOnView, onJoinOffer, onReplicaSnapshot } from './view/view-agreement.ts';
import { applyCleanup } from './operations/forget-failures.ts';
import { applySimulatedFailure } from './operations/simulated-failure.ts';
import { applyLostConfiguration } from './configuration/lost-configurations.ts';
import {
  beginNextBatch,
  onCibDiscarded,
  onCibPrepared,
  onCibProposal,
  onCibStored,
} from './configuration/proposal-batches.ts';
import {
  answerOperatorRequest,
  onBeginTerm,
  operatorRequestRefusal,
} from './configuration/proposals.ts';
import { applyMemberMessage } from './member-messages.ts';
import { applySecretFile } from './secret-files.ts';
import { applyLeaveCommand } from './goodbye.ts';
import { type ControllerState, nodeNameOf } from './state.ts';
import { emitEffect } from './emit-effects.ts';
import { applyTicketCommand } from './tickets/replicate-tickets.ts';
import { noteCommandTime } from './clocks/event-times.ts';

type Envelope = ClusterCommandEnvelope;

/** Applies a command at its position in the agreed order. A command that was sent in a different view is discarded. */
export function applyClusterCommand(
  state: ControllerState,
  from: NodeId,
  envelope: ClusterCommandEnvelope,
  now: Instant,
): void {
  const { view } = state;
  if (view.kind === 'none' || envelope.view !== view.id) {
    voided(state, from, envelope);
    return;
  }
  if (view.kind === 'agreed') {
    apply(state, from, envelope, now);
    return;
  }
  const { command } = envelope;
  state.local.incarnationsSince = now;
  const isSettled =
    command.kind === 'offer'
      ? onJoinOffer(state, from, command, now)
      : command.kind === 'snapshot'
        ? onReplicaSnapshot(state, from, command)
        : false;
  if (command.kind !== 'offer' && command.kind !== 'snapshot')
    view.backlog.push({ from, envelope });
  if (!isSettled) return;
  for (const late of agreeOnView(state, now)) apply(state, late.from, late.envelope, now);
}

function voided(state: ControllerState, from: NodeId, envelope: ClusterCommandEnvelope): void {
  if (from !== state.config.self || envelope.tag === undefined) return;
  // Attribute changes are resent in the new view, so the request has not failed.
  if (state.waiting.get(envelope.tag)?.kind === 'attribute-change') return;
  answerOperatorRequest(
    state,
    envelope.tag,
    operatorRequestRefusal(
      'lost',
      'the change was not applied because the membership changed; try again',
    ),
  );
}

function apply(state: ControllerState, from: NodeId, sent: Envelope, now: Instant): void {
  const { tag, command } = sent;
  noteCommandTime(state, command, now);
  if (isCibCommand(command)) {
    applyCibCommand(state, from, command, now);
    return;
  }
  switch (command.kind) {
    case 'offer':
    case 'snapshot':
      return;
    case 'fence-begin':
    case 'fence-end':
    case 'fence-ask':
    case 'fence-progress':
    case 'fence-released':
    case 'fence-news':
    case 'drill-ask':
    case 'drill-end':
    case 'fence-confirm':
      if (command.kind === 'fence-confirm') applyFenceConfirm(state, from, command, tag);
      else applyFence(state, nodeNameOf(state, from), command, now);
      return;
    case 'fence-cleanup':
      applyFenceCleanup(state, command, from === state.config.self ? tag : undefined);
      return;
    case 'execute':
    case 'cancel':
    case 'result':
    case 'cancelled':
    case 'operation-refused':
    case 'operation-lost':
      applyOperationCommand(state, from, command, now);
      return;
    case 'attribute':
    case 'attribute-change':
    case 'attribute-publish':
    case 'cleanup':
    case 'simulated-failure':
      applyStatusChange(state, { from, tag }, command, now);
      return;
    case 'order':
    case 'member-message':
    case 'secret-file':
    case 'secret-file-end':
      applyCarried(state, from, command);
      return;
    case 'ticket-change':
    case 'ticket-changed':
      applyTicketCommand(state, from, command);
      return;
    case 'shutdown-go':
    case 'watchdog-promise':
    case 'goodbye':
      applyLeaveCommand(state, from, command, tag);
      return;
  }
}

const CIB_COMMANDS = [
  'begin-term',
  'propose',
  'propose-operation',
  'prepared',
  'stored',
  'discarded',
  'next-batch',
  'lost-configuration',
  'lost-configuration-seen',
] as const;

type CibCommand = Extract<ClusterCommand, { kind: (typeof CIB_COMMANDS)[number] }>;

function isCibCommand(command: ClusterCommand): command is CibCommand {
  return CIB_COMMANDS.some((kind) => kind === command.kind);
}

function applyCibCommand(
  state: ControllerState,
  from: NodeId,
  command: CibCommand,
  now: Instant,
): void {
  switch (command.kind) {
    case 'begin-term':
      onBeginTerm(state, command.term);
      return;
    case 'propose':
    case 'propose-operation':
      onCibProposal(state, from, command.proposal, now);
      return;
    case 'prepared':
      onCibPrepared(state, from, command, now);
      return;
    case 'stored':
      onCibStored(state, from, command, now);
      return;
    case 'discarded':
      onCibDiscarded(state, from, command);
      return;
    case 'next-batch':
      beginNextBatch(state, now);
      return;
    case 'lost-configuration':
    case 'lost-configuration-seen':
      applyLostConfiguration(state, command);
      return;
  }
}

function applyStatusChange(
  state: ControllerState,
  { from, tag }: { readonly from: NodeId; readonly tag: string | undefined },
  command: ClusterCommand & { kind: 'cleanup' | 'simulated-failure' | `attribute${string}` },
  now: Instant,
): void {
  if (command.kind === 'cleanup') applyCleanup(state, command, tag, now);
  else if (command.kind === 'simulated-failure') applySimulatedFailure(state, command);
  else applyAttributeCommand(state, command);
  if (from === state.config.self && tag !== undefined) settleAcceptedChange(state, tag);
}

/** Applies a command that the controller merely forwards. */
function applyCarried(
  state: ControllerState,
  from: NodeId,
  command: ClusterCommand & { kind: 'order' | 'member-message' | `secret-${string}` },
): void {
  if (command.kind === 'member-message')
    applyMemberMessage(state, nodeNameOf(state, from), command);
  else if (command.kind !== 'order') applySecretFile(state, nodeNameOf(state, from), command);
  else emitEffect(state, { kind: 'order', from, order: command.order });
}

type FenceCommand = Exclude<
  Extract<ClusterCommand, { kind: `fence-${string}` | `drill-${string}` }>,
  { kind: 'fence-confirm' | 'fence-cleanup' }
>;

function applyFence(
  state: ControllerState,
  from: NodeName,
  command: FenceCommand,
  now: Instant,
): void {
  switch (command.kind) {
    case 'fence-begin':
      onFenceBegin(state, command, now);
      return;
    case 'fence-end':
      onFenceEnd(state, from, command);
      return;
    case 'fence-ask':
      onFenceAsk(state, command, now);
      return;
    case 'fence-progress':
      onFenceProgress(state, from, command);
      return;
    case 'fence-released':
      onFenceReleased(state, from, command, now);
      return;
    case 'fence-news':
      onFenceRecords(state, from, command);
      return;
    case 'drill-ask':
      onFenceDrillRequest(state, from, command);
      return;
    case 'drill-end':
      onFenceDrillEnd(state, command);
      return;
  }
}

function applyFenceConfirm(
  state: ControllerState,
  from: NodeId,
  command: ClusterCommand & { kind: 'fence-confirm' },
  tag: string | undefined,
): void {
  onFenceConfirm(state, command);
  if (from !== state.config.self || tag === undefined) return;
  const text = `${command.target} is now considered off`;
  answerOperatorRequest(state, tag, { kind: 'outcome', text });
}
