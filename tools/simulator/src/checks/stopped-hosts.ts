/** Checks that a host that a daemon reports as stopped by fencing has been off since they last formed a view. */
import type { NodeName } from '@holdfast/base';
import { readHostStop } from '@holdfast/controller';
import type { Daemon, World, WorldEvent } from '@holdfast/world';
import { SCRIPTED_DEVICE_PREFIX } from '../exercises/fencer/scripted-device.ts';
import type { Waivers } from '../run/waivers.ts';

export function watchStoppedHosts(world: World, waivers: Waivers): void {
  /** The incarnations of the daemons that each host has run since it last lost power. */
  const sinceBoot = new Map<string, Set<string | undefined>>();
  /** For each daemon, the incarnation of each node in the last view that they shared. */
  const met = new WeakMap<Daemon, Map<string, string | undefined>>();
  world.on('powered-off', ({ node }) => sinceBoot.delete(node));
  /** The hosts whose daemon has left cleanly since they booted, and has thereby disarmed the watchdog. */
  const left = new Set<string>();
  world.on('powered-off', ({ node }) => left.delete(node));
  world.on('daemon-ended', ({ node, how }) => how === 'left' && left.add(node));
  world.on('stepped', ({ node, machine }) => {
    const { daemon } = world.host(node);
    const { view, replica, witness } = machine.controller;
    if (daemon === undefined || view.kind !== 'agreed') return;
    sinceBoot.set(
      node,
      (sinceBoot.get(node) ?? new Set<string | undefined>()).add(replica.incarnations.get(node)),
    );
    const peers = met.get(daemon) ?? new Map<string, string | undefined>();
    met.set(daemon, peers);
    for (const { id, name } of world.hosts)
      if (view.members.includes(id)) peers.set(name, replica.incarnations.get(name));
    for (const name of witness.fences.keys())
      if (
        sinceBoot.get(name)?.has(peers.get(name)) === true &&
        isReportedStopped(machine, name, left.has(name) || waivers.has('one-quorum'))
      )
        world.report(
          'false-witness',
          `${node} reports that ${name} was stopped, but it has not been off`,
        );
  });
}

/** Ignores operators and scripted devices, which may falsely confirm that a host is off. */
function isReportedStopped(
  { controller, fenceAgentKinds }: WorldEvent<'stepped'>['machine'],
  name: NodeName,
  mayOutliveWatchdog: boolean,
): boolean {
  const devices = controller.witness.fences.get(name)?.config.devices ?? [];
  if (devices.some(({ id }) => id.startsWith(SCRIPTED_DEVICE_PREFIX))) return false;
  const { stoppedBy } = readHostStop(controller, name, fenceAgentKinds);
  // The other nodes may have missed a clean stop, or an override of quorum. The agent therefore trusts a watchdog only
  // on request.
  if (stoppedBy?.method === 'watchdog') return !mayOutliveWatchdog;
  return stoppedBy !== undefined && stoppedBy.method !== 'manual';
}
