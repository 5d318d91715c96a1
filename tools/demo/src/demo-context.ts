/** The context of a demonstration step: the environment, access to the nodes, and the results so far. */
import { join } from 'node:path';
import { setDrbdLink } from '@holdfast/drbd-lab';
import type { ClusterStatus } from '@holdfast/ipc';
import { askLabControl, labNowMs } from '@holdfast/lab';
import { isClusterSettled, queryNodeStatus } from '@holdfast/playground';
import {
  type ServiceInstance,
  demoInstancesInJournal,
  longestOutageMs,
  type DemoInstanceEndProof,
} from './judge.ts';
import { HOST_NUMBERS, SERVICE_PORT } from './corosync-conf.ts';
import { readTextIfExists } from './host/lab-host.ts';
import { type DemoServiceJournalEntry, followJournal } from './journal.ts';
import { type LogEntry, readNodeLog, type CrmResult, runDemoCrm } from './node-view.ts';
import { type DemoNodeName, NODE_NAMES, nodeRoots, otherNode } from './paths.ts';
import { type PowerClient, powerClient } from './power-client.ts';
import type { PromiseRow } from './report.ts';
import { type Customer, startCustomer } from './shop/customer.ts';
import type { Timeline } from './timeline.ts';
import type { DemoCluster } from './demo-cluster.ts';
import { isVolumeRedundant } from './volume-view.ts';
import { waitForValue, waitForCondition } from './waits.ts';

/** The cluster's own link, and the cable over which the volume is replicated. */
export type LinkName = 'ring' | 'replication';

export type DemoContext = {
  readonly world: DemoCluster;
  readonly timeline: Timeline;
  /** The PDUs and BMCs. */
  readonly pdu: PowerClient;
  readonly customer: Customer;
  readonly rows: PromiseRow[];
  /** Processes that the demonstration killed itself, for the final overlap check. */
  readonly kills: DemoInstanceEndProof[];
  readonly cutLinks: ReadonlySet<LinkName>;
  link(name: LinkName, order: 'cut' | 'heal'): Promise<void>;
  crm(name: DemoNodeName, args: readonly string[], input?: string): Promise<CrmResult>;
  status(name: DemoNodeName): Promise<ClusterStatus | undefined>;
  log(name: DemoNodeName, sinceMs: number): LogEntry[];
  /** Returns the last lines that a node's daemon wrote to its terminal. */
  lastWords(name: DemoNodeName, lines: number): string[];
  journal(): readonly DemoServiceJournalEntry[];
  /** Records a check result and prints it. */
  promise(row: PromiseRow): void;
};

/** Creates the context and starts the customer. */
export function createContext(world: DemoCluster, timeline: Timeline): DemoContext {
  const { folder, net } = world;
  const cutLinks = new Set<LinkName>();
  const rows: PromiseRow[] = [];
  return {
    world,
    timeline,
    customer: startCustomer({
      address: `${net.prefix}.${HOST_NUMBERS.service}`,
      port: SERVICE_PORT,
    }),
    cutLinks,
    rows,
    kills: [],
    pdu: powerClient(folder.labControl),
    link: async (name, order) => {
      if (name === 'ring') await askLabControl(folder.relayControl, { do: order });
      else setDrbdLink(nodeRoots(folder), order === 'cut' ? 'cut' : 'up');
      if (order === 'cut') cutLinks.add(name);
      else cutLinks.delete(name);
    },
    crm: (name, args, input) => runDemoCrm(folder, name, args, input),
    status: (name) => queryNodeStatus(folder.root(name)),
    log: (name, sinceMs) => readNodeLog(folder.root(name), sinceMs),
    lastWords: (name, lines) =>
      readTextIfExists(join(folder.lab, `${name}.out`))
        .trimEnd()
        .split('\n')
        .slice(-lines),
    journal: followJournal(folder.journal),
    promise: (row) => {
      rows.push(row);
      timeline.verdict(row.held, `${row.promise}: ${row.measured}`);
    },
  };
}

/** Returns the recorded power cuts, each of which ends an instance without a journal entry. */
export async function readPowerCuts(stage: DemoContext): Promise<DemoInstanceEndProof[]> {
  return (await stage.pdu.events(0)).flatMap((event): DemoInstanceEndProof[] => {
    if (event.kind !== 'machine' || event.power !== 'off') return [];
    return [{ kind: 'power-off', node: event.machine, at: event.at }];
  });
}

export async function readServiceInstances(stage: DemoContext): Promise<ServiceInstance[]> {
  const proofs = [...(await readPowerCuts(stage)), ...stage.kills];
  return demoInstancesInJournal(stage.journal(), proofs);
}

/** Returns how many times the service was started, on any node. */
export function countServiceStarts(stage: DemoContext): number {
  return stage.journal().filter((entry) => entry.kind === 'start').length;
}

type Active = { readonly node: DemoNodeName; readonly pid: number };

/** Returns the active instance, which is the one that wrote the last journal entry. */
export function activeInstance(stage: DemoContext): Active {
  const last = stage.journal().at(-1);
  const node = NODE_NAMES.find((name) => name === last?.node);
  if (last === undefined || node === undefined || last.kind === 'stop') {
    throw new Error('the service is not running on any node');
  }
  return { node, pid: last.pid };
}

/**
 * Waits until a new instance is serving on `node`, ignoring the first `starts` instances. Returns the start entry of
 * the new instance.
 */
export function waitForService(
  stage: DemoContext,
  node: DemoNodeName,
  starts: number,
): Promise<DemoServiceJournalEntry> {
  return waitForValue(`the service is running on ${node}`, () => {
    const journal = stage.journal();
    const begun = journal.filter((entry) => entry.kind === 'start').slice(starts);
    return begun.find(
      (entry) =>
        entry.node === node &&
        journal.some(
          (each) => each.kind === 'serving' && each.pid === entry.pid && each.at >= entry.at,
        ),
    );
  });
}

/** Waits until the customer has `count` more receipts than now. */
export async function waitForReceipts({ customer }: DemoContext, count: number): Promise<void> {
  const wanted = customer.receipts.length + count;
  await waitForCondition('the customer is served', () => customer.receipts.length >= wanted);
}

/** Waits until either node could take over from the other. */
export async function waitForBothNodes(stage: DemoContext): Promise<void> {
  const condition = 'both nodes are quorate and idle, and their disks are up to date';
  await waitForCondition(condition, () => canFailOver(stage));
}

export async function canFailOver(stage: DemoContext): Promise<boolean> {
  if (!isVolumeRedundant(stage.world.folder)) return false;
  return isClusterSettled(await Promise.all(NODE_NAMES.map((name) => stage.status(name))));
}

/** Returns the customer's longest outage since `sinceMs`, in milliseconds. */
export function outageSince(stage: DemoContext, sinceMs: number): number {
  return longestOutageMs(stage.customer.attempts, sinceMs, labNowMs());
}

/** Runs a `crm configure` script and prints it. Throws if the script is rejected. */
export async function applyConfiguration(
  stage: DemoContext,
  node: DemoNodeName,
  lines: readonly string[],
): Promise<void> {
  for (const line of lines) stage.timeline.say('crm', line);
  const script = [...lines, 'commit', 'quit', ''].join('\n');
  const result = await stage.crm(node, ['--force', 'configure'], script);
  if (result.code !== 0) throw new Error(`crm configure: ${result.out}`);
}

export function survivorOf(active: Active): DemoNodeName {
  return otherNode(active.node);
}

/** Runs `crm explain`, prints its output, and returns the lines. */
export async function explain(
  stage: DemoContext,
  node: DemoNodeName,
  resource: string,
): Promise<string[]> {
  const { out } = await stage.crm(node, ['explain', resource]);
  const lines = out.split('\n').filter((line) => line.trim() !== '');
  for (const line of [`explain ${resource}`, ...lines]) stage.timeline.say('crm', line);
  return lines.map((line) => line.trim());
}

/** Waits until the node has logged the event, prints the message, and returns its time. */
export async function showLogEntry(
  stage: DemoContext,
  node: DemoNodeName,
  event: string,
  sinceMs: number,
): Promise<number> {
  const { msg, time } = await waitForValue(`${node} logs ${event}`, () =>
    stage.log(node, sinceMs).find((entry) => entry.event === event),
  );
  stage.timeline.say(node, msg);
  return time;
}
