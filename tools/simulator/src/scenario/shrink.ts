/** Reduces a failing scenario to a minimal one that violates the same check. */
import { simulate } from '../run/simulate.ts';
import { findInconsistency } from './consistency.ts';
import {
  type ClusterDesign,
  NODE_NAMES,
  primitivesOf,
  type Scenario,
  type Step,
  topIdOf,
} from './scenario.ts';

/** Maximum number of runs for one scenario. The result of the last successful run is returned in any case. */
const RUNS_MAX = 600;

type Reduction = (scenario: Scenario) => Iterable<Scenario>;

const REDUCTIONS: readonly Reduction[] = [
  withFewerExercises,
  withFewerSteps,
  withSimplerCluster,
  withShorterTimes,
];

/** Returns the smallest scenario found in which `checker` still reports the first violation. */
export function shrink(scenario: Scenario, checker: string): Scenario {
  let best = scenario;
  let runs = 0;
  const accepts = (candidate: Scenario): boolean => {
    // A reduction may leave a step that refers to a removed element, and the file reader would refuse that.
    if (findInconsistency(candidate) !== undefined) return false;
    runs += 1;
    if (runs > RUNS_MAX || simulate(candidate).violation?.checker !== checker) return false;
    best = candidate;
    return true;
  };
  const reduce = (reduction: Reduction): boolean => {
    for (const candidate of reduction(best)) if (accepts(candidate)) return true;
    return false;
  };
  unaimed(best).some(accepts);
  for (let isSmaller = true; isSmaller;) {
    isSmaller = false;
    for (const reduction of REDUCTIONS) while (reduce(reduction)) isSmaller = true;
  }
  return best;
}

/** Returns the scenario with only the steps that took place: first at fixed times and on named nodes, then as drawn. */
function unaimed(scenario: Scenario): readonly Scenario[] {
  const { played } = simulate(scenario);
  const named = [...played].map(([step, fixed]) => (step.when === undefined ? fixed : step));
  return [[...played.values()], named, [...played.keys()]].map((steps) => ({ ...scenario, steps }));
}

function* withFewerExercises(scenario: Scenario): Iterable<Scenario> {
  const { exercises = [] } = scenario;
  if (scenario.interruption !== undefined)
    yield { ...without(scenario, 'interruption'), steps: [] };
  for (const name of exercises)
    yield { ...scenario, exercises: exercises.filter((each) => each !== name) };
}

/** Removes halves, quarters and so on down to single steps (delta debugging). */
function* shorterLists<Item>(items: readonly Item[]): Iterable<readonly Item[]> {
  for (let size = Math.ceil(items.length / 2); size >= 1; size >>= 1)
    for (let end = items.length; end > 0; end -= size)
      yield [...items.slice(0, Math.max(0, end - size)), ...items.slice(end)];
}

function* withFewerSteps(scenario: Scenario): Iterable<Scenario> {
  for (const moves of shorterLists(scenario.moves ?? [])) yield { ...scenario, moves };
  for (const steps of shorterLists(scenario.steps)) yield { ...scenario, steps };
}

function without<Value extends object>(value: Value, key: string): Value {
  return Object.fromEntries(Object.entries(value).filter(([name]) => name !== key)) as Value;
}

function withFewerFenceForms(cluster: ClusterDesign): readonly ClusterDesign[] {
  const { fenceForms = [] } = cluster;
  return fenceForms.map((_, index) => ({ ...cluster, fenceForms: fenceForms.toSpliced(index, 1) }));
}

function* simplerClusters(cluster: ClusterDesign, steps: readonly Step[]): Iterable<ClusterDesign> {
  for (const key of [
    'constraintForm',
    'isExplained',
    'hasClockFaults',
    'hasAttributeAgents',
    'isDrilled',
    'meterLagMs',
    'holdUpMs',
    'hasBlankNode',
    'hasPreviousRelease',
    'missesPauses',
    'hasNoTopology',
    'heuristics',
    'votes',
    'fenceForms',
    'hasMasterWins',
    'ticketLossPolicy',
  ])
    if (key in cluster) yield without(cluster, key);
  yield* withFewerFenceForms(cluster);
  for (const section of ['properties', 'resourceDefaults'] as const)
    for (const key of Object.keys(cluster[section]))
      yield { ...cluster, [section]: without(cluster[section], key) };
  for (const resource of cluster.resources) {
    const others = cluster.resources.filter((each) => each !== resource);
    const ids = [topIdOf(resource), ...primitivesOf(resource)];
    const isNeeded =
      others.some(({ after }) => after === resource.id) ||
      steps.some(({ target = '' }) => ids.includes(target));
    if (others.length > 0 && !isNeeded) yield { ...cluster, resources: others };
  }
  if (cluster.links > 1) yield { ...cluster, links: 1 };
}

function* withSimplerCluster(scenario: Scenario): Iterable<Scenario> {
  const { steps, moves } = scenario;
  // The checks of a technician's history and of a migration rely on the design, for example on its stickiness.
  if (
    moves !== undefined ||
    scenario.cluster.resources.some((each) => each.allowsMigration === true)
  )
    return;
  for (const cluster of simplerClusters(scenario.cluster, steps)) yield { ...scenario, cluster };
  for (const [index, step] of steps.entries())
    if (step.peer !== undefined && (step.peer === NODE_NAMES[0] || step.kind !== 'cut-one-way'))
      yield { ...scenario, steps: steps.with(index, without(step, 'peer')) };
}

/** Ends the fault period earlier, and shortens the pauses between steps. */
function* withShorterTimes(scenario: Scenario): Iterable<Scenario> {
  const { steps, lengthMs } = scenario;
  const lastMs = Math.max(0, ...steps.map(({ atMs }) => atMs));
  if (lengthMs - lastMs > 4000)
    yield { ...scenario, lengthMs: lastMs + ((lengthMs - lastMs) >> 1) };
  for (const { atMs } of steps) {
    const previousMs = Math.max(0, ...steps.map((step) => step.atMs).filter((each) => each < atMs));
    const savedMs = (atMs - previousMs) >> 1;
    if (savedMs < 2000) continue;
    const moved = steps.map((step) =>
      step.atMs < atMs ? step : { ...step, atMs: step.atMs - savedMs },
    );
    yield { ...scenario, steps: moved, lengthMs: lengthMs - savedMs };
  }
}
