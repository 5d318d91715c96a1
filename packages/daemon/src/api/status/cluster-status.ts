/** The part of `crm status` that is not about resources: the ring, votes, links and warnings. */
import { instant, type Instant } from '@holdfast/base';
import {
  type Configuration,
  describeCibFault,
  unreadableOptionValues,
  type XmlElement,
} from '@holdfast/cib';
import {
  clusterShutdownWarnings,
  failingResources,
  fenceLimitWarnings,
  leftActiveWarnings,
  pausedRetries,
  startedAloneWarnings,
  upcomingBanRetries,
  resumeWarnings,
  describeResumeWait,
  type ControllerState,
} from '@holdfast/controller';
import type { CorosyncConf } from '@holdfast/corosync-conf';
import type { ClusterStatus } from '@holdfast/ipc';
import type { LinksStatus } from '@holdfast/links';
import {
  readNodeFencerActivity,
  readNodeMachine,
  readNodePowerOnWarnings,
  readNodeResourceRetries,
} from '@holdfast/node';
import type { RingCryptoStatus, RingThreadStatus } from '@holdfast/ring-thread';
import type { RingProtocolStatus } from '@holdfast/totem';
import { timeWarnings } from './time-warnings.ts';
import { memberDiskTroubles, peersDiskWarnings } from '../../members/disk-reports.ts';
import { timeConflicts } from '../../config/timeout-conflicts.ts';
import {
  apiQuorumDevice,
  apiQuorumStatus,
  arbitratorWarnings,
  confMismatchWarnings,
} from '../quorum.ts';
import type { DaemonConfiguration } from '../../config/node-configuration.ts';
import type { NodeDriver } from '../../node/driver.ts';
import { runningRingLayout } from '../../config/ring-layout.ts';
import { readMemberReports } from '../../members/reports.ts';
import { unlistedDaemonWarnings } from '../../members/unlisted-daemons.ts';
import { memberDashboards } from '../../members/dashboards.ts';
import { alertFailureRecords } from '../../members/diagnostics.ts';
import { powerMisreportWarnings } from '../../members/power-reports.ts';
import { resourceWarningRecords } from '../../members/resource-warnings.ts';
import { sbdWatchWarnings } from '../../node/sbd-watch.ts';
import {
  isPartialFencingLevel,
  watchdogFencingWarnings,
  verifyFencing,
  ringLayoutWarnings,
} from '@holdfast/fencing';
import { suspensionWarnings } from '../../members/suspensions.ts';

type StatusParts = {
  readonly world: NodeDriver;
  readonly version: string;
};

/** Returns the cluster summary. The ring status is fetched from the ring thread. */
export async function clusterStatus({ world, version }: StatusParts): Promise<ClusterStatus> {
  const { configured, running: conf } = world.parts.confFile;
  const { self } = configured;
  const thread = await world.parts.ring.status();
  // Read the node's state after the ring's state; otherwise the quorum of an earlier ring could be shown with the new
  // members.
  const reading = readNodeMachine(world.parts.node);
  const { ring, links, sealing } = thread;
  const nameOf = (id: number): string =>
    conf.nodes.find((node) => node.id === id)?.name ?? `node-${id}`;
  const quorum = apiQuorumStatus(reading.quorum, nameOf);
  const resumeWait = describeResumeWait(world.parts.node.controller, world.now());
  const pending = readNodeFencerActivity(world.parts.node, instant(world.now()));
  return {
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
    disks: memberDiskTroubles(world.parts.node, reading.cib),
    ...memberFindings(world, ring.members.map(nameOf)),
    ...memberDashboards(world.parts.node),
    ...(world.lastShutdown.record && { lastShutdown: world.lastShutdown.record }),
    controller: reading.activity,
    warnings: [
      ...membershipWarnings(world.parts.node.controller, world.now()),
      ...unlistedDaemonWarnings(world.parts.node, ring.members.map(nameOf)),
      ...suspensionWarnings(world.parts.node, reading.cib.dc),
      ...timeWarnings(world, ring.members.map(nameOf)),
      ...readNodePowerOnWarnings(world.parts.node),
      ...powerMisreportWarnings(world.parts.node),
      ...guardWarnings(world, reading.cib.configuration),
      ...sealingWarnings(conf, sealing),
      ...diskWarnings(world),
      ...peersDiskWarnings(reading.cib, self.name),
      ...linkWarnings(links, nameOf),
      ...protocolWarnings(ring.protocol, nameOf),
      ...confMismatchWarnings(quorum),
      ...arbitratorWarnings(apiQuorumDevice(world, reading.quorum)),
      ...ringLayoutWarnings(
        runningRingLayout(world, reading.quorum.flags),
        reading.cib.configuration,
      ),
      ...valueWarnings(reading.root),
      ...unreadableSettings(reading.cib.configuration),
      ...pending,
      ...readNodeResourceRetries(world.parts.node, instant(world.now())),
    ],
    counters: counters(thread),
  };
}

function membershipWarnings(controller: ControllerState, now: Instant): readonly string[] {
  return [
    ...clusterShutdownWarnings(controller, now),
    ...fenceLimitWarnings(controller),
    ...leftActiveWarnings(controller),
    ...startedAloneWarnings(controller),
    ...resumeWarnings(controller, now),
  ];
}

function memberFindings(
  world: NodeDriver,
  members: readonly string[],
): Pick<
  ClusterStatus,
  'resourceWarnings' | 'failingResources' | 'resourceRetries' | 'alertFailures' | 'clockSkews'
> {
  const machine = world.parts.node;
  const clockSkews = world.diagnostics.clocks.records(members);
  const failing = failingResources(machine.controller, world.now());
  const resourceRetries = [
    ...pausedRetries(machine.controller, world.now()),
    ...upcomingBanRetries(machine.controller, world.now()),
  ].map(({ resource, node, inMs }) => ({ resource, node, inMs: Math.ceil(inMs) }));
  return {
    resourceWarnings: (['warnings', 'units'] as const).flatMap((name) =>
      resourceWarningRecords(readMemberReports(machine, name), members),
    ),
    failingResources: failing.filter(({ node }) => members.includes(node)),
    ...(resourceRetries.length > 0 && { resourceRetries }),
    ...(clockSkews.length > 0 && { clockSkews }),
    alertFailures: alertFailureRecords(readMemberReports(machine, 'alerts'), members),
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

/** Maximum number of invalid option values to show; `crm verify` lists all of them. */
const VALUES_SHOWN = 5;

function valueWarnings(cib: XmlElement): readonly string[] {
  const faults = unreadableOptionValues(cib).map(describeCibFault);
  const rest = faults.length - VALUES_SHOWN;
  const more = rest > 0 ? [`${rest} more values are invalid; run crm verify for details`] : [];
  return [...faults.slice(0, VALUES_SHOWN), ...more];
}

/** Returns warnings about this node's disks. */
function diskWarnings({ parts: { disk, log } }: NodeDriver): readonly string[] {
  const warnings = [disk.warning, log.warning()].filter((each) => each !== undefined);
  return [...warnings, ...disk.replacedWarnings];
}

/** Returns the configuration problems that prevent fence devices and levels from working as intended. */
function unreadableSettings(configuration: Configuration): readonly string[] {
  return verifyFencing(configuration)
    .filter(
      (fault) =>
        isPartialFencingLevel(fault) ||
        (fault.severity === 'error' && !COMMON_PLACES.has(fault.element)),
    )
    .map(describeCibFault);
}

/** Problems with fencing as a whole are reported together with quorum instead. */
const COMMON_PLACES: ReadonlySet<string> = new Set(['resources', 'cib-bootstrap-options']);

/** Returns warnings about this node's watchdog, including mismatches with what the cluster expects of it. */
function guardWarnings({ parts }: NodeDriver, configuration: Configuration): readonly string[] {
  const { guard, confFile } = parts;
  const missing = watchdogFencingWarnings(guard?.promisedMs, configuration);
  const conflicts = timeConflicts(parts, configuration, confFile.running);
  return [...(guard?.warnings ?? []), ...conflicts, ...missing, ...sbdWatchWarnings(parts.node)];
}

/** Weak or disabled encryption settings are accepted, but always produce a warning. */
function sealingWarnings({ totem }: CorosyncConf, sealing: RingCryptoStatus): readonly string[] {
  const { cipher, hash, isWeak } = totem.crypto;
  const warnings: string[] = [];
  if (sealing.cipher === 'off')
    warnings.push(
      'cluster traffic is neither encrypted nor authenticated (secauth: off), so anyone on this network can read it, join the cluster and control it; create a key with holdfast keygen and set secauth: on',
    );
  else if (isWeak)
    warnings.push(
      `crypto_cipher: ${cipher} with crypto_hash: ${hash} is weak and is ignored; traffic is encrypted with ${sealing.cipher}`,
    );
  if (sealing.counters.otherMode > 0)
    warnings.push(
      `${sealing.counters.otherMode} datagrams were received ${sealing.cipher === 'off' ? 'encrypted, but this node has encryption disabled' : 'unencrypted, but this node has encryption enabled'}: secauth must be the same on all nodes`,
    );
  if (sealing.counters.otherKey > 0)
    warnings.push(
      `${sealing.counters.otherKey} datagrams were encrypted with an unknown key: a node has a different authkey`,
    );
  return warnings;
}

/**
 * Warns about links that drop large packets, and about links that are down while another link still reaches the node.
 */
function linkWarnings({ paths }: LinksStatus, nameOf: (id: number) => string): readonly string[] {
  const reached = new Set(paths.filter(({ state }) => state === 'up').map(({ peer }) => peer));
  const lost = paths
    .filter(({ peer, state }) => state !== 'up' && reached.has(peer))
    .map(({ peer, link, state }) => {
      const why =
        state === 'down' ? 'the peer is not responding' : 'no local interface has the link address';
      return `link ${link} to ${nameOf(peer)} is down: ${why}`;
    });
  const narrow = paths
    .filter(({ isNarrow }) => isNarrow)
    .map(
      ({ peer, link, datagramBytes }) =>
        `link ${link} to ${nameOf(peer)} is dropping large packets: only datagrams of up to ${datagramBytes} bytes are getting through; check for a smaller MTU along the path (a tunnel or switch)`,
    );
  return [...lost, ...narrow];
}

/** Warns about nodes that still need an upgrade, and about nodes whose protocol version is incompatible. */
function protocolWarnings(
  { version, newest, older, apart }: RingProtocolStatus,
  nameOf: (id: number) => string,
): readonly string[] {
  const behind = older.map(nameOf).join(', ');
  const waits = `the ring will use protocol version ${version} instead of ${newest} until these nodes are upgraded: ${behind}`;
  return [
    ...(older.length === 0 ? [] : [waits]),
    ...apart.map(({ id, isOursTooOld }) => {
      const where = isOursTooOld ? 'this node' : nameOf(id);
      return `cannot form a ring with ${nameOf(id)}: it has no protocol version in common with this node; upgrade Holdfast on ${where}`;
    }),
  ];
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
