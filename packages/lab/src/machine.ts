/**
 * A simulated machine. It runs while at least one of its power supplies has power and its power button is on. PDUs
 * feed the supplies. A BMC operates the button and runs as long as there is standby power.
 */
import { labNowMs } from './clock.ts';
import { type LabWorkload, makeWorkload, type WorkloadConfig } from './load.ts';
import { makeOutletMeter, type OutletMeter } from './meter.ts';
import { findLabProcesses, type LabProcess } from './processes.ts';

/** The load of a running machine, which its live power supplies share equally. */
const RUNNING_WATTS = 240;
/** The load of each live power supply while the machine is switched off. */
const STANDBY_WATTS = 8;

export type MachineConfig = WorkloadConfig & {
  readonly name: string;
  /**
   * The power restore policy: start, stay off, or resume the previous state when standby power returns. Defaults to
   * `on`.
   */
  readonly restore?: 'on' | 'off' | 'last';
  /** The time for which the machine keeps running after its last outlet has been switched off. Defaults to 0. */
  readonly holdUpMs?: number;
};

type MachineParts = {
  readonly config: MachineConfig;
  /** The lab's process mark. The machine's mark is `<mark>/<name>`. */
  readonly mark: string;
  readonly logPath: string;
  readonly onPower?: (power: 'on' | 'off') => void;
  readonly onExit: (how: string) => void;
};

export type MachinePower = 'on' | 'off';

/** A dead power supply neither draws nor delivers power, even if its outlet is on. */
export type SupplyCondition = 'dead' | 'working';

export const SUPPLY_CONDITIONS: readonly SupplyCondition[] = ['dead', 'working'];

type Supply = { input: MachinePower; condition: SupplyCondition; readonly meter: OutletMeter };

/** The connection from an outlet to one power supply. */
export type PowerFeed = {
  readonly machine: LabMachine;
  /**
   * Switches the supply and resolves when the change has taken effect. The machine stops when its last supply loses
   * power.
   */
  supply(power: MachinePower): Promise<void>;
  /**
   * Returns the current power state. Provided only if the machine can change state independently of the outlet, for
   * example through its power button.
   */
  readonly power?: () => MachinePower;
  /** The power supply at the end of the cord. A power button has none. */
  readonly unit?: {
    readonly condition: () => SupplyCondition;
    /** Breaks or repairs the supply, and resolves when the change has taken effect. */
    readonly setCondition: (condition: SupplyCondition) => Promise<void>;
    /** Returns the power that the supply drew `lagMs` milliseconds ago. */
    readonly watts: (lagMs: number) => number;
  };
};

/** A simulated machine. Owns its processes until it is powered off. */
export class LabMachine {
  readonly name: string;
  readonly mark: string;
  readonly #parts: MachineParts;
  readonly #load: LabWorkload;
  readonly #supplies: Supply[] = [];
  #button: MachinePower = 'on';
  #power: MachinePower = 'off';
  #pid: number | undefined;
  /** Set while the machine runs on the energy in its power supplies. */
  #draining: NodeJS.Timeout | undefined;
  #queue: Promise<void> = Promise.resolve();

  constructor(parts: MachineParts) {
    this.#parts = parts;
    this.name = parts.config.name;
    this.mark = `${parts.mark}/${this.name}`;
    this.#load = makeWorkload({ ...parts, mark: this.mark });
  }

  /** The power state, which is `off` only after all processes have terminated. */
  get power(): MachinePower {
    return this.#power;
  }

  /** A machine that is not connected to any outlet always has mains power. */
  get hasStandbyPower(): boolean {
    return (
      this.#supplies.length === 0 || this.#supplies.some(isLive) || this.#draining !== undefined
    );
  }

  get pid(): number | undefined {
    return this.#power === 'on' ? this.#pid : undefined;
  }

  processes(): LabProcess[] {
    return findLabProcesses(this.mark);
  }

  /** Adds a power supply, which is initially off. */
  feed(): PowerFeed {
    const supply: Supply = { input: 'off', condition: 'working', meter: makeOutletMeter() };
    this.#supplies.push(supply);
    return {
      machine: this,
      supply: (power) => this.#then(() => this.#changeSupply(supply, { input: power })),
      unit: {
        condition: () => supply.condition,
        setCondition: (condition) => this.#then(() => this.#changeSupply(supply, { condition })),
        watts: (lagMs) => supply.meter.wattsAt(labNowMs() - lagMs),
      },
    };
  }

  /** Returns the power button as a feed that a BMC can switch like an outlet. */
  button(): PowerFeed {
    return {
      machine: this,
      supply: (power) => this.press(power),
      power: () => this.#power,
    };
  }

  /** Presses a button, as a BMC does, and resolves when the action is complete. Does nothing without standby power. */
  press(button: MachinePower | 'reset'): Promise<void> {
    return this.#then(async () => {
      if (!this.hasStandbyPower) return;
      if (button !== 'reset') this.#button = button;
      else if (this.#power === 'on') await this.#cut();
      await this.#settle();
    });
  }

  /**
   * Starts a machine that is on mains power, for example at lab startup. A machine that is connected to outlets does
   * not start until they are switched on.
   */
  plugIn(): Promise<void> {
    return this.#then(() => this.#settle());
  }

  /** Kills all processes of the machine, regardless of its power supplies. */
  end(): Promise<void> {
    return this.#then(async () => {
      this.#stopDraining();
      if (this.#power === 'on') await this.#cut();
    });
  }

  async #changeSupply(supply: Supply, change: Partial<Supply>): Promise<void> {
    const hadPower = this.hasStandbyPower;
    Object.assign(supply, change);
    if (this.#supplies.some(isLive)) this.#stopDraining();
    else if (hadPower && change.input === 'off') this.#drain();
    const returns = !hadPower && isLive(supply);
    const { restore = 'on' } = this.#parts.config;
    if (returns && restore !== 'last') this.#button = restore;
    await this.#settle();
  }

  #drain(): void {
    const { holdUpMs = 0 } = this.#parts.config;
    if (holdUpMs === 0) return;
    this.#draining ??= setTimeout(() => {
      this.#stopDraining();
      void this.#then(() => this.#settle());
    }, holdUpMs);
  }

  #stopDraining(): void {
    clearTimeout(this.#draining);
    this.#draining = undefined;
  }

  async #settle(): Promise<void> {
    const wanted = this.hasStandbyPower ? this.#button : 'off';
    if (wanted === this.#power) return;
    if (wanted === 'off') {
      await this.#cut();
      return;
    }
    this.#pid = this.#load.start();
    this.#power = 'on';
    this.#parts.onPower?.('on');
  }

  async #cut(): Promise<void> {
    await this.#load.cut();
    this.#power = 'off';
    this.#parts.onPower?.('off');
  }

  #then(act: () => Promise<void>): Promise<void> {
    const done = this.#queue.then(act).then(() => {
      this.#recordLoad();
    });
    this.#queue = done.catch(() => undefined);
    return done;
  }

  /** Runs after each change, so that a meter reads zero only after the processes that the supply fed have terminated. */
  #recordLoad(): void {
    const live = this.#supplies.filter(isLive);
    const watts = this.#power === 'on' ? Math.round(RUNNING_WATTS / live.length) : STANDBY_WATTS;
    for (const supply of this.#supplies)
      supply.meter.record(isLive(supply) ? watts : 0, labNowMs());
  }
}

function isLive({ input, condition }: Supply): boolean {
  return input === 'on' && condition === 'working';
}
