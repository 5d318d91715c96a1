/** Brings a cluster into a state, and describes the effects of single inputs. */
import { instant, nodeId } from '@holdfast/base';
import {
  quorum,
  type QuorumEffect,
  quorumInfo,
  type QuorumInput,
  type QuorumState,
  stepQuorum,
} from '@holdfast/quorum';
import type { QuorumInfo, QuorumMember } from '#src/protocol.js';
import { type Cluster, cluster, configOf, type Rules, stateOf } from './cluster.ts';

export function play(rules: Rules, ...events: readonly string[]): Cluster {
  const nodes = cluster(rules);
  for (const event of events) nodes.act(event);
  return nodes;
}

/** Returns a node after events that are separated by semicolons. The nth ring has the number 4n. */
export function nodeAfter(rules: Rules, events: string, id = 1): QuorumState {
  if (events === '') return quorum(configOf(rules, id), undefined);
  return stateOf(play(rules, ...events.split('; ')).machines, id);
}

/** Returns a member with one vote that has just started, except for `info`. */
export function member(id: number, info: Partial<QuorumInfo> = {}): QuorumMember {
  return { id: nodeId(id), info: { ...quorumInfo(nodeAfter({ nodes: 1 }, '')), ...info } };
}

export function delivery(order: unknown, from = 1): QuorumInput {
  return { kind: 'order', from: nodeId(from), order };
}

/** Describes the effects of one input, without delivering its multicasts. */
export function step(state: QuorumState, input: QuorumInput, nowMs = 0): string[] {
  return stepQuorum(state, input, instant(nowMs)).map(describe);
}

/** Describes the effects that the last event had on a node. */
export function effectsOn({ lastEffects }: Cluster, id: number): string[] {
  return (lastEffects.get(id) ?? []).map(describe);
}

function describe(effect: QuorumEffect): string {
  if (effect.kind === 'note') return `${effect.severity} ${effect.event}: ${effect.text}`;
  if (effect.kind === 'answer') return `${effect.isDone ? 'done' : 'refused'}: ${effect.text}`;
  if (effect.kind === 'order')
    return `send ${Object.values(effect.order)
      .filter((each) => typeof each === 'string')
      .join(' ')}`;
  if (effect.kind !== 'quorum') return effect.kind;
  const { quorate, totalVotes, expectedVotes } = effect.view;
  return `${quorate ? 'Q' : '–'} t${totalVotes}/EV${expectedVotes}`;
}
