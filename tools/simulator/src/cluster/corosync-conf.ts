/** Writes the corosync.conf of a simulated cluster, and derives a daemon's settings from it as the daemon does. */
import { assert } from '@holdfast/base';
import { parseCorosyncConf } from '@holdfast/corosync-conf';
import {
  linksSettings,
  nodeMachineSettings,
  quorumConfig,
  ringConfig,
} from '@holdfast/node-settings';
import type { DaemonSettings } from '@holdfast/world';
import { type ClusterDesign, isPlainPair, nodeNames, votesOf } from '../scenario/scenario.ts';

/** Returns `quorum.device.timeout`. The default is short, so that the arbitrator drops a silent node quickly. */
export function arbitratorTimeoutMs(cluster: ClusterDesign): number {
  return cluster.arbitratorTimeoutMs ?? 2500;
}

function section(
  name: string,
  values: Readonly<Record<string, string | number>>,
  ...inner: string[]
): string {
  const lines = Object.entries(values).map(([key, value]) => `${key}: ${value}`);
  return [`${name} {`, ...lines, ...inner, '}'].join('\n');
}

function deviceSection(cluster: ClusterDesign): string[] {
  const { arbitrator, heuristics } = cluster;
  if (arbitrator === undefined) return [];
  const net = section('net', {
    host: '10.0.0.100',
    algorithm: arbitrator,
    tls: 'off',
    ...cluster.arbitratorOptions,
  });
  const checks = {
    mode: heuristics ?? 'off',
    interval: 3000,
    timeout: 1250,
    sync_timeout: 8000,
    exec_ping: '/bin/true',
  };
  const values = {
    model: 'net',
    ...(arbitrator === 'ffsplit' && { votes: 1 }),
    ...(cluster.hasMasterWins === true && { master_wins: 1 }),
    timeout: arbitratorTimeoutMs(cluster),
    sync_timeout: 4 * arbitratorTimeoutMs(cluster),
  };
  return [
    section(
      'device',
      values,
      net,
      ...(heuristics === undefined ? [] : [section('heuristics', checks)]),
    ),
  ];
}

/** The last part of the addresses by node name. The default is the node's ID. */
type Addresses = ReadonlyMap<string, number>;

export function corosyncConfText(cluster: ClusterDesign, addresses?: Addresses): string {
  const nodes = nodeNames(cluster).map((name, index) => {
    const links = Array.from(
      { length: cluster.links },
      (_, link) =>
        [`ring${link}_addr`, `10.0.${link}.${addresses?.get(name) ?? index + 1}`] as const,
    );
    const votes = cluster.votes && { quorum_votes: votesOf(cluster, [name]) };
    return section('node', { name, nodeid: index + 1, ...votes, ...Object.fromEntries(links) });
  });
  const quorum = {
    provider: 'corosync_votequorum',
    ...(isPlainPair(cluster) && { two_node: 1 }),
    ...cluster.quorum,
  };
  return [
    section('totem', {
      version: 2,
      cluster_name: 'simulated',
      token: cluster.tokenMs,
      token_coefficient: 0,
    }),
    section('nodelist', {}, ...nodes),
    section('quorum', quorum, ...deviceSection(cluster)),
    '',
  ].join('\n');
}

/** Returns the settings of each node, in the order of the node names. */
export function daemonSettings(
  cluster: ClusterDesign,
  addresses?: Addresses,
): readonly DaemonSettings[] {
  const conf = parseCorosyncConf(corosyncConfText(cluster, addresses), 'corosync.conf');
  assert(conf.ok, `the generated corosync.conf is valid: ${JSON.stringify(conf.ok || conf.fault)}`);
  return conf.value.nodes.map((self) => {
    const quorum = quorumConfig(conf.value, self);
    assert(
      quorum.ok,
      `the generated quorum options are valid: ${JSON.stringify(quorum.ok || quorum.fault)}`,
    );
    return {
      ring: ringConfig(conf.value, self),
      node: {
        ...nodeMachineSettings(conf.value, self, quorum.value),
        canBorrowAddresses: true,
        canProbeNeighbors: cluster.hasNeighborProbes,
        canMissPauses: cluster.missesPauses === self.name,
      },
      links: cluster.links > 1 ? linksSettings(conf.value, self) : undefined,
    };
  });
}
