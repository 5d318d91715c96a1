/**
 * Checks the use of terms (`docs/internals/decisions/0002-terms-and-two-phases.md`). A wrong term or a wrong choice
 * loses a change only if several more events follow, so it is reported as soon as it occurs.
 */
import type { ControllerState } from '@holdfast/controller';
import type { Daemon, Host, World } from '@holdfast/world';
import type { Waivers } from '../run/waivers.ts';
import { type ClusterDesign, isMajority, isPlainPair } from '../scenario/scenario.ts';
import { quorateMembers, watchPartitions } from './quorum.ts';

type JoiningView = ControllerState['view'] & { readonly kind: 'joining' };

/**
 * Reports `stale-term` if a majority begins a term that is not higher than the term of every earlier ring. The
 * configuration of an absent node could then replace the changes that this majority acknowledges. A pair is exempt,
 * because a restarting node waits for its peer.
 */
export function watchTerms(world: World, cluster: ClusterDesign, waivers: Waivers): void {
  if (cluster.nodes === 2) return;
  const termsByRing = new Map<number, number>();
  world.on('stepped', ({ node, machine }) => {
    const { view, store } = machine.controller;
    if (view.kind !== 'agreed' || !view.authoritative || termsByRing.has(view.ringSeq)) return;
    if (!isMajority(cluster, view.members) || waivers.has('one-quorum')) return;
    for (const [ringSeq, term] of termsByRing)
      if (ringSeq < view.ringSeq && term >= store.term)
        world.report(
          'stale-term',
          `${node} begins term ${store.term} in ring ${view.ringSeq}, but ring ${ringSeq} began term ${term}`,
        );
    termsByRing.set(view.ringSeq, store.term);
  });
}

/** Returns the members of the node's partition if that partition has begun a term. */
function membersInTerm(host: Host): readonly number[] | undefined {
  const view = host.daemon?.node.controller.view;
  return view?.kind === 'agreed' && view.authoritative ? quorateMembers(host) : undefined;
}

/**
 * Reports `two-terms` if both halves of a split pair have begun a term. Both are quorate, and the changes that one of
 * them acknowledges as durable would be lost. In other clusters, `two-quorate-parts` covers this.
 */
export function watchPairTerms(world: World, cluster: ClusterDesign, waivers: Waivers): void {
  if (!isPlainPair(cluster)) return;
  watchPartitions(world, membersInTerm, (partitions) => {
    if (!waivers.has('one-quorum') && !waivers.has('one-owner'))
      world.report('two-terms', `${partitions} have both begun a term`);
  });
}

/**
 * Returns the epochs of the configurations that may win: those of the highest term, and of these the changed ones. If
 * every member has served alone, the one that did so last wins instead.
 */
function newestEpochs({ offers }: JoiningView): readonly (string | undefined)[] {
  const all = [...offers.values()];
  const haveAllServed = all.every(({ servedAloneAtMs }) => servedAloneAtMs !== undefined);
  const ranks = all.map(({ term, servedAloneAtMs = 0 }) =>
    haveAllServed ? servedAloneAtMs : term,
  );
  const newest = all.filter((_, index) => ranks[index] === Math.max(...ranks));
  const changed = newest.filter(({ hasChangeInTerm }) => hasChangeInTerm);
  return (changed.length > 0 ? changed : newest).map(({ version }) => version.split('.')[1]);
}

/** Reports `stale-configuration` if a new view adopts a configuration although a member has offered a newer one. */
export function watchMerges(world: World): void {
  const joiningViews = new WeakMap<Daemon, JoiningView>();
  world.on('stepped', ({ node, machine }) => {
    const { daemon } = world.host(node);
    if (daemon === undefined) return;
    const { view, store } = machine.controller;
    const joining = joiningViews.get(daemon);
    if (view.kind === 'joining') joiningViews.set(daemon, view);
    else joiningViews.delete(daemon);
    if (view.kind !== 'agreed' || joining?.backlog.length !== 0) return;
    const { epoch } = store.root.attributes;
    const epochs = newestEpochs(joining);
    if (!epochs.includes(epoch))
      world.report(
        'stale-configuration',
        `${node} adopts the configuration with epoch ${epoch}, but the newest one has epoch ${epochs.join(' or ')}`,
      );
  });
}
