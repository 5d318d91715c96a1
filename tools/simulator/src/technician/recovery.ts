/** The manual's remedies for a failed node: `docs/guarantees.md`, "States that need a person". */
import { isCibNodeDown } from '@holdfast/cib';
import { readNodeQdevice } from '@holdfast/node';
import type { Host } from '@holdfast/world';
import { whyNotIdle } from '../checks/converged.ts';
import { checkJoin } from '../checks/joining.ts';
import { quorateMembers } from '../checks/quorum.ts';
import { isNodeInState } from '../checks/taken-out.ts';
import { FAILOVER_MS } from '../exercises/bench.ts';
import { isConfigured } from '../exercises/observations.ts';
import { OPERATOR_USER } from '../run/operator.ts';
import { isPlainPair } from '../scenario/scenario.ts';
import { putObject } from '../steps/cib-edits.ts';
import { BROKEN, type MoveKinds, type Site } from './site.ts';

/** A fencing operation that was in progress may switch a host off again, so the technician looks more than once. */
const INSPECTIONS = 4;

/** Lets a machine join. If nothing else is happening, that must not disturb the nodes that serve. */
export function admit(site: Site, host: Host, join: () => void): void {
  const isCalm = site.rest() && !site.hasBrokenResource && quorateMembers(host) === undefined;
  checkJoin(site.world, host, isCalm ? site.quorate() : [], () => {
    join();
    site.rest();
  });
}

export function putInService(site: Site, host: Host): void {
  for (const state of ['maintenance', 'standby'])
    if (quorateMembers(host) !== undefined && isNodeInState(host, host, state))
      site.setAttribute(host, state, 'off');
}

export function isKnownDown({ daemon }: Host, { name }: Host): boolean {
  return isCibNodeDown(daemon?.node.controller.replica.nodes.get(name));
}

function repair(site: Site, host: Host): void {
  admit(site, host, () => {
    site.restore(host);
  });
  putInService(site, host);
}

function isOutvoted({ world }: Site, { daemon, services }: Host): boolean {
  const isIdle = daemon !== undefined && services.active().length === 0;
  return isIdle && world.hosts.length === 2 && world.arbitrator !== undefined;
}

/** The technician pulls the plug first, unless the node was taken out or the arbitrator has made it stop its services. */
function confirm(site: Site, host: Host): void {
  const { world } = site;
  site.rest();
  const isStopped = site.takenOut.has(host);
  const terminal = isStopped
    ? site.members()[0]
    : site.quorate().find((each) => quorateMembers(each)?.includes(host.id) === false);
  if (terminal === undefined || isKnownDown(terminal, host)) return;
  if (!isStopped && !isOutvoted(site, host)) world.hardware.fail(host.name);
  if (!isStopped && isPlainPair(site.stage.cluster))
    site.stage.waivers.waive(
      'no-lone-fencing',
      `${host.name} cannot know that it was confirmed off`,
    );
  world.emit('confirmed-off', { node: host.name, at: world.now() });
  site.command(terminal, { kind: 'confirm-fenced', node: host.name, by: OPERATOR_USER });
  site.rest();
}

function restoreCluster(site: Site): void {
  const { world, cluster } = site.stage;
  const problem = (): string | undefined => whyNotIdle(world, cluster)?.what;
  for (let count = 0; count < INSPECTIONS; count += 1) {
    site.rest();
    for (const host of world.hosts)
      if (quorateMembers(host)?.length !== world.hosts.length) repair(site, host);
    for (const host of world.hosts) putInService(site, host);
    if (
      site.waitFor(() => problem() === undefined, FAILOVER_MS) &&
      site.rest() &&
      problem() === undefined
    )
      return;
  }
  site.expect(
    false,
    `the repaired cluster runs its services, but ${problem() ?? 'it is busy'}`,
    'liveness',
  );
}

/** An old machine must not have taken its successor's place at the arbitrator, because no failover would then succeed. */
function scrapOldMachines(site: Site): void {
  const { hosts, retired, hardware } = site.world;
  const isConnected = ({ daemon }: Host): boolean =>
    daemon !== undefined && readNodeQdevice(daemon.node)?.isConnected !== false;
  // A member may still be cut off from the arbitrator, because only nodes outside the ring have been repaired.
  for (const host of hosts) site.restore(host);
  if (retired.some((old) => old.isPowered()))
    site.expect(
      site.waitFor(() => hosts.every(isConnected)),
      'the old machine does not keep a node from connecting to the arbitrator',
      'old-machine-acts',
    );
  for (const { name } of retired) hardware.destroy(name);
}

/** Repairs every node. The healthy services must then run without a cleanup, even next to the broken resource. */
export function finish(site: Site): void {
  restoreCluster(site);
  scrapOldMachines(site);
  if (!site.hasBrokenResource) return;
  site.world.agentFaults.clear();
  site.command(site.terminal(), {
    kind: 'cleanup',
    resource: BROKEN,
    node: undefined,
    isOnlyFailed: true,
  });
  // An override of quorum may have discarded the configuration that had the resource.
  if (isConfigured(site, BROKEN)) {
    site.eventually(
      `${BROKEN} runs after its repair and a cleanup`,
      () => site.owner(BROKEN) !== undefined,
      FAILOVER_MS,
    );
    site.configure(`delete ${BROKEN}`, putObject('resources', BROKEN));
  }
  site.hasBrokenResource = false;
  site.bounds.onResourceRepaired();
}

export const RECOVERY: MoveKinds = {
  ...{ repair, confirm, finish },
  /** A repair that does not wait for the cluster, so that it races with fencing and resuming. */
  'switch-on': (site, host) => {
    site.takenOut.onFault();
    site.restore(host);
  },
  unblock: (site, host) => {
    site.rest();
    if (host.daemon === undefined || site.quorate().length > 0) return;
    site.play(host, { kind: 'unblock' });
    site.rest();
  },
  'accept-loss': (site, host) => {
    if (site.volume === undefined || !site.rest() || quorateMembers(host)?.length !== 1) return;
    if (!site.except(host).every((peer) => isKnownDown(host, peer))) return;
    site.volume.acceptLoss(host.name);
    site.waitFor(() => host.services.promoted().length > 0);
  },
};
