/** The context of a demonstration step: the environment, access to the nodes, and the results so far. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterStatus } from '@holdfast/ipc';
import { askLabControl, labNowMs } from '@holdfast/lab';
import {
  type ServiceInstance,
  demoInstancesInJournal,
  longestOutageMs,
  type DemoInstanceEndProof,
} from './judge.ts';
import { type DemoServiceJournalEntry, parseDemoServiceJournal } from './journal.ts';
import {
  type LogEntry,
  readNodeLog,
  type CrmResult,
  runDemoCrm,
  queryStatus,
} from './node-view.ts';
import { type DemoNodeName, NODE_NAMES, otherNode } from './paths.ts';
import { type PowerClient, powerClient } from './power-client.ts';
import type { ServiceProbe } from './probe.ts';
import type { PromiseRow } from './report.ts';
import type { Timeline } from './timeline.ts';
import { waitForValue, waitForCondition } from './until.ts';
import type { DemoCluster } from './demo-cluster.ts';

export type DemoContext = {
  readonly world: DemoCluster;
  readonly timeline: Timeline;
  /** The PDUs and BMCs. */
  readonly pdu: PowerClient;
  readonly probe: ServiceProbe;
  readonly rows: PromiseRow[];
  /** Processes that the demonstration killed itself, for the final overlap check. */
  readonly kills: DemoInstanceEndProof[];
  link(order: 'cut' | 'heal'): Promise<void>;
  crm(name: DemoNodeName, args: readonly string[], input?: string): Promise<CrmResult>;
  status(name: DemoNodeName): Promise<ClusterStatus | undefined>;
  log(name: DemoNodeName, sinceMs: number): LogEntry[];
  /** Returns the last lines that a node's daemon wrote to its terminal. */
  lastWords(name: DemoNodeName, lines: number): string[];
  journal(): DemoServiceJournalEntry[];
  /** Records a check result and prints it. */
  promise(row: PromiseRow): void;
};

export function createContext(
  world: DemoCluster,
  timeline: Timeline,
  probe: ServiceProbe,
): DemoContext {
  const { folder } = world;
  const rows: PromiseRow[] = [];
  return {
    world,
    timeline,
    probe,
    rows,
    kills: [],
    pdu: powerClient(folder.labControl),
    link: async (order) => {
      await askLabControl(folder.relayControl, { do: order });
    },
    crm: (name, args, input) => runDemoCrm(folder.root(name), args, input),
    status: (name) => queryStatus(folder.root(name)),
    log: (name, sinceMs) => readNodeLog(folder.root(name), sinceMs),
    lastWords: (name, lines) =>
      readOrNothing(join(folder.lab, `${name}.out`))
        .trimEnd()
        .split('\n')
        .slice(-lines),
    journal: () => parseDemoServiceJournal(readOrNothing(folder.journal)),
    promise: (row) => {
      rows.push(row);
      timeline.verdict(row.held, `${row.promise}: ${row.measured}`);
    },
  };
}

function readOrNothing(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/**
 * Returns the events that end an instance without a journal entry: recorded power cuts and the demonstration's own
 * kills.
 */
async function proofsOf(stage: DemoContext): Promise<DemoInstanceEndProof[]> {
  const events = await stage.pdu.events(0);
  const cuts = events.flatMap((event): DemoInstanceEndProof[] => {
    if (event.kind !== 'machine' || event.power !== 'off') return [];
    return [{ kind: 'power-off', node: event.machine, at: event.at }];
  });
  return [...cuts, ...stage.kills];
}

export async function readServiceInstances(stage: DemoContext): Promise<ServiceInstance[]> {
  return demoInstancesInJournal(stage.journal(), await proofsOf(stage));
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
  limitMs: number,
): Promise<DemoServiceJournalEntry> {
  return waitForValue(`the service is running on ${node}`, limitMs, () => {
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

/** Waits until both nodes report two members, quorum and an idle controller. */
export async function waitForBothNodes(stage: DemoContext, limitMs: number): Promise<void> {
  await waitForCondition('both nodes are members, quorate and idle', limitMs, async () => {
    const [one, two] = await Promise.all(NODE_NAMES.map((name) => stage.status(name)));
    return isSettled(one) && isSettled(two) && one?.dc === two?.dc;
  });
}

function isSettled(status: ClusterStatus | undefined): boolean {
  return (
    status?.ring.members.length === NODE_NAMES.length &&
    status.quorum.quorate &&
    status.dc !== null &&
    status.controller === 'idle'
  );
}

/** Returns the client's longest outage since `sinceMs`, in milliseconds. */
export function outageSince(stage: DemoContext, sinceMs: number): number {
  return longestOutageMs(stage.probe.samples, sinceMs, labNowMs());
}

/** A shorter gap is not counted as an outage, because responses may be late on a busy machine. */
export const HICCUP_MS_MAX = 500;

export function survivorOf(active: Active): DemoNodeName {
  return otherNode(active.node);
}
