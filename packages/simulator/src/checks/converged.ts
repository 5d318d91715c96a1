/** Checks whether the cluster has converged. Each check reports the first unmet condition. */
import { sameXml } from '@holdfast/cib';
import { readNodeMachine } from '@holdfast/node';
import type { SimulatedHost } from '../host.ts';
import type { OwnershipChecker } from './owners.ts';

/** Returns the reason why the cluster has not converged, or undefined if it has. */
export function whyNotConverged(
  hosts: readonly SimulatedHost[],
  resources: readonly string[],
  owners: OwnershipChecker,
): string | undefined {
  return members(hosts) ?? running(resources, owners) ?? decided(hosts);
}

function members(hosts: readonly SimulatedHost[]): string | undefined {
  const views = new Set<string>();
  for (const host of hosts) {
    if (host.daemon === undefined) return `${host.name} has no running daemon`;
    const { view } = host.daemon.node.controller;
    if (view.kind !== 'agreed') return `${host.name} has no agreed view`;
    if (view.members.length !== hosts.length)
      return `${host.name} sees ${view.members.length} of ${hosts.length} members`;
    if (!readNodeMachine(host.daemon.node).quorum.quorate) return `${host.name} is not quorate`;
    views.add(view.id);
  }
  return views.size === 1 ? undefined : `the nodes are in ${views.size} different views`;
}

function running(resources: readonly string[], owners: OwnershipChecker): string | undefined {
  for (const resource of resources) {
    const count = owners.ownersOf(resource).size;
    if (count !== 1) return `${resource} runs on ${count} nodes`;
  }
  return undefined;
}

function decided(hosts: readonly SimulatedHost[]): string | undefined {
  for (const host of hosts) {
    if (host.daemon === undefined) return `${host.name} has no daemon`;
    const { activity, fences } = readNodeMachine(host.daemon.node);
    if (activity !== 'idle') return `${host.name} is busy: ${activity}`;
    const pending = fences.find(({ state }) => state === 'pending');
    if (pending !== undefined) return `${pending.target} is being fenced`;
  }
  return undefined;
}

/**
 * Describes the first difference in the state that must be identical on all settled members, or returns undefined if
 * there is none.
 */
export function differenceBetweenHosts(hosts: readonly SimulatedHost[]): string | undefined {
  const [first] = hosts;
  if (first?.daemon === undefined) return 'no running node to compare with';
  const model = readNodeMachine(first.daemon.node);
  const status = JSON.stringify(byName(model.cib.status.nodes));
  for (const host of hosts) {
    if (host.daemon === undefined) return `${host.name} has no daemon`;
    const { cib, root } = readNodeMachine(host.daemon.node);
    if (!sameXml(root, model.root))
      return `the configurations of ${first.name} and ${host.name} differ`;
    const { term } = host.daemon.node.controller.store;
    if (term !== first.daemon.node.controller.store.term)
      return `${first.name} and ${host.name} have different term numbers`;
    if (JSON.stringify(byName(cib.status.nodes)) !== status)
      return `the status sections of ${first.name} and ${host.name} differ`;
    if (fencesOf(host) !== fencesOf(first))
      return `the fencing histories of ${first.name} and ${host.name} differ`;
    const onDisk = host.disk.read();
    if (!sameXml(onDisk.root, root))
      return `the configuration on disk on ${host.name} differs from the active one`;
  }
  return undefined;
}

/** Serializes the fencing history, fencing path checks and failed attempts for comparison. */
function fencesOf({ daemon }: SimulatedHost): string {
  if (daemon === undefined) return '';
  const { fences, proofs, attempts } = daemon.node.controller.replica;
  return JSON.stringify([fences, proofs, [...attempts].sort(([a], [b]) => (a < b ? -1 : 1))]);
}

function byName<Named extends { readonly name: string }>(
  nodes: readonly Named[],
): readonly Named[] {
  return [...nodes].sort((a, b) => (a.name < b.name ? -1 : 1));
}
