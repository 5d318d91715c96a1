/** Provides one member of a two-node cluster in an agreed view. There is no ring; tests call the handlers directly. */
import { nodeId, nodeName } from '@holdfast/base';
import { emptyCib } from '@holdfast/cib';
import type { ClusterCommand } from '#src/commands.js';
import { decodeClusterCommand } from '#src/command-codec.js';
import type { ControllerEffect } from '#src/inputs-and-effects.js';
import { controller, type ControllerState } from '#src/state.js';

export const [ONE, TWO] = [nodeId(1), nodeId(2)];
export const [HAONE, HATWO] = [nodeName('haone'), nodeName('hatwo')];

/** Returns the state of `haone`, the DC, in a view with the given members. */
export function member(members = [ONE, TWO]): ControllerState {
  const config = {
    self: ONE,
    names: new Map([
      [ONE, HAONE],
      [TWO, HATWO],
    ]),
    votes: new Map([
      [ONE, 1],
      [TWO, 1],
    ]),
    partitionRules: { isExclusive: false, allowsMinority: false, coldStartVotes: 2 },
    clusterName: 'ha',
    incarnation: 'haone-1',
  };
  const state = controller(config, { root: emptyCib(), term: 1 });
  state.view = {
    kind: 'agreed',
    id: '1.4',
    members,
    ringSeq: 4,
    authoritative: true,
  };
  state.quorum = { kind: 'quorate', count: { quorate: true, totalVotes: members.length } };
  state.replica.seniority = members;
  return state;
}

/** Returns and clears the pending effects. */
export function taken(state: ControllerState): readonly ControllerEffect[] {
  return state.effects.splice(0);
}

/** Returns the commands among the pending effects, and clears all effects. */
export function said(state: ControllerState): readonly ClusterCommand[] {
  return taken(state).flatMap((effect) => {
    const envelope = effect.kind === 'multicast' ? decodeClusterCommand(effect.payload) : undefined;
    return envelope === undefined ? [] : [envelope.command];
  });
}
