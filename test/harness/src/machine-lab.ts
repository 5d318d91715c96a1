/** Simulated machines on a network switch, run by `holdfast lab`. Machine N is powered by outlet N of a PDU. */
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { programPath } from '@holdfast/base/test/programs.js';
import { askLabControl, type LabStatus } from '@holdfast/lab';
import { networkAddress, type SwitchNetwork } from './switch-network.ts';

const PROGRAM = programPath('lab');
/** Gives a machine its own network, PID, UTS and mount namespaces. */
const UNSHARE = 'unshare --mount --uts --ipc --net --pid --fork --kill-child --mount-proc';
const SWITCH_MS_MAX = 20_000;

export type MachineLabScenario = {
  readonly name: string;
  /** Directory for the lab's files. */
  readonly folder: string;
  readonly network: SwitchNetwork;
  readonly machines: readonly string[];
  /**
   * Init process of each machine, run as `sh SCRIPT NAME ADDRESS SWITCH …` with the arguments from `words` appended.
   */
  readonly script: string;
  readonly words: (machine: string) => readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly pduPort: number;
};

export type MachineLab = {
  /** Returns the PID of the machine's init process, or undefined while the machine is powered off. */
  readonly pidOf: (machine: string) => Promise<number | undefined>;
  /** Simulates a power loss. */
  readonly cutPower: (machine: string) => Promise<void>;
  readonly switchOn: (machine: string) => Promise<void>;
  readonly end: () => Promise<void>;
};

/** Starts the lab, which powers on the machines and the PDU. */
export function startMachineLab(scenario: MachineLabScenario): MachineLab {
  const { folder, network, machines } = scenario;
  const file = join(folder, 'lab.json');
  const control = join(folder, 'lab/control.sock');
  writeFileSync(file, JSON.stringify(labConfiguration(scenario)));
  const [program = '', ...rest] = network.enter;
  const words = [...rest, process.execPath, PROGRAM, file, '--ends-with-parent'];
  const lab = spawn(program, words, { stdio: ['pipe', 'ignore', 'inherit'] });
  const switchOutlet = async (machine: string, command: 'on' | 'off'): Promise<void> => {
    const outlet = machines.indexOf(machine) + 1;
    await askLabControl(control, { do: 'switch', device: 'pdu', outlet, command }, SWITCH_MS_MAX);
  };
  return {
    pidOf: async (machine) => {
      // The control socket does not respond while the lab is starting.
      const status = await askLabControl(control, { do: 'status' }).catch(() => undefined);
      const found = (status as LabStatus | undefined)?.machines.find(
        ({ name }) => name === machine,
      );
      return found?.pid ?? undefined;
    },
    cutPower: (machine) => switchOutlet(machine, 'off'),
    switchOn: (machine) => switchOutlet(machine, 'on'),
    end: async () => {
      if (lab.exitCode !== null || lab.signalCode !== null) return;
      const ended = new Promise((resolve) => lab.once('exit', resolve));
      lab.stdin.end();
      await ended;
    },
  };
}

function labConfiguration(scenario: MachineLabScenario): object {
  const { name, network, machines, script, words, environment, pduPort } = scenario;
  const first = [...UNSHARE.split(' '), 'sh', script];
  return {
    name,
    folder: 'lab',
    machines: machines.map((machine, index) => ({
      name: machine,
      command: [...first, machine, networkAddress(index + 1), network.name, ...words(machine)],
      environment,
    })),
    devices: [
      { name: 'pdu', kind: 'snmp', address: network.outside, port: pduPort, feeds: machines },
    ],
  };
}

/** Returns a command prefix that runs a command on the machine whose init process is `pid`. */
export function enterMachine(pid: number): readonly string[] {
  const processes = `--pid=/proc/${pid}/ns/pid_for_children`;
  return ['nsenter', `--target=${pid}`, '--mount', '--uts', '--ipc', '--net', processes];
}
