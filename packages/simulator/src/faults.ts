/** Injects random faults, one after another, throughout the fault period. */
import type { NodeId, NodeName, Prng } from '@holdfast/base';
import type { SimulatedArbitrator } from './arbitrator.ts';
import { troubleArbitrator } from './arbitrator-faults.ts';
import type { SimulatedHost } from './host.ts';
import type { SimulatedLinkQuality, SimulatedNetwork } from './network.ts';
import type { SimulatedDeviceMood, SimulatedPower } from './power.ts';
import { NO_TROUBLE } from './services.ts';
import {
  drawInSimulation,
  pickInSimulation,
  pickInSimulationOrNone,
  type SimulationContext,
  recordEvent,
} from './simulation-context.ts';

type Victims = {
  readonly stage: SimulationContext;
  readonly hosts: readonly SimulatedHost[];
  readonly network: SimulatedNetwork;
  readonly power: SimulatedPower;
  readonly arbitrator: SimulatedArbitrator | undefined;
  /** Returns true once all faults have been repaired. */
  readonly isOver: () => boolean;
};

/** Polling interval and maximum number of polls while waiting for a service to start. */
const LOOK_MS = 50;
const LOOKS = 400;

type Fault = {
  readonly weight: number;
  readonly cause: (victims: Victims, host: SimulatedHost) => void;
};

export class FaultInjector {
  readonly #victims: Victims;
  /** Maximum pause between two faults, in ms. */
  readonly #pauseMsMax: number;
  #isOver = false;
  count = 0;

  constructor(victims: Omit<Victims, 'isOver'>, pauseMsMax: number) {
    this.#victims = { ...victims, isOver: () => this.#isOver };
    this.#pauseMsMax = pauseMsMax;
  }

  begin(): void {
    const { hosts, stage } = this.#victims;
    for (const host of hosts) {
      if (stage.dice.chance(1, 2)) continue;
      Object.assign(host.services.trouble, {
        startFails: 20,
        stopFails: 5,
        monitorFails: 5,
        hangs: 4,
      });
    }
    this.#next();
  }

  #next(): void {
    const { agenda, dice } = this.#victims.stage;
    const wait = drawInSimulation(dice, 10, dice.chance(1, 3) ? 1500 : this.#pauseMsMax);
    agenda.after(wait, () => {
      if (this.#isOver) return;
      this.count += 1;
      const host = pickInSimulationOrNone(dice, this.#victims.hosts);
      const { arbitrator } = this.#victims;
      if (arbitrator !== undefined && host !== undefined && dice.chance(1, 3))
        troubleArbitrator({ ...this.#victims, arbitrator }, host);
      else if (host !== undefined) drawFault(dice).cause(this.#victims, host);
      this.#next();
    });
  }

  /** Repairs all external faults and starts the nodes that are powered off or have no running daemon. */
  heal(): void {
    this.#isOver = true;
    const { hosts, network, power, stage } = this.#victims;
    recordEvent(stage, 'world', 'repairs network, disks, devices and agents; restores all power');
    network.heal();
    this.#victims.arbitrator?.start();
    power.mood = 'good';
    power.cutOff.clear();
    for (const host of hosts) {
      Object.assign(host.services.trouble, NO_TROUBLE);
      host.disk.isFull = false;
      host.disk.pace.msMax = 15;
      power.plug(host.name, true);
      power.switchOn(host.name);
      startAgain(host, drawInSimulation(stage.dice, 100, 3000));
    }
  }
}

function startAgain(host: SimulatedHost, waitMs: number): void {
  host.laterOnMachine(waitMs, () => {
    host.isStopped = false;
    host.startDaemon();
  });
}

const FAULTS: readonly Fault[] = [
  { weight: 10, cause: pullPlug },
  { weight: 10, cause: resetNode },
  { weight: 6, cause: killDaemon },
  { weight: 10, cause: interruptStart },
  { weight: 14, cause: freezeNode },
  { weight: 10, cause: cutOneWay },
  { weight: 12, cause: partition },
  { weight: 8, cause: flap },
  { weight: 10, cause: degrade },
  { weight: 5, cause: troubleDisk },
  { weight: 12, cause: troubleDevice },
  { weight: 5, cause: cutManagement },
  { weight: 8, cause: killService },
  { weight: 4, cause: blackout },
  { weight: 4, cause: stopAndStart },
];

function drawFault(dice: Prng): Fault {
  const total = FAULTS.reduce((sum, { weight }) => sum + weight, 0);
  let left = dice.below(total);
  for (const fault of FAULTS) {
    if (left < fault.weight) return fault;
    left -= fault.weight;
  }
  return { weight: 0, cause: freezeNode };
}

function pullPlug({ stage, power }: Victims, host: SimulatedHost): void {
  const length = drawInSimulation(stage.dice, 500, 30_000);
  host.tell(`is unplugged for ${length} ms`);
  power.plug(host.name, false);
  stage.agenda.after(length, () => {
    power.plug(host.name, true);
  });
}

function resetNode(_: Victims, host: SimulatedHost): void {
  if (!host.isPowered()) return;
  host.tell('panics and resets');
  host.reset();
}

function killDaemon({ stage }: Victims, host: SimulatedHost): void {
  host.crashDaemon();
  startAgain(
    host,
    pickInSimulation(stage.dice, [
      drawInSimulation(stage.dice, 10, 900),
      drawInSimulation(stage.dice, 900, 20_000),
    ]),
  );
}

/**
 * Crashes the next daemon that is starting a service and restarts it immediately, as a service manager would.
 * Meanwhile, an operator may put its node on standby so that the service must move.
 */
function interruptStart(victims: Victims, host: SimulatedHost): void {
  const { stage, hosts, isOver } = victims;
  const { agenda, dice } = stage;
  const look = (left: number): void => {
    if (isOver() || left === 0) return;
    const busy = hosts.find(({ agents, daemon }) => daemon !== undefined && agents.isStarting());
    if (busy === undefined) {
      agenda.after(LOOK_MS, () => {
        look(left - 1);
      });
      return;
    }
    busy.crashDaemon();
    startAgain(busy, drawInSimulation(dice, 10, 100));
    if (busy === host) return;
    const standby = {
      name: 'standby',
      value: 'on',
      lifetime: 'forever',
      user: 'simulated',
    } as const;
    const id = `standby-${agenda.count()}`;
    host.request(id, { kind: 'set-attribute', node: busy.name, ...standby });
  };
  look(LOOKS);
}

/** Freezes a node for a time that may be shorter or longer than the token timeout. */
function freezeNode({ stage }: Victims, host: SimulatedHost): void {
  const { dice } = stage;
  host.freeze(
    pickInSimulation(dice, [
      drawInSimulation(dice, 50, 900),
      drawInSimulation(dice, 900, 4000),
      drawInSimulation(dice, 4000, 20_000),
    ]),
  );
}

function cutOneWay({ stage, hosts, network }: Victims, host: SimulatedHost): void {
  const peer = pickInSimulationOrNone(
    stage.dice,
    hosts.filter((each) => each !== host),
  );
  if (peer === undefined) return;
  const length = drawLength(stage.dice);
  recordEvent(
    stage,
    'network',
    `drops all traffic from ${host.name} to ${peer.name} for ${length} ms`,
  );
  network.cut(host.id, peer.id, length);
}

function partition({ stage, hosts, network }: Victims, host: SimulatedHost): void {
  const { dice } = stage;
  const left: NodeId[] = [host.id];
  const right: NodeId[] = [];
  for (const each of hosts) {
    if (each !== host) (dice.chance(1, 2) ? left : right).push(each.id);
  }
  const length = drawLength(dice);
  recordEvent(
    stage,
    'network',
    `splits into ${left.join(' ')} and ${right.join(' ')} for ${length} ms`,
  );
  network.partition([left, right], length);
}

/**
 * Repeatedly partitions the network so that rings break while they are forming and their members end up in different
 * rings.
 */
function flap(victims: Victims, host: SimulatedHost): void {
  const { stage, hosts, network } = victims;
  const { dice } = stage;
  const times = drawInSimulation(dice, 3, 8);
  recordEvent(stage, 'network', `flaps ${times} times`);
  let at = 0;
  for (let count = 0; count < times; count += 1) {
    at += drawInSimulation(dice, 200, 2500);
    const left = hosts.filter((each) => each === host || dice.chance(1, 2)).map(({ id }) => id);
    const right = hosts.map(({ id }) => id).filter((id) => !left.includes(id));
    const length = drawInSimulation(dice, 300, 3000);
    stage.agenda.after(at, () => {
      if (victims.isOver()) return;
      network.partition([left, right], length);
    });
  }
}

function degrade({ stage, hosts, network }: Victims, host: SimulatedHost): void {
  const { dice } = stage;
  const delayMsMin = drawInSimulation(dice, 1, 20);
  const quality: SimulatedLinkQuality = {
    lossPerMille: drawInSimulation(dice, 0, 300),
    duplicatePerMille: drawInSimulation(dice, 0, 100),
    delayMsMin,
    delayMsMax: delayMsMin + drawInSimulation(dice, 1, 80),
  };
  recordEvent(
    stage,
    'network',
    `links from ${host.name}: ${quality.lossPerMille}/1000 packets lost, up to ${quality.delayMsMax} ms delay`,
  );
  for (const peer of hosts) if (peer !== host) network.degrade(host.id, peer.id, quality);
}

function drawLength(dice: Prng): number {
  return pickInSimulation(dice, [
    drawInSimulation(dice, 100, 1500),
    drawInSimulation(dice, 1500, 30_000),
  ]);
}

function troubleDisk({ stage }: Victims, host: SimulatedHost): void {
  const isFull = stage.dice.chance(1, 2);
  const length = drawInSimulation(stage.dice, 500, 15_000);
  host.tell(`disk is ${isFull ? 'full' : 'slow'} for ${length} ms`);
  if (isFull) host.disk.isFull = true;
  else host.disk.pace.msMax = drawInSimulation(stage.dice, 100, 2500);
  stage.agenda.after(length, () => {
    host.disk.isFull = false;
    host.disk.pace.msMax = 15;
  });
}

function troubleDevice({ stage, power }: Victims): void {
  const { dice } = stage;
  const mood: SimulatedDeviceMood = pickInSimulation(dice, [
    'slow',
    'silent',
    'lying',
    'failing',
    'good',
  ]);
  recordEvent(stage, 'pdu', `is now ${mood}`);
  power.mood = mood;
}

function cutManagement({ stage, power }: Victims, host: SimulatedHost): void {
  const length = drawInSimulation(stage.dice, 2000, 30_000);
  host.tell(`cannot reach the fence devices for ${length} ms`);
  const { name }: { name: NodeName } = host;
  power.cutOff.add(name);
  stage.agenda.after(length, () => {
    power.cutOff.delete(name);
  });
}

function killService({ stage }: Victims, host: SimulatedHost): void {
  const resource = pickInSimulationOrNone(stage.dice, host.services.running());
  if (resource === undefined) return;
  host.tell(`${resource} crashes`);
  host.services.kill(resource);
}

/** Cuts power to all nodes at once and restores power to each node at a random time. */
function blackout({ stage, hosts, power }: Victims): void {
  recordEvent(stage, 'world', 'blackout');
  for (const host of hosts) {
    power.plug(host.name, false);
    stage.agenda.after(drawInSimulation(stage.dice, 500, 12_000), () => {
      power.plug(host.name, true);
    });
  }
}

function stopAndStart({ stage }: Victims, host: SimulatedHost): void {
  host.tell('an operator stops the daemon');
  host.request(`stop-${stage.agenda.count()}`, { kind: 'stop' });
  startAgain(host, drawInSimulation(stage.dice, 20_000, 60_000));
}
