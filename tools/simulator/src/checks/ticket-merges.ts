/**
 * Checks every merge of tickets against `docs/internals/decisions/0015-tickets.md`. The check does not read the version
 * vectors. It keeps, for each copy of a flag, the complete set of requests that led to it.
 */
import type { ControllerState } from '@holdfast/controller';
import type { Daemon, World } from '@holdfast/world';
import { TICKET } from '../scenario/scenario.ts';

type JoiningView = ControllerState['view'] & { readonly kind: 'joining' };
type Flag = 'granted' | 'standby';
type Copy = { readonly isSet: boolean; readonly requests: ReadonlySet<string> };

function isSupersededBy({ requests }: Copy, other: Copy): boolean {
  return other.requests.size > requests.size && [...requests].every((id) => other.requests.has(id));
}

function merge(flag: Flag, copies: readonly Copy[]): Copy | undefined {
  const latest = copies.filter((copy) => !copies.some((other) => isSupersededBy(copy, other)));
  if (latest.length === 0) return undefined;
  const values = latest.map(({ isSet }) => isSet);
  return {
    isSet: flag === 'granted' ? !values.includes(false) : values.includes(true),
    requests: new Set(latest.flatMap(({ requests }) => [...requests])),
  };
}

/** Calls `onApplied` whenever a daemon acknowledges a request that sets or deletes the flag. */
function watchChanges(
  world: World,
  flag: Flag,
  onApplied: (daemon: Daemon, id: string, isSet: boolean) => void,
): void {
  const requested = new Map<string, boolean>();
  const decoder = new TextDecoder();
  world.on('requested', ({ id, request }) => {
    if (request.kind === 'change-ticket' && flag in request.values)
      requested.set(id, request.values[flag] === 'true');
  });
  world.on('effect', ({ node, effect }) => {
    if (effect.kind !== 'multicast') return;
    const [, id = ''] =
      /"ticket-changed","id":"([^"]+)"/.exec(decoder.decode(effect.payload)) ?? [];
    const [{ daemon }, isSet] = [world.host(node), requested.get(id)];
    if (daemon !== undefined && isSet !== undefined) onApplied(daemon, id, isSet);
  });
}

/** Returns true if all nodes are present and none has a value, in which case they forget that it was deleted. */
function isForgotten({ hosts }: World, flag: Flag, { offers }: JoiningView): boolean {
  const values = [...offers.values()].flatMap(({ tickets = [] }) => tickets);
  return (
    offers.size === hosts.length &&
    values.every(({ name, value }) => name !== flag || value === null)
  );
}

/** Reports `ticket-merge` if the flag has the wrong value in a new view. */
export function watchTicketMerges(world: World, flag: Flag): void {
  const copies = new WeakMap<Daemon, Copy | undefined>();
  const joiningViews = new WeakMap<Daemon, JoiningView | undefined>();
  /** The copy that each member has brought into each view, by "VIEW ID". */
  const brought = new Map<string, Copy | undefined>();
  const mergeOffers = ({ id: view, offers }: JoiningView): Copy | undefined => {
    const newest = Math.max(...[...offers.values()].map(({ term }) => term));
    const valid = [...offers].flatMap(([id, { term }]) => {
      const copy = brought.get(`${view} ${id}`);
      return copy === undefined || (flag === 'granted' && copy.isSet && term < newest) ? [] : copy;
    });
    return merge(flag, valid);
  };
  const compare = (daemon: Daemon): void => {
    const ticket = daemon.node.controller.replica.tickets.find(({ id }) => id === TICKET.name);
    const wanted = copies.get(daemon)?.isSet === true;
    if (wanted !== (ticket?.[flag] === true))
      world.report(
        'ticket-merge',
        `the ticket has ${flag}=${!wanted} on ${daemon.machine.name}, but the copies of the members merge to ${wanted}`,
      );
  };
  watchChanges(world, flag, (daemon, id, isSet) => {
    copies.set(daemon, { isSet, requests: new Set(copies.get(daemon)?.requests).add(id) });
  });
  world.on('stepped', ({ node, machine }) => {
    const { daemon, id } = world.host(node);
    if (daemon === undefined) return;
    const { view } = machine.controller;
    const joining = joiningViews.get(daemon);
    joiningViews.set(daemon, view.kind === 'joining' ? view : undefined);
    if (view.kind === 'joining') brought.set(`${view.id} ${id}`, copies.get(daemon));
    if (view.kind !== 'agreed' || joining === undefined) return;
    copies.set(daemon, isForgotten(world, flag, joining) ? undefined : mergeOffers(joining));
    // The daemon has already applied the backlog, whose acknowledgments follow this event.
    if (joining.backlog.length === 0) compare(daemon);
  });
}
