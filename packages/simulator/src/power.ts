/**
 * Simulates power outlets and the fence devices that switch them. A working device responds after it has completed
 * the action. When an outlet is off, everything on its node has stopped.
 */
import type { NodeName } from '@holdfast/base';
import { drawInSimulation, type SimulationContext, recordEvent } from './simulation-context.ts';
import type { FenceAgentRun } from '@holdfast/fencing';

export type SimulatedDeviceMood =
  | 'good'
  /** Works, but slowly. */
  | 'slow'
  /** Never responds, and may or may not perform the action. */
  | 'silent'
  /** Reports success without performing the action. Status queries still return the true power state. */
  | 'lying'
  | 'failing';

/** The planned behavior of one device. */
export type SimulatedDeviceTiming = {
  /** Time from the command until the outlet switches. */
  readonly workMsMin: number;
  readonly workMsMax: number;
  /** Time between the switching of the outlet and the response. */
  readonly backMsMax: number;
  /** Requests per thousand that are executed but get no response. */
  readonly mutePerMille: number;
  /** Requests per thousand that never reach the device. */
  readonly deafPerMille: number;
};

export type SimulatedDeviceAnswer = { readonly code: number; readonly output: string };

export type SimulatedPowerWatch = {
  /** The outlet was switched off while the node had power. */
  readonly onShot: (node: NodeName) => void;
  readonly onDown: (node: NodeName) => void;
  readonly onPower: (node: NodeName) => void;
  /** A device correctly reported that the node is off. */
  readonly onProof: (node: NodeName) => void;
};

type Supply = { isOn: boolean; isPlugged: boolean; offSince: number | undefined };

const DONE = { code: 0, output: '' };
const SAYS_OFF = { code: 2, output: 'Status: OFF' };
const SAYS_ON = { code: 0, output: 'Status: ON' };

export class SimulatedPower {
  readonly #stage: SimulationContext;
  readonly #watch: SimulatedPowerWatch;
  readonly #supplies = new Map<string, Supply>();
  /** Injected bug: a lying device also reports a false "off" status, which the cluster trusts. */
  readonly #statusLies: boolean;
  mood: SimulatedDeviceMood = 'good';
  /** Planned behavior by device. Devices without an entry follow `mood`. */
  timings: ReadonlyMap<string, SimulatedDeviceTiming> = new Map<string, SimulatedDeviceTiming>();
  /** Nodes whose management link to the devices is cut. */
  readonly cutOff = new Set<NodeName>();

  constructor(
    stage: SimulationContext,
    nodes: readonly NodeName[],
    watch: SimulatedPowerWatch,
    statusLies: boolean,
  ) {
    this.#stage = stage;
    this.#watch = watch;
    this.#statusLies = statusLies;
    for (const name of nodes)
      this.#supplies.set(name, { isOn: true, isPlugged: true, offSince: undefined });
  }

  isUp(node: NodeName): boolean {
    const supply = this.#supplies.get(node);
    return supply?.isOn === true && supply.isPlugged;
  }

  isOutletOn(node: NodeName): boolean {
    return this.#supplies.get(node)?.isOn === true;
  }

  /** Returns the time at which the outlet was switched off, or undefined if it is on. */
  offSince(node: NodeName): number | undefined {
    return this.#supplies.get(node)?.offSince;
  }

  isReachable(caller: NodeName): boolean {
    return !this.cutOff.has(caller) && this.mood !== 'silent' && this.mood !== 'failing';
  }

  /** Unplugs the node or plugs it back in. */
  plug(node: NodeName, isPlugged: boolean): void {
    this.#change(node, { isPlugged });
  }

  /** Runs a fence agent once. A silent device never calls `answer`. */
  run(caller: NodeName, run: FenceAgentRun, answer: (answer: SimulatedDeviceAnswer) => void): void {
    const { dice, agenda } = this.#stage;
    const { mood } = this;
    if (this.cutOff.has(caller) || (mood === 'silent' && dice.chance(1, 2))) return;
    const timing = this.timings.get(run.device);
    if (timing !== undefined) {
      this.#runTimed(timing, run, answer);
      return;
    }
    const workMs =
      mood === 'slow' ? drawInSimulation(dice, 2000, 12_000) : drawInSimulation(dice, 20, 600);
    const backMs =
      mood === 'slow' ? drawInSimulation(dice, 500, 3000) : drawInSimulation(dice, 1, 50);
    agenda.after(workMs, () => {
      const says = this.#carryOut(run, mood);
      if (mood === 'silent') return;
      agenda.after(backMs, () => {
        answer(says);
      });
    });
  }

  #runTimed(
    timing: SimulatedDeviceTiming,
    run: FenceAgentRun,
    answer: (answer: SimulatedDeviceAnswer) => void,
  ): void {
    const { dice, agenda } = this.#stage;
    if (dice.chance(timing.deafPerMille, 1000)) return;
    const isMute = dice.chance(timing.mutePerMille, 1000);
    const backMs = drawInSimulation(dice, 1, timing.backMsMax);
    agenda.after(drawInSimulation(dice, timing.workMsMin, timing.workMsMax), () => {
      const says = this.#carryOut(run, 'good');
      if (isMute) return;
      agenda.after(backMs, () => {
        answer(says);
      });
    });
  }

  switchOn(node: NodeName): void {
    this.#change(node, { isOn: true });
  }

  #carryOut(run: FenceAgentRun, mood: SimulatedDeviceMood): SimulatedDeviceAnswer {
    const node = run.plug as NodeName;
    if (!this.#supplies.has(node)) return { code: 1, output: `no outlet ${node}` };
    if (mood === 'failing') return { code: 1, output: 'the device reports an error' };
    const isLying = mood === 'lying';
    switch (run.action) {
      case 'off':
        if (!isLying) this.#change(node, { isOn: false });
        return DONE;
      case 'on':
        if (!isLying) this.#change(node, { isOn: true });
        return DONE;
      case 'status':
      case 'monitor': {
        if (isLying && this.#statusLies) return SAYS_OFF;
        if (this.isOutletOn(node)) return SAYS_ON;
        this.#watch.onProof(node);
        return SAYS_OFF;
      }
      default:
        return { code: 1, output: `unknown action ${run.action}` };
    }
  }

  #change(node: NodeName, change: Partial<Supply>): void {
    const supply = this.#supplies.get(node);
    if (supply === undefined) return;
    const wasUp = this.isUp(node);
    const wasOn = supply.isOn;
    Object.assign(supply, change);
    if (wasOn !== supply.isOn) this.#tellSwitched(node, supply);
    const isUp = this.isUp(node);
    if (wasUp && wasOn && !supply.isOn) this.#watch.onShot(node);
    if (wasUp && !isUp) this.#watch.onDown(node);
    if (!wasUp && isUp) this.#watch.onPower(node);
  }

  #tellSwitched(node: NodeName, supply: Supply): void {
    supply.offSince = supply.isOn ? undefined : this.#stage.agenda.now();
    recordEvent(this.#stage, 'pdu', `outlet ${node} is ${supply.isOn ? 'on' : 'off'}`);
  }
}
