/** Checks whether the cluster has settled. Each function reports the first condition that is not met. */
import { sameXml } from '@holdfast/cib';
import { type NodeMachine, readNodeMachine } from '@holdfast/node';
import type { Host, World } from '@holdfast/world';
import { type ClusterDesign, isCloned, isPromotable, primitivesOf } from '../scenario/scenario.ts';
import { lastVoteCount } from '@holdfast/controller';

export type Unsettled = {
  readonly checker: 'liveness' | 'answers' | 'equal-cibs';
  readonly what: string;
};

type Member = { readonly host: Host; readonly machine: NodeMachine };

function membersOf({ hosts }: World): readonly Member[] {
  return hosts.flatMap((host) =>
    host.daemon?.isCurrent() === true ? [{ host, machine: host.daemon.node }] : [],
  );
}

/** Returns the reason why the cluster is not idle with all nodes and resources, or undefined if it is. */
export function whyNotIdle(world: World, cluster: ClusterDesign): Unsettled | undefined {
  const what =
    membershipProblem(world) ?? placementProblem(world, cluster) ?? activityProblem(world);
  if (what !== undefined) return { checker: 'liveness', what };
  const waiting = world.hosts.find(
    ({ daemon }) => daemon !== undefined && daemon.requests.size > 0,
  );
  return (
    waiting && {
      checker: 'answers',
      what: `${waiting.name} has not responded to ${[...(waiting.daemon?.requests ?? [])].join(' ')}`,
    }
  );
}

function membershipProblem({ hosts }: World): string | undefined {
  const views = new Set<string>();
  for (const { name, daemon } of hosts) {
    if (daemon?.isCurrent() !== true) return `${name} has no running daemon`;
    const { view, quorum } = daemon.node.controller;
    if (view.kind !== 'agreed') return `${name} has no agreed view`;
    if (view.members.length !== hosts.length)
      return `${name} sees ${view.members.length} of ${hosts.length} members`;
    if (!lastVoteCount(quorum).quorate) return `${name} is not quorate`;
    views.add(view.id);
  }
  return views.size === 1 ? undefined : `the nodes are in ${views.size} different views`;
}

function placementProblem({ hosts }: World, { resources }: ClusterDesign): string | undefined {
  for (const resource of resources)
    for (const id of primitivesOf(resource)) {
      const instances = hosts.flatMap(({ services }) => services.get(id) ?? []);
      const healthy = instances.filter(({ isHealthy }) => isHealthy).length;
      if (healthy !== (isCloned(resource) ? hosts.length : 1))
        return `${id} runs on ${healthy} nodes`;
      if (isPromotable(resource) && !instances.some(({ isPromoted }) => isPromoted))
        return `${id} is not promoted`;
    }
  return undefined;
}

export function activityProblem(world: World): string | undefined {
  for (const { host, machine } of membersOf(world)) {
    const { transitionRunner, replica } = machine.controller;
    const { underWay } = machine.controller.agreement;
    const pending = replica.fences.find(({ state }) => state === 'pending');
    if (pending !== undefined) return `${pending.target} is being fenced`;
    if (transitionRunner.phase.kind !== 'idle' || underWay.size > 0)
      return `${host.name} is in a transition`;
  }
  return undefined;
}

/** Describes the first difference in the state that all members of an idle cluster must share, if there is one. */
export function differenceBetweenMembers(world: World): Unsettled | undefined {
  const [first, ...others] = membersOf(world).map(({ host, machine }) => ({
    host,
    ...sharedState(machine),
  }));
  if (first === undefined) return undefined;
  for (const { host, root, parts } of [first, ...others]) {
    const differing = sameXml(root, first.root)
      ? Object.keys(parts).find((key) => parts[key] !== first.parts[key])
      : 'configurations';
    if (differing !== undefined)
      return {
        checker: 'equal-cibs',
        what: `the ${differing} of ${first.host.name} and ${host.name} differ`,
      };
    if (!sameXml(host.disk.read().root, root))
      return {
        checker: 'equal-cibs',
        what: `the configuration on disk on ${host.name} differs from the active one`,
      };
  }
  return undefined;
}

function sharedState(machine: NodeMachine): {
  root: ReturnType<typeof readNodeMachine>['root'];
  parts: Record<string, string>;
} {
  // Each member converts timestamps to its own clock, so the comparison uses the replicated ones.
  const controller = { ...machine.controller, eventTimes: { byNode: new Map(), added: 0 } };
  const { cib, root } = readNodeMachine({ ...machine, controller });
  const { store, replica } = machine.controller;
  const attempts = [...replica.attempts].sort(([a], [b]) => (a < b ? -1 : 1));
  const parts = {
    terms: String(store.term),
    'status sections': JSON.stringify(
      [...cib.status.nodes].sort((a, b) => (a.name < b.name ? -1 : 1)),
    ),
    tickets: JSON.stringify(replica.ticketValues),
    'fencing histories': JSON.stringify([replica.fences, replica.proofs, attempts]),
  };
  return { root, parts };
}
