/** Runs readiness trials, and counts how the forecasts compare with the outcomes. */
import { runReadinessTrial } from './trial.ts';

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
};

/** Runs seeds from `from` on until `kills` nodes have been killed. */
export function tallyReadiness(
  from: number,
  kills: number,
  onKill?: (tally: ReadinessTally) => void,
): ReadinessTally {
  const tally: ReadinessTally = { kills: 0, ready: 0, notReady: 0, cautious: {}, wrongSeeds: [] };
  for (let seed = from; tally.kills < kills; seed += 1) {
    const trial = runReadinessTrial(seed);
    if (trial === undefined) continue;
    const { isReady, missing, forecast, victim } = trial;
    const code = forecast.causes.find(({ nodes }) => nodes.includes(victim))?.code ?? '';
    tally.kills += 1;
    if (isReady && missing.length > 0) tally.wrongSeeds.push(seed);
    else if (isReady) tally.ready += 1;
    else if (missing.length > 0) tally.notReady += 1;
    else tally.cautious[code] = (tally.cautious[code] ?? 0) + 1;
    onKill?.(tally);
  }
  return tally;
}
