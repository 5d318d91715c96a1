/** The part of `crm status` that is not about resources: the ring, votes, links and warnings. */
import {
  describeResumeWait,
  failingResources,
  pausedRetries,
  upcomingBanRetries,
} from '@holdfast/controller';
import { clusterWarningTexts } from '@holdfast/findings/producers';
import type { ClusterStatus, Finding } from '@holdfast/ipc';
import type { LinksStatus } from '@holdfast/links';
import { readNodeLoans, readNodeMachine } from '@holdfast/node';
import { isCurrentPass, isCurrentUnknown } from '@holdfast/recovery';
import type { RingThreadStatus } from '@holdfast/ring-thread';
import { memberDiskTroubles } from '../../members/disk-reports.ts';
import { apiQuorumStatus } from '../quorum.ts';
import type { DaemonConfiguration } from '../../config/node-configuration.ts';
import type { NodeDriver } from '../../node/driver.ts';
import { readMemberEntries } from '../../members/reports.ts';
import { memberDashboards } from '../../members/dashboards.ts';
import { daemonFindings } from './daemon-findings.ts';

type StatusParts = {
  readonly world: NodeDriver;
  readonly version: string;
};

/** Returns the cluster summary and the daemon's own findings. The ring status is fetched from the ring thread. */
export async function readDaemonStatus({ world, version }: StatusParts): Promise<{
  readonly cluster: ClusterStatus;
  readonly reported: readonly Finding[];
}> {
  const { configured, running: conf } = world.parts.confFile;
  const { self } = configured;
  const thread = await world.parts.ring.status();
  // Read the node's state after the ring's state; otherwise the quorum of an earlier ring could be shown with the new
  // members.
  const reading = readNodeMachine(world.parts.node);
  const { ring, links } = thread;
  const nameOf = (id: number): string =>
    conf.nodes.find((node) => node.id === id)?.name ?? `node-${id}`;
  const quorum = apiQuorumStatus(reading.quorum, nameOf);
  const resumeWait = describeResumeWait(world.parts.node.controller, world.now());
  const reported = daemonFindings({ world, reading, thread, quorum, nameOf });
  const cabling = world.diagnostics.units.cabling.latest;
  const { stayOut } = world.parts.node.controller.releases;
  const loans = readNodeLoans(world.parts.node);
  const cluster = {
    cluster: conf.totem.clusterName ?? '',
    node: self.name,
    nodeId: self.id,
    version,
    dc: reading.cib.dc ?? null,
    ring: {
      id: ring.ringId,
      state: ring.state,
      members: ring.members.map(nameOf),
      addresses: addressesOf(configured),
      links: linkRecords(world, links, nameOf),
    },
    quorum,
    ...(resumeWait !== null && { resumeWait }),
    lost: world.lostNodes.list(),
    quorumSinceMs: world.changeTimes.quorumSinceMs,
    ...(stayOut && { staysOut: stayOut.text }),
    disks: memberDiskTroubles(world.parts.node, reading.cib),
    ...memberReports(world, ring.members.map(nameOf)),
    ...memberDashboards(world.parts.node),
    ...(world.lastShutdown.record && { lastShutdown: world.lastShutdown.record }),
    ...(loans.length > 0 && { loans }),
    ...(cabling && { cabling }),
    ...(!reading.isDurable && { areChangesAtRisk: true }),
    controller: reading.activity,
    counters: counters(thread),
  };
  const warnings = clusterWarningTexts(cluster, reading.cib.configuration, reported);
  return { cluster: { ...cluster, warnings }, reported };
}

function memberReports(
  world: NodeDriver,
  members: readonly string[],
): Pick<
  ClusterStatus,
  | 'resourceWarnings'
  | 'resourceAdditions'
  | 'failingResources'
  | 'resourceRetries'
  | 'alertFailures'
  | 'clockSkews'
  | 'passingChecks'
  | 'unknownChecks'
  | 'failingChecks'
  | 'areChecksCurrent'
> {
  const machine = world.parts.node;
  const clockSkews = world.diagnostics.clocks.records(members);
  const failing = failingResources(machine.controller, world.now());
  const checks = readMemberEntries(machine, 'checks', members);
  const unknownChecks = checks
    .filter((each) => isCurrentUnknown(each, world.services.checked()))
    .map(({ resource, unknown = '' }) => ({ resource, reason: unknown }));
  const failingChecks = checks.flatMap(
    ({ resource, node, failure: reason, isDefinite = false }) => {
      const service = world.services.checked().find((each) => each.resource.xmlId === resource);
      const isRunning = service?.nodes.some(({ name }) => name === node) === true;
      return reason !== null && isRunning ? { resource, reason, isDefinite } : [];
    },
  );
  const passing = checks.filter((each) => isCurrentPass(each, world.services.checked()));
  const resourceRetries = [
    ...pausedRetries(machine.controller, world.now()),
    ...upcomingBanRetries(machine.controller, world.now()),
  ].map(({ resource, node, inMs }) => ({ resource, node, inMs: Math.ceil(inMs) }));
  const additions = readMemberEntries(machine, 'additions', members);
  return {
    resourceWarnings: (['warnings', 'units'] as const).flatMap((name) =>
      readMemberEntries(machine, name, members),
    ),
    ...(additions.length > 0 && { resourceAdditions: additions }),
    failingResources: failing.filter(({ node }) => members.includes(node)),
    ...(resourceRetries.length > 0 && { resourceRetries }),
    ...(clockSkews.length > 0 && { clockSkews }),
    alertFailures: readMemberEntries(machine, 'alerts', members),
    passingChecks: [...new Set(passing.map(({ resource }) => resource))],
    ...(unknownChecks.length > 0 && { unknownChecks }),
    ...(failingChecks.length > 0 && { failingChecks }),
    ...(passing.length > 0 && {
      areChecksCurrent: passing.every(({ passId }) => passId !== undefined),
    }),
  };
}

/** Returns, for each link, this node's address followed by those of its peers. */
function addressesOf({ addresses }: DaemonConfiguration): readonly string[] {
  return addresses.flatMap(({ bind, peers }) => [
    bind.address,
    ...[...peers.values()].map(({ address }) => address),
  ]);
}

function linkRecords(
  { parts, changeTimes }: NodeDriver,
  { paths }: LinksStatus,
  nameOf: (id: number) => string,
): ClusterStatus['ring']['links'] {
  return paths.map(({ link, peer, state, rttMs, downs }) => {
    const ends = parts.confFile.configured.addresses.find((each) => each.link === link);
    return {
      link,
      node: nameOf(peer),
      state,
      rttMs: rttMs?.mean ?? null,
      downs,
      address: ends?.peers.get(peer)?.address ?? '',
      localAddress: ends?.bind.address ?? '',
      sinceMs: changeTimes.linkSinceMs(link, peer),
    };
  });
}

function counters({
  ring,
  links,
  sealing,
  strangers,
}: RingThreadStatus): ClusterStatus['counters'] {
  const { garbage, ...sealed } = sealing.counters;
  const named = Object.entries(sealed).map(([name, count]) => [`sealing.${name}`, count] as const);
  const linked = Object.entries(links.counters).map(
    ([name, count]) => [`links.${name}`, count] as const,
  );
  return {
    ...ring.counters,
    garbage: ring.counters.garbage + garbage + links.counters.malformed,
    strangers,
    ...Object.fromEntries([...linked, ...named]),
  };
}
