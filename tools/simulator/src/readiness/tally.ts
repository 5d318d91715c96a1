/** Runs readiness trials, and counts how the forecasts compare with the outcomes. */
import { runReadinessTrial, type Trial } from './trial.ts';

export type ReadinessTally = {
  kills: number;
  /** The number of kills for which the forecast was "ready" and the services were recovered. */
  ready: number;
  /** The number of kills for which the forecast was "not ready" and a service was lost. */
  notReady: number;
  /** The number of needless warnings, by the code of their first cause. */
  readonly cautious: Record<string, number>;
  /** The seeds for which the forecast was "ready" and a service was lost. */
  readonly wrongSeeds: number[];
  /** The seeds for which the forecast was "ready" and the services ran again, but kept moving. */
  readonly restlessSeeds: number[];
  /** The seeds that ended with an exception, such as a violated invariant. They do not count as kills. */
  readonly crashedSeeds: number[];
  lastSeed: number;
};

/** A run that crashes this often has a general problem, and might never reach its number of kills. */
const CRASHES_MAX = 100;

/** Runs seeds from `from` on until `kills` nodes have been killed. */
export function tallyReadiness(
  from: number,
  kills: number,
  onKill?: (tally: ReadinessTally) => void,
): ReadinessTally {
  const counts = { kills: 0, ready: 0, notReady: 0, cautious: {}, lastSeed: 0 };
  const tally: ReadinessTally = { ...counts, wrongSeeds: [], restlessSeeds: [], crashedSeeds: [] };
  for (let seed = from; tally.kills < kills && tally.crashedSeeds.length < CRASHES_MAX; seed += 1) {
    tally.lastSeed = seed;
    const trial = tryTrial(seed, tally);
    if (trial === undefined) continue;
    countTrial(tally, trial, seed);
    onKill?.(tally);
  }
  return tally;
}

function tryTrial(seed: number, { crashedSeeds }: ReadinessTally): Trial | undefined {
  try {
    return runReadinessTrial(seed);
  } catch {
    // `--story SEED` shows the exception.
    crashedSeeds.push(seed);
    return undefined;
  }
}

function countTrial(tally: ReadinessTally, trial: Trial, seed: number): void {
  const { isReady, missing, forecast, victim } = trial;
  const code = forecast.causes.find(({ nodes }) => nodes.includes(victim))?.code ?? '';
  tally.kills += 1;
  if (isReady && missing.length > 0) tally.wrongSeeds.push(seed);
  else if (isReady && trial.isRestless) tally.restlessSeeds.push(seed);
  else if (isReady) tally.ready += 1;
  else if (missing.length > 0) tally.notReady += 1;
  else tally.cautious[code] = (tally.cautious[code] ?? 0) + 1;
}
