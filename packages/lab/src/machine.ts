/**
 * A simulated machine. It runs while at least one of its power supplies has power and its power button is on. PDUs
 * feed the supplies. A BMC operates the button and runs as long as there is standby power.
 */
import { type LabWorkload, makeWorkload, type WorkloadConfig } from './load.ts';
import { findLabProcesses, type LabProcess } from './processes.ts';

export type MachineConfig = WorkloadConfig & {
  readonly name: string;
  /**
   * The power restore policy: start, stay off, or resume the previous state when standby power returns. Defaults to
   * `on`.
   */
  readonly restore?: 'on' | 'off' | 'last';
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
};

/** A simulated machine. Owns its processes until it is powered off. */
export class LabMachine {
  readonly name: string;
  readonly mark: string;
  readonly #parts: MachineParts;
  readonly #load: LabWorkload;
  readonly #supplies: MachinePower[] = [];
  #button: MachinePower = 'on';
  #power: MachinePower = 'off';
  #pid: number | undefined;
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
    return this.#supplies.length === 0 || this.#supplies.includes('on');
  }

  get pid(): number | undefined {
    return this.#power === 'on' ? this.#pid : undefined;
  }

  processes(): LabProcess[] {
    return findLabProcesses(this.mark);
  }

  /** Adds a power supply, which is initially off. */
  feed(): PowerFeed {
    const index = this.#supplies.push('off') - 1;
    return {
      machine: this,
      supply: (power) => this.#then(() => this.#supply(index, power)),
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
      if (this.#power === 'on') await this.#cut();
    });
  }

  async #supply(index: number, power: MachinePower): Promise<void> {
    const returns = power === 'on' && !this.#supplies.includes('on');
    this.#supplies[index] = power;
    const { restore = 'on' } = this.#parts.config;
    if (returns && restore !== 'last') this.#button = restore;
    await this.#settle();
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
    const done = this.#queue.then(act);
    this.#queue = done.catch(() => undefined);
    return done;
  }
}
