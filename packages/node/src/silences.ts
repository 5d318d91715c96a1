/**
 * Shares the ring's watch for silent peers between the power monitor and the borrowing of addresses. The power monitor
 * learns only of the peers that it has asked for, so that a hot standby does not change how a node fences.
 */
import type { Instant, NodeId } from '@holdfast/base';
import type { PowerMonitorInput } from '@holdfast/power-monitor';
import { toBorrowing } from './borrowing/connection.ts';
import type { NodeEffect, NodeInput } from './protocol.ts';
import type { NodeMachine } from './state.ts';

type SilenceInput = Extract<NodeInput, { kind: 'silent' | 'heard' }>;

/** Records the event. Returns true if the power monitor needs it too. */
export function onSilenceEvent(
  state: NodeMachine,
  input: SilenceInput,
  now: Instant,
  out: NodeEffect[],
): boolean {
  const { peerWatch, config, power } = state;
  const peer = config.names.get(input.peer) ?? peerWatch.silences.get(input.peer)?.name;
  if (input.kind === 'heard') peerWatch.silences.delete(input.peer);
  else if (peer !== undefined)
    peerWatch.silences.set(input.peer, {
      name: peer,
      number: input.silence,
      since: now - input.silentMs,
    });
  if (peer !== undefined) toBorrowing(state, { kind: input.kind, peer }, now, out);
  return (
    input.kind === 'heard' || peerWatch.view === undefined || power.watched.includes(input.peer)
  );
}

export function watchPeersEffect({ peerWatch, config, power }: NodeMachine): NodeEffect {
  const others = (): readonly NodeId[] =>
    [...config.names.keys()].filter((id) => id !== config.self);
  return { kind: 'watch-peers', peers: peerWatch.view === undefined ? power.watched : others() };
}

/**
 * Watches all peers while there is a hot standby. The request is repeated in each view, because the ring ignores a node
 * that it does not know yet. Returns the events that the power monitor has missed because of this.
 */
export function updatePeerWatch(
  state: NodeMachine,
  now: Instant,
  out: NodeEffect[],
): readonly PowerMonitorInput[] {
  const { peerWatch, borrowing, power } = state;
  const view = borrowing.standbys.size === 0 ? undefined : borrowing.facts.view;
  if (view === undefined && peerWatch.view === undefined) return [];
  if (view !== peerWatch.view) {
    peerWatch.view = view;
    out.push(watchPeersEffect(state));
  }
  return [...peerWatch.silences].flatMap(([peer, { number, since }]): PowerMonitorInput[] => {
    const isWanted = power.watched.includes(peer);
    if (isWanted === power.silences.has(peer)) return [];
    return [
      isWanted
        ? { kind: 'silent', peer, silence: number, silentMs: now - since }
        : { kind: 'heard', peer },
    ];
  });
}
