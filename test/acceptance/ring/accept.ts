/** Runs one acceptance row: starts a separate ring, injects a fault under load, and checks the logs of all members. */
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '@holdfast/base';
import { createNamespaceHosts } from '@holdfast/harness/namespaces.js';
import type { LifeLog } from './check.ts';
import { RingCluster } from './cluster.ts';
import type { Row } from './rows.ts';

export type Result = {
  readonly name: string;
  readonly promise: string;
  readonly measured: string;
  /** Total number of payloads sent by all members. `heard` is the number delivered to them. */
  readonly said: number;
  readonly heard: number;
  /** Longest gap between deliveries on the least affected member, in milliseconds. */
  readonly silenceMs: number;
  /** All violations found. Empty if the row passed. */
  readonly faults: readonly string[];
};

const TOKEN_MS = 1000;
/** Number of payloads that each member sends every 10 ms. */
const TALK = 4;

export async function acceptRow(row: Row, isShort: boolean): Promise<Result> {
  const { nodes, links, hasAbsent, name, promise } = row;
  const network = createNamespaceHosts(nodes, links);
  const cluster = new RingCluster(network, TOKEN_MS);
  const started = Array.from({ length: hasAbsent ? nodes - 1 : nodes }, (_, index) => index + 1);
  try {
    for (const node of started) cluster.start(node);
    await cluster.together(started);
    cluster.talk(TALK);
    await sleep(300);
    const { measured, missed } = await row.act(cluster, isShort);
    // Make members that were started in the meantime send as well.
    cluster.talk(TALK);
    await sleep(500);
    await cluster.settle();
    const { logs, faults } = cluster.verdict();
    return { name, promise, measured, ...countsOf(logs), faults: [...missed, ...faults] };
  } catch (cause) {
    const fault = errorMessage(cause);
    return { name, promise, measured: '', said: 0, heard: 0, silenceMs: 0, faults: [fault] };
  } finally {
    cluster.close();
    network.close();
  }
}

function countsOf(logs: readonly LifeLog[]): Pick<Result, 'said' | 'heard' | 'silenceMs'> {
  const of = (kind: 'said' | 'heard'): number =>
    logs.reduce((sum, { entries }) => sum + entries.filter((each) => each.kind === kind).length, 0);
  const silences = logs.filter(({ isEnded }) => !isEnded).map(longestSilence);
  return { said: of('said'), heard: of('heard'), silenceMs: Math.min(...silences) };
}

function longestSilence({ entries }: LifeLog): number {
  let longest = 0;
  let last: number | undefined;
  for (const { kind, atMs } of entries) {
    if (kind !== 'heard') continue;
    longest = Math.max(longest, atMs - (last ?? atMs));
    last = atMs;
  }
  return longest;
}
