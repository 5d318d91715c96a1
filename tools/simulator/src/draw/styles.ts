/** The styles of scenarios, and the order in which the seeds take them. */
import type { Prng } from '@holdfast/base';
import { pick } from '@holdfast/world';
import type { Scenario } from '../scenario/scenario.ts';
import { drawAdvice } from './advice.ts';
import { drawDemandingExercise, drawExercises, LONG_EXERCISE } from './exercises.ts';
import {
  drawArbitratorOutages,
  drawFailures,
  drawSplits,
  drawSwarm,
  drawSwing,
  drawTopic,
  drawWalk,
  type Limits,
} from './general.ts';
import { drawLeaseExpiries } from './leases.ts';
import { drawPostgres, drawVolume } from './replicated-data.ts';
import { drawShortDelays } from './short-delays.ts';
import { drawPowerReports } from './power-reports.ts';
import { drawRaces } from './races.ts';
import { drawTenants } from './tenants.ts';
import { drawTechnician } from './technician.ts';
import { drawTicketMerges } from './tickets.ts';
import { TOPICS } from './topics.ts';
import { drawHangs, drawUnattended } from './unattended.ts';
import { drawDiskFaults, drawLiveMigration } from './volume.ts';
import { drawYielding } from './yielding.ts';

export type Style = {
  /** The number of seeds that have this style in each round through the table. */
  readonly share: number;
  /** Returns undefined if no design within the limits suits the style. */
  readonly draw: (random: Prng, limits: Limits) => Omit<Scenario, 'seed' | 'level'> | undefined;
  /** Whether the length of the fault period can be chosen. */
  readonly hasAnyLength?: boolean;
};

const HOT_STANDBY = {
  features: { 'hot-standby': true },
  stresses:
    /^(break-check|break-instance|freeze|isolate|unplug|standby|ban|maintenance|unmanage|stop-resource)$/,
} as const;

const CLIENT_LINKS = {
  features: { 'hot-standby': false, 'client-links': true },
  ...{ stresses: /^(client-.*|move)$/, alonePerTen: 8 },
} as const;

const OVERRIDES = { stresses: /^(unplug|memberships|stop-daemon|reload|unblock|expect-votes)$/ };

export const STYLES: Readonly<Record<string, Style>> = {
  swarm: { share: 14, hasAnyLength: true, draw: drawSwarm },
  explained: {
    share: 2,
    hasAnyLength: true,
    draw: (random, limits) => drawSwarm(random, limits, { isExplainable: true }),
  },
  'hot-standby': { share: 3, draw: (random, limits) => drawSwarm(random, limits, HOT_STANDBY) },
  'client-links': { share: 4, draw: (random, limits) => drawSwarm(random, limits, CLIENT_LINKS) },
  overrides: {
    share: 3,
    draw: (random, limits) =>
      drawSwarm(
        random,
        { ...limits, nodes: limits.nodes ?? pick(random, [2, 3, 3, 4, 5]) },
        OVERRIDES,
      ),
  },
  walk: { share: 8, hasAnyLength: true, draw: drawWalk },
  'swing-voter': { share: 1, draw: drawSwing },
  ...Object.fromEntries(
    Object.entries(TOPICS).map(([name, topic]): [string, Style] => [
      name,
      { share: topic.share, draw: (random, limits) => drawTopic(random, limits, topic) },
    ]),
  ),
  'lease-expiry': { share: 1, draw: (random, { nodes }) => drawLeaseExpiries(random, nodes) },
  'single-failures': { share: 2, draw: drawFailures },
  'arbitrator-outages': { share: 2, draw: drawArbitratorOutages },
  tenants: { share: 2, draw: drawTenants },
  'power-reports': { share: 3, draw: drawPowerReports },
  races: { share: 2, draw: drawRaces },
  splits: { share: 1, draw: (random, limits) => drawSplits(random, limits, 3) },
  unattended: { share: 5, draw: (random, limits) => drawUnattended(random, limits, undefined) },
  hangs: { share: 2, draw: (random, limits) => drawHangs(random, limits, 4) },
  'short-delays': { share: 3, draw: drawShortDelays },
  yielding: { share: 2, draw: drawYielding },
  'ticket-merges': { share: 1, draw: (random, { nodes }) => drawTicketMerges(random, nodes) },
  technician: { share: 2, draw: (random, { nodes }) => drawTechnician(random, nodes) },
  advice: { share: 1, draw: drawAdvice },
  postgres: { share: 10, draw: drawPostgres },
  volume: { share: 7, draw: drawVolume },
  'disk-faults': { share: 3, draw: drawDiskFaults },
  'live-migration': { share: 1, draw: drawLiveMigration },
  exercises: { share: 8, draw: (random, { nodes, turn }) => drawExercises(random, nodes, turn) },
  'demanding-exercise': { share: 2, draw: drawDemandingExercise },
  'long-exercise': {
    share: 3,
    draw: (random, { nodes }) => drawExercises(random, nodes, LONG_EXERCISE),
  },
};

/**
 * Returns the style of a seed, and how many earlier seeds have it. Consecutive seeds take the styles in turn, evenly spaced, because a short search would
 * miss some of them by chance.
 */
export function styleOfSeed(
  seed: number,
  isPossible: (style: Style) => boolean,
): { readonly style: Style; readonly turn: number } {
  const styles = Object.values(STYLES).filter(isPossible);
  const round = styles
    .flatMap((style, position) =>
      Array.from({ length: style.share }, (_, index) => ({
        style,
        index,
        at: (index + (position + 0.5) / styles.length) / style.share,
      })),
    )
    .sort((a, b) => a.at - b.at);
  const position = Math.max(0, seed - 1);
  const { style, index } = round[position % round.length] as (typeof round)[number];
  return { style, turn: Math.floor(position / round.length) * style.share + index };
}
