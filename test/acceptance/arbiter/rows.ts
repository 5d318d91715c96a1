/**
 * All combinations of cut links between two nodes and their arbitrator, and the nodes that are expected to keep
 * running resources.
 */
import {
  type ArbiterCommand,
  makeTriangle,
  pause,
  type Triangle,
  type TriangleLink,
} from './triangle.ts';

export type ArbiterRow = {
  readonly name: string;
  readonly cuts: readonly TriangleLink[];
  /** Whether the arbitrator is killed permanently or restarted immediately after the links are cut. */
  readonly arbiter?: 'killed' | 'restarted';
  /** The cluster starts without an arbitrator, which is added later. */
  readonly isLate?: true;
  /** Nodes that are expected to still run resources at the end. */
  readonly survivors: readonly number[];
  /** The row requires a server that remembers its votes across a restart. */
  readonly needsMemory?: true;
};

export const ARBITER_ROWS: readonly ArbiterRow[] = [
  { name: 'nothing is cut', cuts: [], survivors: [1, 2] },
  { name: 'cut between the nodes', cuts: ['nodes'], survivors: [1] },
  { name: 'cut between the nodes, after a reload', cuts: ['nodes'], isLate: true, survivors: [1] },
  { name: 'cut between haone and the arbitrator', cuts: ['haone'], survivors: [1, 2] },
  { name: 'cut between hatwo and the arbitrator', cuts: ['hatwo'], survivors: [1, 2] },
  { name: 'the arbitrator is isolated', cuts: ['haone', 'hatwo'], survivors: [1, 2] },
  { name: 'haone is isolated', cuts: ['nodes', 'haone'], survivors: [2] },
  { name: 'hatwo is isolated', cuts: ['nodes', 'hatwo'], survivors: [1] },
  { name: 'all links are cut', cuts: ['nodes', 'haone', 'hatwo'], survivors: [] },
  { name: 'the arbitrator is killed', cuts: [], arbiter: 'killed', survivors: [1, 2] },
  // corosync-qnetd forgets its votes on restart, and a node waits before it trusts a restarted server.
  {
    name: 'hatwo is isolated, then the arbitrator is restarted',
    cuts: ['nodes', 'hatwo'],
    arbiter: 'restarted',
    survivors: [1],
    needsMemory: true,
  },
];

export type ArbiterVerdict = {
  readonly name: string;
  readonly survivors: readonly number[];
  readonly faults: readonly string[];
};

/** Time by which the arbitrator has given its vote to one partition. */
const DECIDED_MS = 8000;
const WATCHED_MS = 14_000;
const LOOK_MS = 100;

export async function judgeArbiterRow(
  row: ArbiterRow,
  command: ArbiterCommand,
): Promise<ArbiterVerdict> {
  const triangle = await makeTriangle(command, row.isLate);
  try {
    triangle.cut(row.cuts);
    if (row.arbiter === 'restarted') await pause(DECIDED_MS);
    if (row.arbiter !== undefined) triangle.killArbiter();
    if (row.arbiter === 'restarted') triangle.startArbiter();
    const faults = await watch(triangle);
    const survivors: number[] = [];
    for (const node of [1, 2])
      if ((await triangle.quorumOf(node))?.isQuorate === true && !triangle.isReset(node))
        survivors.push(node);
    if (survivors.join() !== row.survivors.join())
      faults.push(`expected to continue: ${row.survivors.join(' and ') || 'no node'}`);
    if (faults.length > 0 && process.env['ARBITER_LOGS'] !== undefined)
      process.stderr.write(`${triangle.log(1)}\n----\n${triangle.log(2)}\n`);
    return { name: row.name, survivors, faults };
  } finally {
    await triangle.close();
  }
}

/** Checks that two nodes that cannot reach each other are never quorate at the same time. */
async function watch(triangle: Triangle): Promise<string[]> {
  const end = performance.now() + WATCHED_MS;
  let both = 0;
  while (performance.now() < end) {
    const [one, two] = await Promise.all([triangle.quorumOf(1), triangle.quorumOf(2)]);
    const areApart = one?.members === 1 && two?.members === 1;
    if (areApart && one.isQuorate && two.isQuorate) both += 1;
    await pause(LOOK_MS);
  }
  return both === 0 ? [] : [`both were quorate apart from each other, ${both} times`];
}
