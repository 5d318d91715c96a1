/** Sends commands into the agreed stream, and collects the effects for the driver. */
import { note, type LogSeverity } from '@holdfast/base';
import type { ClusterCommand } from './commands.ts';
import { encodeClusterCommand, isCommandSupported, PARTS_PROTOCOL } from './command-codec.ts';
import type { ControllerEffect } from './inputs-and-effects.ts';
import { splitPayload } from './payload-parts.ts';
import { type ControllerState, hasOtherMembers } from './state.ts';

export function emitControllerEffect(state: ControllerState, effect: ControllerEffect): void {
  state.effects.push(effect);
}

export function logControllerEvent(
  state: ControllerState,
  severity: LogSeverity,
  event: string,
  text: string,
): void {
  emitControllerEffect(state, note(severity, event, text));
}

/**
 * Multicasts a command, bound to the view it is made in. Without a view there is nobody to agree
 * with, and nothing is sent: what matters is said again in the next offer.
 */
export function multicastClusterCommand(
  state: ControllerState,
  command: ClusterCommand,
  tag?: string,
): void {
  if (state.view.kind === 'none') return;
  if (!isCommandSupported(state.protocol, command)) {
    const text = `"${command.kind}" is not sent: a member supports only protocol version ${state.protocol}; upgrade Holdfast on every node`;
    logControllerEvent(state, 'warning', 'protocol', text);
    return;
  }
  const whole = encodeClusterCommand({ view: state.view.id, tag, command });
  const payloads = state.protocol >= PARTS_PROTOCOL ? splitPayload(whole) : [whole];
  for (const payload of payloads)
    emitControllerEffect(state, { kind: 'multicast', payload, isSafe: isSafe(state, command) });
}

/**
 * What must not be acted on by one member and be unknown to another: what changes the vote count; the snapshot,
 * without which a member still takes a returned node for off; and the term, without which its replica may lose
 * against an older one that does.
 */
function isSafe(state: ControllerState, { kind }: ClusterCommand): boolean {
  if (kind === 'offer') return state.config.hasSafeOffers === true;
  if (kind === 'begin-term') return hasOtherMembers(state);
  return kind === 'order' || kind === 'snapshot';
}
