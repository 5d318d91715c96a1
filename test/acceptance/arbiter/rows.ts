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
  readonly goOn: readonly number[];
  /** The row requires a server that remembers its votes across a restart. */
  readonly needsMemory?: true;
};

export const ARBITER_ROWS: readonly ArbiterRow[] = [
  { name: 'nothing is cut', cuts: [], goOn: [1, 2] },
  { name: 'between the nodes', cuts: ['nodes'], goOn: [1] },
  { name: 'between the nodes, after a reload', cuts: ['nodes'], isLate: true, goOn: [1] },
  { name: 'haone and the arbitrator', cuts: ['haone'], goOn: [1, 2] },
  { name: 'hatwo and the arbitrator', cuts: ['hatwo'], goOn: [1, 2] },
  { name: 'the arbitrator from both', cuts: ['haone', 'hatwo'], goOn: [1, 2] },
  { name: 'haone from both others', cuts: ['nodes', 'haone'], goOn: [2] },
  { name: 'hatwo from both others', cuts: ['nodes', 'hatwo'], goOn: [1] },
  { name: 'everybody from everybody', cuts: ['nodes', 'haone', 'hatwo'], goOn: [] },
  { name: 'the arbitrator is killed', cuts: [], arbiter: 'killed', goOn: [1, 2] },
  // corosync-qnetd forgets its votes on restart, and a node waits before it trusts a restarted server.
  {
    name: 'hatwo from both, then the arbitrator is restarted',
    cuts: ['nodes', 'hatwo'],
    arbiter: 'restarted',
    goOn: [1],
    needsMemory: true,
  },
];

export type ArbiterVerdict = {
  readonly name: string;
  readonly goOn: readonly number[];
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
    const goOn: number[] = [];
    for (const node of [1, 2])
      if ((await triangle.quorumOf(node))?.isQuorate === true && !triangle.isReset(node))
        goOn.push(node);
    if (goOn.join() !== row.goOn.join())
      faults.push(`expected to go on: ${row.goOn.join(' and ') || 'nobody'}`);
    if (faults.length > 0 && process.env['ARBITER_LOGS'] !== undefined)
      process.stderr.write(`${triangle.log(1)}\n----\n${triangle.log(2)}\n`);
    return { name: row.name, goOn, faults };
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
