/** Runs `crm analyze` on a live cluster, causes the same failure for real, and compares the two outcomes. */
import { existsSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import { PAIR } from '@holdfast/harness/cluster.js';
import type { Cell } from './cells.ts';
import { BOOT_SECONDS, type LabPair, withLabPair } from './lab-pair.ts';

type Observation = {
  readonly verdict: string;
  readonly recoveryMs: number | null;
  readonly fenced: readonly string[];
};

export type Comparison = {
  readonly predicted: Observation;
  readonly real: Observation;
  readonly isAgreed: boolean;
};

/** Long enough for the slowest recovery among the cells, and for a fenced node to boot. */
const OBSERVE_MS = 40_000;
const POLL_MS = 50;
/** The largest accepted difference between the predicted and the real recovery time. */
const TOLERANCE_MS = 5000;

export async function compareCell(cell: Cell): Promise<Comparison> {
  const found: Observation[] = [];
  await withLabPair(cell, async (pair) => {
    found.push(await predict(cell, pair), await observe(cell, pair));
  });
  const [predicted, real] = found;
  if (predicted === undefined || real === undefined) throw new Error('the cell was not compared');
  const isAgreed =
    predicted.verdict === real.verdict &&
    predicted.fenced.join() === real.fenced.join() &&
    Math.abs((predicted.recoveryMs ?? 0) - (real.recoveryMs ?? 0)) <= TOLERANCE_MS;
  return { predicted, real, isAgreed };
}

async function predict({ outlets, row }: Cell, { cluster }: LabPair): Promise<Observation> {
  const pdus = Object.entries(outlets);
  const wiring = [
    ...pdus.map(([name]) => `pdu ${name}`),
    ...PAIR.map(
      (node) =>
        `node ${node} power=${pdus.map(([name, feeds]) => `${name}:${feeds.indexOf(node) + 1}`).join(',')}`,
    ),
    `times boot=${BOOT_SECONDS + 1}s start=0.1s stop=0.1s`,
  ];
  const node = cluster.node('haone');
  const { out, err } = await node.crm(
    `analyze --wiring ${node.write('wiring', wiring.join('\n'))} --show ${row} --json`,
  );
  if (out === '') throw new Error(err);
  const result = JSON.parse(out) as Omit<Observation, 'fenced'> & {
    readonly switchedOff: readonly { readonly node: string }[];
  };
  return {
    verdict: result.verdict,
    recoveryMs: result.recoveryMs,
    fenced: result.switchedOff.map((each) => each.node).sort(),
  };
}

async function inject(
  { row, outlets }: Cell,
  { machines, hosts, lab, stateFile }: LabPair,
): Promise<void> {
  const [kind, node = ''] = row.split(':');
  if (kind === 'link') hosts.plug(1, 0, false);
  if (kind === 'crash') rmSync(stateFile('haone'));
  if (kind === 'power')
    for (const [device, feeds] of Object.entries(outlets))
      await lab.request({ do: 'switch', device, outlet: feeds.indexOf(node) + 1, command: 'off' });
  const pid = kind === 'hang' ? (await machines()).get(node) : undefined;
  // Each machine is a process group of its own.
  if (pid !== undefined) process.kill(-pid, 'SIGSTOP');
}

async function observe(cell: Cell, pair: LabPair): Promise<Observation> {
  const first = await pair.machines();
  await inject(cell, pair);
  const failedAt = monotonicNow();
  const fenced = new Set<string>();
  let recoveryMs: number | null = null;
  let wasInterrupted = false;
  let responsive: readonly string[] = [];
  while (monotonicNow() - failedAt < OBSERVE_MS) {
    const powered = await pair.machines();
    for (const [node, pid] of first)
      if (powered.get(node) !== pid && cell.row !== `power:${node}`) fenced.add(node);
    responsive = [...powered.keys()].filter(
      (node) => cell.row !== `hang:${node}` || fenced.has(node),
    );
    const owners = [...powered.keys()].filter((node) => existsSync(pair.stateFile(node)));
    if (owners.length > 1)
      return { verdict: 'unsafe', recoveryMs: null, fenced: [...fenced].sort() };
    const isAvailable = owners.some((node) => responsive.includes(node));
    wasInterrupted ||= !isAvailable;
    if (isAvailable && wasInterrupted) recoveryMs ??= Math.round(monotonicNow() - failedAt);
    await sleep(POLL_MS);
  }
  const survived = wasInterrupted ? 'fails-over' : 'continues';
  const isAvailable = responsive.some((node) => existsSync(pair.stateFile(node)));
  return {
    verdict: isAvailable ? survived : await outageVerdict(pair, responsive),
    recoveryMs,
    fenced: [...fenced].sort(),
  };
}

/** A node without quorum has stopped its resources by itself. In every other outage, an operator has to act. */
async function outageVerdict({ cluster }: LabPair, responsive: readonly string[]): Promise<string> {
  const [node] = responsive;
  const status = node === undefined ? undefined : await cluster.node(node).status();
  return status?.quorum.quorate === false ? 'stops-safely' : 'waits-for-operator';
}

export function describeObservation({ verdict, recoveryMs, fenced }: Observation): string {
  const time = recoveryMs === null ? '' : ` in ${(recoveryMs / 1000).toFixed(1)} s`;
  return `${verdict}${time}${fenced.map((node) => `, ${node} fenced`).join('')}`;
}
