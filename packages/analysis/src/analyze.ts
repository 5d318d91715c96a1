/** Runs every failure of a design through the simulation, and collects the results. */
import { fail, ok, type Result } from '@holdfast/base';
import { metaOption } from '@holdfast/cib';
import type { Level } from '@holdfast/world';
import { advise } from './advice/advise.ts';
import { adviseRestart } from './advice/resuming.ts';
import type { Advice } from './advice/situation.ts';
import { isSameFix } from './advice/fixes.ts';
import type { Design } from './design/design.ts';
import { type Failure, failuresOf, serviceRowStatements, stepsOf } from './failures.ts';
import { type Finding, volumeFindings, wiringFindings } from './findings.ts';
import {
  adviseNetwork,
  type NetworkResult,
  networkResult,
  unmodeledCabling,
} from './network-effects.ts';
import { pairsOf } from './pairs.ts';
import { restartsOf } from './restarts.ts';
import { explainIdleCluster } from './run/baseline.ts';
import { runScenario, type ScenarioResult } from './run/scenario.ts';
import { startSimulation } from './run/simulation.ts';
import { seconds, shortListOf } from './text.ts';

/** `label` is the row's number, such as `7`, or `3+7` for a pair of failures. */
export type PlannedRow = { readonly label: string; readonly failures: readonly Failure[] };

export type Row = PlannedRow & ScenarioResult & { readonly network: NetworkResult };

/** A design whose simulated cluster has started, with the failures to analyze. */
export type Plan = {
  readonly design: Design;
  /** The nodes on which each service is available before a failure. */
  readonly placement: ReadonlyMap<string, readonly string[]>;
  readonly rows: readonly PlannedRow[];
  /** Blackouts of a pair, and restarts of its survivor. They are not single failures, but continue their numbers. */
  readonly restarts: readonly PlannedRow[];
  readonly assumptions: readonly string[];
  readonly limitations: readonly string[];
};

/** The single failures that have the same problem and the same fix. */
export type WeakPoint = Advice & { readonly rows: readonly Row[] };

export type Analysis = Omit<Plan, 'rows' | 'restarts'> & {
  readonly restarts: readonly Row[];
  readonly restartProblems: readonly WeakPoint[];
  readonly rows: readonly Row[];
  /** Undefined unless pairs were requested. */
  readonly pairs: readonly Row[] | undefined;
  readonly weakPoints: readonly WeakPoint[];
  readonly findings: readonly Finding[];
  readonly isUnsafe: boolean;
};

export type Progress = {
  readonly stage: 'single' | 'pairs';
  readonly done: number;
  readonly total: number;
};

const ROWS_MAX = 200;
/** Pairs are limited to this many single failures, which give at most a few thousand combinations. */
const PAIRED_ROWS_MAX = 70;

/** Starts the simulated cluster once. Fails if the cluster cannot run anything, or if it has too many failures. */
export function planAnalysis(design: Design, { withPairs = false } = {}): Result<Plan, string> {
  const simulation = startSimulation(design, { seed: 1, level: levelOf(design, []) });
  const { world, recording } = simulation;
  const placement = new Map([...recording.watched].map(([{ id }, nodes]) => [id, nodes]));
  if (world.violation !== undefined)
    return fail(`the simulated cluster fails without any fault: ${world.violation.text}`);
  const [late] = recording.timeouts;
  if (late !== undefined)
    return fail(
      `the ${late.task} of ${late.resource} exceeds its timeout of ${seconds(late.timeoutMs)} without any failure; increase that timeout, or correct the "times" line of the wiring file`,
    );
  if (placement.size === 0) return fail(explainIdleCluster(simulation));
  const running = { ...design, services: [...recording.watched.keys()] };
  const rows = numbered(failuresOf(running), 1);
  const restarts = numbered(
    restartsOf(design, busiestNode({ design, placement })),
    rows.length + 1,
  );
  const most = withPairs ? PAIRED_ROWS_MAX : ROWS_MAX;
  if (rows.length > most)
    return fail(
      `the design has ${rows.length} single failures, but at most ${most} can be analyzed${withPairs ? ' in pairs' : ''}; describe fewer parts in the wiring file`,
    );
  const idle = design.services.filter(({ id }) => !placement.has(id));
  const disabled = idle.filter(({ meta }) => metaOption(meta, 'target-role') === 'Stopped');
  const missing = idle.filter((service) => !disabled.includes(service));
  const statement = (text: string, services: typeof idle): readonly string[] =>
    services.length === 0
      ? []
      : [
          `${text}: ${shortListOf(
            services.map(({ id }) => id),
            8,
          )}.`,
        ];
  const sampled = serviceRowStatements(running);
  return ok({
    ...{ design, placement, rows, restarts },
    assumptions: [
      ...design.assumptions,
      'Every resource agent works correctly, and any node may be promoted. Data and its replication are not simulated.',
      ...sampled.assumptions,
      ...statement('These resources stay disabled', disabled),
    ],
    limitations: [
      ...design.limitations,
      ...sampled.limitations,
      ...statement('These resources do not start or are not promoted in the simulation', missing),
    ],
  });
}

function numbered(failures: readonly Failure[], first: number): readonly PlannedRow[] {
  return failures.map((failure, index) => ({ label: String(first + index), failures: [failure] }));
}

/** The real ring protocol is too slow for sequences of events and for large clusters, which use its model instead. */
function levelOf({ nodes }: Design, failures: readonly Failure[]): Level {
  const isSingle = stepsOf(failures).length <= 1 && failures[0]?.fault.kind !== 'outage';
  return isSingle && nodes.length <= 3 ? 'packets' : 'memberships';
}

export function runRow(design: Design, row: PlannedRow): Row {
  const result = runScenario(design, row.failures, levelOf(design, row.failures));
  return { ...row, ...result, network: networkResult(design, row.failures, result.outcome) };
}

/** Finds a row by its number or ID. Two of them, joined by `+`, select a pair of failures. */
export function findRow({ rows, restarts }: Plan, name: string): PlannedRow | undefined {
  const parts = name
    .split('+')
    .map((part) =>
      [...rows, ...restarts].find(({ label, failures }) =>
        [label, failures[0]?.id].includes(part.trim()),
      ),
    );
  const found = parts.filter((part) => part !== undefined);
  if (found.length !== parts.length || found.length > 2) return undefined;
  return {
    label: found.map(({ label }) => label).join('+'),
    failures: found.flatMap(({ failures }) => failures),
  };
}

/** Yields before each row, so that the caller can show the progress or stop. */
export function* analyze(plan: Plan, { withPairs = false } = {}): Generator<Progress, Analysis> {
  const first = yield* runRows(plan.design, [...plan.rows, ...plan.restarts], 'single');
  const [rows, restarts] = [first.slice(0, plan.rows.length), first.slice(plan.rows.length)];
  const pairs = withPairs ? yield* runRows(plan.design, pairsOf(rows), 'pairs') : undefined;
  const all = [...first, ...(pairs ?? [])];
  const untied = volumeFindings(plan.design);
  const findings = [
    ...wiringFindings(plan.design),
    ...untied,
    ...unmodeledCabling(
      plan.design,
      rows.map(({ network }) => network),
    ),
  ];
  const unsettled = all
    .filter(({ outcome }) => outcome.cause === 'unsettled')
    .map(({ label }) => label);
  return {
    ...{ ...plan, rows, restarts, pairs, findings },
    limitations: [
      ...plan.limitations,
      ...(untied.length === 0
        ? []
        : [
            'A resource that is not tied to its volume is simulated as if it could start anywhere.',
          ]),
      ...(unsettled.length === 0
        ? []
        : [
            `The simulation reached its limit before the cluster was stable, in row ${shortListOf(unsettled)}.`,
          ]),
    ],
    weakPoints: weakPointsOf(plan, rows, findings, advise),
    restartProblems: weakPointsOf(plan, restarts, findings, adviseRestart),
    isUnsafe:
      all.some(({ outcome }) => outcome.verdict === 'unsafe') ||
      findings.some(({ isUnsafe }) => isUnsafe),
  };
}

function* runRows(
  design: Design,
  planned: readonly PlannedRow[],
  stage: Progress['stage'],
): Generator<Progress, readonly Row[]> {
  const rows: Row[] = [];
  for (const row of planned) {
    yield { stage, done: rows.length, total: planned.length };
    rows.push(runRow(design, row));
  }
  return rows;
}

function busiestNode({
  design,
  placement,
}: Pick<Plan, 'design' | 'placement'>): Design['nodes'][number] {
  const load = (node: string): number =>
    [...placement.values()].filter((nodes) => nodes.includes(node)).length;
  return design.nodes.reduce((best, node) => (load(node) > load(best) ? node : best));
}

function weakPointsOf(
  plan: Plan,
  rows: readonly Row[],
  findings: readonly Finding[],
  adviser: typeof advise,
): readonly WeakPoint[] {
  const points = new Map<string, WeakPoint>();
  const busiest = busiestNode(plan);
  for (const row of rows) {
    const [failure] = row.failures;
    const advice =
      failure && adviser({ design: plan.design, findings, busiest, failure, outcome: row.outcome });
    for (const each of [...(advice ? [advice] : []), ...adviseNetwork(plan.design, row.network)]) {
      const key = JSON.stringify(each);
      points.set(key, { ...each, rows: [...(points.get(key)?.rows ?? []), row] });
    }
  }
  const isUnsafe = (point: WeakPoint): number =>
    Number(point.rows.some(({ outcome }) => outcome.verdict === 'unsafe'));
  const sorted = [...points.values()].sort((a, b) => isUnsafe(b) - isUnsafe(a));
  // Problems with the same fix follow each other, so that the report can print the fix once.
  const rank = ({ fix }: WeakPoint): number => sorted.findIndex((each) => isSameFix(each.fix, fix));
  return sorted.toSorted((a, b) => rank(a) - rank(b));
}
