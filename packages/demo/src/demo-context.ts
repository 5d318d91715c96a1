/** What a step of the demonstration works with: the environment, the nodes' views of it, the results so far. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterStatus } from '@holdfast/ipc';
import { askLabControl, labNowMs } from '@holdfast/lab';
import {
  type DemoServiceInstance,
  demoInstancesInJournal,
  longestOutageMs,
  type DemoInstanceEndProof,
} from './judge.ts';
import { type DemoServiceJournalEntry, parseDemoServiceJournal } from './journal.ts';
import {
  type DemoLogEntry,
  readDemoNodeLog,
  type DemoCrmResult,
  runDemoCrm,
  askDemoStatus,
} from './node-view.ts';
import { type DemoNodeName, DEMO_NODE_NAMES, otherDemoNode } from './paths.ts';
import { type DemoPowerClient, demoPowerClient } from './power-client.ts';
import type { DemoServiceProbe } from './probe.ts';
import type { PromiseRow } from './report.ts';
import type { Timeline } from './timeline.ts';
import { waitForDemoValue, waitForDemoCondition } from './until.ts';
import type { DemoCluster } from './demo-cluster.ts';

export type DemoContext = {
  readonly world: DemoCluster;
  readonly timeline: Timeline;
  /** The PDUs and BMCs. */
  readonly pdu: DemoPowerClient;
  readonly probe: DemoServiceProbe;
  readonly rows: PromiseRow[];
  /** Kills by the demonstrator's hand, for the judge. */
  readonly kills: DemoInstanceEndProof[];
  link(order: 'cut' | 'heal'): Promise<void>;
  crm(name: DemoNodeName, args: readonly string[], input?: string): Promise<DemoCrmResult>;
  status(name: DemoNodeName): Promise<ClusterStatus | undefined>;
  log(name: DemoNodeName, sinceMs: number): DemoLogEntry[];
  /** The last lines that a node's daemon wrote to its terminal. */
  lastWords(name: DemoNodeName, lines: number): string[];
  journal(): DemoServiceJournalEntry[];
  /** Notes the row and says it aloud. */
  promise(row: PromiseRow): void;
};

export function createDemoContext(
  world: DemoCluster,
  timeline: Timeline,
  probe: DemoServiceProbe,
): DemoContext {
  const { folder } = world;
  const rows: PromiseRow[] = [];
  return {
    world,
    timeline,
    probe,
    rows,
    kills: [],
    pdu: demoPowerClient(folder.labControl),
    link: async (order) => {
      await askLabControl(folder.relayControl, { do: order });
    },
    crm: (name, args, input) => runDemoCrm(folder.root(name), args, input),
    status: (name) => askDemoStatus(folder.root(name)),
    log: (name, sinceMs) => readDemoNodeLog(folder.root(name), sinceMs),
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

/** Everything that ends instances without their word: power cuts on record, and our own kills. */
async function proofsOf(stage: DemoContext): Promise<DemoInstanceEndProof[]> {
  const events = await stage.pdu.events(0);
  const cuts = events.flatMap((event): DemoInstanceEndProof[] => {
    if (event.kind !== 'machine' || event.power !== 'off') return [];
    return [{ kind: 'power-off', node: event.machine, at: event.at }];
  });
  return [...cuts, ...stage.kills];
}

export async function readDemoServiceInstances(stage: DemoContext): Promise<DemoServiceInstance[]> {
  return demoInstancesInJournal(stage.journal(), await proofsOf(stage));
}

/** How often the service was started, on any node. */
export function countDemoServiceStarts(stage: DemoContext): number {
  return stage.journal().filter((entry) => entry.kind === 'start').length;
}

type Active = { readonly node: DemoNodeName; readonly pid: number };

/** Who serves now: the instance that was heard last. */
export function activeDemoInstance(stage: DemoContext): Active {
  const last = stage.journal().at(-1);
  const node = DEMO_NODE_NAMES.find((name) => name === last?.node);
  if (last === undefined || node === undefined || last.kind === 'stop') {
    throw new Error('the service is not running on any node');
  }
  return { node, pid: last.pid };
}

/** Waits until an instance that began after `starts` others serves on `node`; its first word. */
export function waitForService(
  stage: DemoContext,
  node: DemoNodeName,
  starts: number,
  limitMs: number,
): Promise<DemoServiceJournalEntry> {
  return waitForDemoValue(`the service is running on ${node}`, limitMs, () => {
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

/** Waits until both nodes say that both are members, that they have quorum, and that all is done. */
export async function waitForBothNodes(stage: DemoContext, limitMs: number): Promise<void> {
  await waitForDemoCondition('both nodes are members, quorate and idle', limitMs, async () => {
    const [one, two] = await Promise.all(DEMO_NODE_NAMES.map((name) => stage.status(name)));
    return isSettled(one) && isSettled(two) && one?.dc === two?.dc;
  });
}

function isSettled(status: ClusterStatus | undefined): boolean {
  return (
    status?.ring.members.length === DEMO_NODE_NAMES.length &&
    status.quorum.quorate &&
    status.dc !== null &&
    status.controller === 'idle'
  );
}

/** The longest time the client was without service since then, in ms. */
export function outageSince(stage: DemoContext, sinceMs: number): number {
  return longestOutageMs(stage.probe.samples, sinceMs, labNowMs());
}

/** A question may be late on a busy machine; that is no outage. */
export const DEMO_HICCUP_MS_MAX = 500;

export function demoSurvivorOf(active: Active): DemoNodeName {
  return otherDemoNode(active.node);
}
