/** The client API for votes and corosync.conf. */
import { fail, ok, type Result } from '@holdfast/base';
import { type ConfChange, describeConfFault } from '@holdfast/corosync-conf';
import type {
  ClusterStatus,
  ConfChangeRecord,
  QuorumDeviceRecord,
  ReloadReport,
  RpcFault,
} from '@holdfast/ipc';
import { readNodeQdevice } from '@holdfast/node';
import type { QuorumView } from '@holdfast/quorum';
import type { ConfComparison } from '../config/conf-file.ts';
import { toApiFault } from './errors.ts';
import type { NodeDriver } from '../node/driver.ts';

/** Reloads corosync.conf on every member. With `isDry`, only compares the file on this node. */
export async function reloadCorosyncConf(
  world: NodeDriver,
  isDry: boolean,
): Promise<Result<ReloadReport, RpcFault>> {
  const { confFile } = world.parts;
  if (isDry) {
    const read = await confFile.compare();
    if (!read.ok) return fail({ code: 'invalid', message: read.fault });
    return ok(reportOf(read.value, 'dry run: nothing was changed; this is what a reload would do'));
  }
  const answer = await world.askQuorum({ kind: 'reload' });
  switch (answer.kind) {
    case 'fault':
      return fail(toApiFault(answer.fault));
    case 'receipt':
    case 'outcome': {
      const text = answer.kind === 'outcome' ? answer.text : answer.receipt.version;
      const { last } = confFile;
      return ok(
        last === undefined ? { outcome: text, changes: [], warnings: [] } : reportOf(last, text),
      );
    }
  }
}

function reportOf({ conf, now, afterRestart }: ConfComparison, outcome: string): ReloadReport {
  const toRecord = (change: ConfChange, effect: ConfChangeRecord['effect']): ConfChangeRecord => ({
    key: change.key,
    from: change.from,
    to: change.to,
    effect,
  });
  return {
    outcome,
    changes: [
      ...now.map((change) => toRecord(change, 'now')),
      ...afterRestart.map((change) => toRecord(change, 'restart')),
    ],
    warnings: conf.warnings.map(describeConfFault),
  };
}

/**
 * Returns the arbitrator from corosync.conf and the status of this node's connection to it, or null if no arbitrator
 * is configured.
 */
export function apiQuorumDevice(
  { parts }: NodeDriver,
  { device: counted }: QuorumView,
): QuorumDeviceRecord | null {
  const { net, heuristics: configured } = parts.confFile.running.quorum.device ?? {};
  const client = readNodeQdevice(parts.node);
  if (net?.host === undefined || counted === undefined || client === undefined) return null;
  const { host, port, algorithm } = net;
  const heuristics = configured && {
    mode: configured.mode,
    commands: configured.commands.map(({ name, text }) => ({ name, command: text })),
    ...client.heuristics,
  };
  const votes = { votes: counted.votes, counted: counted.isCounted };
  return { host, port, algorithm, ...client, ...votes, heuristics: heuristics ?? null };
}

/**
 * Warns about arbitrator problems. While all nodes are up, this warning is the only sign that the next failure would
 * stop the cluster.
 */
export function arbitratorWarnings(device: QuorumDeviceRecord | null): readonly string[] {
  if (device === null) return [];
  const { host, isConnected, trouble, heuristics } = device;
  const failure = heuristics?.failure ?? null;
  if (!isConnected && trouble !== null)
    return [
      `this node is not connected to the arbitrator ${host} and would not get its vote: ${trouble}`,
    ];
  return failure === null
    ? []
    : [
        `this node's heuristics are failing, so the arbitrator would prefer another node: ${failure}`,
      ];
}

/** Returns the quorum status with node names instead of IDs. */
export function apiQuorumStatus(
  view: QuorumView,
  nameOf: (id: number) => string,
): ClusterStatus['quorum'] {
  const { device, strangers, waitingFor, ...counts } = view;
  return {
    ...counts,
    waitingFor: waitingFor.map(nameOf),
    strangers: strangers.map(({ id, sections }) => ({ node: nameOf(id), sections })),
    device: device === undefined ? null : { votes: device.votes, counted: device.isCounted },
  };
}

/** Warns about each member whose corosync.conf differs. */
export function confMismatchWarnings({ strangers }: ClusterStatus['quorum']): readonly string[] {
  return strangers.map(
    ({ node, sections }) =>
      `${node} is running with a different corosync.conf (${sections.join(', ')}); make the files identical, then run crm corosync reload or restart the node that differs`,
  );
}
