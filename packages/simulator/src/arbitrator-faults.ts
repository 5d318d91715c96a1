/** Injects faults into the arbitrator and its network links. */
import type { Prng } from '@holdfast/base';
import { ARBITRATOR_ID, type SimulatedArbitrator } from './arbitrator.ts';
import type { HeuristicsBehaviour } from './arbitrator-heuristics.ts';
import type { SimulatedHost } from './host.ts';
import type { SimulatedNetwork } from './network.ts';
import {
  drawInSimulation,
  pickInSimulation,
  recordEvent,
  type SimulationContext,
} from './simulation-context.ts';

type Victims = {
  readonly stage: SimulationContext;
  readonly hosts: readonly SimulatedHost[];
  readonly network: SimulatedNetwork;
  readonly arbitrator: SimulatedArbitrator;
  readonly isOver: () => boolean;
};

export function troubleArbitrator(victims: Victims, host: SimulatedHost): void {
  const cause = pickInSimulation(victims.stage.dice, [
    restart,
    cutFromArbitrator,
    cutFromArbitrator,
    breakConnection,
    splitAndRestart,
    ...(host.setup.nodeConfig.qdevice?.heuristics === undefined
      ? []
      : [failHeuristics, failHeuristicsAndSplit]),
  ]);
  cause(victims, host);
}

function drawLength(dice: Prng): number {
  return pickInSimulation(dice, [
    drawInSimulation(dice, 100, 3000),
    drawInSimulation(dice, 3000, 30_000),
  ]);
}

function restart({ stage, arbitrator, isOver }: Victims): void {
  arbitrator.crash();
  stage.agenda.after(drawLength(stage.dice), () => {
    if (!isOver()) arbitrator.start();
  });
}

/** Cuts the link to the arbitrator in one or both directions. */
function cutFromArbitrator({ stage, network }: Victims, host: SimulatedHost): void {
  const { dice } = stage;
  const length = drawLength(dice);
  host.tell(`cannot reach the arbitrator for ${length} ms`);
  network.cut(host.id, ARBITRATOR_ID, length);
  if (dice.chance(1, 2)) network.cut(ARBITRATOR_ID, host.id, length);
}

function breakConnection({ arbitrator }: Victims, host: SimulatedHost): void {
  host.tell('connection to the arbitrator is reset');
  arbitrator.breakConnections(host);
}

function failHeuristics({ stage, arbitrator }: Victims, host: SimulatedHost): void {
  const { behaviours } = arbitrator.heuristics;
  const behaviour = pickInSimulation<HeuristicsBehaviour>(stage.dice, ['fail', 'hang']);
  const length = drawLength(stage.dice);
  host.tell(`heuristics ${behaviour} for ${length} ms`);
  behaviours.set(host.id, behaviour);
  stage.agenda.after(length, () => behaviours.delete(host.id));
}

/** Makes the heuristics fail before or during a split, so that the vote must move to the other partition. */
function failHeuristicsAndSplit(victims: Victims, host: SimulatedHost): void {
  const { stage, isOver } = victims;
  splitIntoHalves(victims, host);
  stage.agenda.after(drawInSimulation(stage.dice, 0, 8000), () => {
    if (!isOver()) failHeuristics(victims, host);
  });
}

function splitIntoHalves(
  { stage, hosts, network }: Victims,
  host: SimulatedHost,
): { readonly half: readonly SimulatedHost[]; readonly length: number } {
  const half = hosts.filter(({ id }) => id > hosts.length / 2 === host.id > hosts.length / 2);
  const others = hosts.filter((each) => !half.includes(each));
  const length = drawInSimulation(stage.dice, 15_000, 30_000);
  recordEvent(stage, 'network', `splits into halves for ${length} ms`);
  network.partition([half.map(({ id }) => id), others.map(({ id }) => id)], length);
  return { half, length };
}

/**
 * Splits the cluster. Once a partition has the vote, disconnects that partition from the arbitrator and restarts the
 * arbitrator, which loses its volatile state.
 */
function splitAndRestart(victims: Victims, host: SimulatedHost): void {
  const { stage, network, arbitrator, isOver } = victims;
  const { dice, agenda } = stage;
  const { half, length } = splitIntoHalves(victims, host);
  agenda.after(drawInSimulation(dice, 3000, 10_000), () => {
    if (isOver()) return;
    for (const each of half) {
      each.tell('cannot reach the arbitrator, which is restarting');
      network.cut(each.id, ARBITRATOR_ID, length);
    }
    arbitrator.crash();
    agenda.after(drawInSimulation(dice, 10, 500), () => {
      if (!isOver()) arbitrator.start();
    });
  });
}
