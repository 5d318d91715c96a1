/** Simulated machines on a network switch, run by `holdfast lab`. Machine N is powered by outlet N of a PDU. */
import { readProcessStat } from '@holdfast/base/processes';
import type { LabStatus } from '@holdfast/lab';
import { type PowerLab, startPowerLab } from './power-lab.ts';
import { networkAddress, type SwitchNetwork } from './switch-network.ts';

/** Gives a machine its own network, PID, UTS and mount namespaces. */
export const UNSHARE_MACHINE: readonly string[] =
  'unshare --mount --uts --ipc --net --pid --fork --kill-child --mount-proc'.split(' ');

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
  /** Additional scenario fields of the PDU, such as `metered`. */
  readonly pdu?: object | undefined;
};

export type MachineLab = {
  /** Returns the PID of the machine's init process, or undefined while the machine is powered off. */
  readonly pidOf: (machine: string) => Promise<number | undefined>;
  /** Simulates a power loss. */
  readonly cutPower: (machine: string) => Promise<void>;
  readonly switchOn: (machine: string) => Promise<void>;
  /** Sends a request to the lab. The PDU's name is `pdu`. */
  readonly request: PowerLab['request'];
  readonly end: () => Promise<void>;
};

/** Starts the lab, which powers on the machines and the PDU. */
export function startMachineLab(scenario: MachineLabScenario): MachineLab {
  const { folder, network, machines } = scenario;
  const lab = startPowerLab(folder, network.enter, labConfiguration(scenario));
  const switchOutlet = async (machine: string, command: 'on' | 'off'): Promise<void> => {
    const outlet = machines.indexOf(machine) + 1;
    await lab.request({ do: 'switch', device: 'pdu', outlet, command });
  };
  return {
    pidOf: async (machine) => {
      // The control socket does not respond while the lab is starting.
      const status = await lab.request({ do: 'status' }).catch(() => undefined);
      const found = (status as LabStatus | undefined)?.machines.find(
        ({ name }) => name === machine,
      );
      return found?.pid ?? undefined;
    },
    cutPower: (machine) => switchOutlet(machine, 'off'),
    switchOn: (machine) => switchOutlet(machine, 'on'),
    request: lab.request,
    end: lab.stop,
  };
}

/** The lab scans all processes of the host for each status request, so a PID is reused while its process is alive. */
export function withCachedPids(lab: MachineLab): MachineLab {
  const known = new Map<string, { readonly pid: number; readonly started: string }>();
  return {
    ...lab,
    pidOf: async (machine) => {
      const last = known.get(machine);
      if (last !== undefined && readStartTime(last.pid) === last.started) return last.pid;
      const pid = await lab.pidOf(machine);
      const started = pid === undefined ? undefined : readStartTime(pid);
      if (pid !== undefined && started !== undefined) known.set(machine, { pid, started });
      return pid;
    },
    cutPower: async (machine) => {
      await lab.cutPower(machine);
      known.delete(machine);
    },
  };
}

/** Returns undefined if the process has exited. */
function readStartTime(pid: number): string | undefined {
  const stat = readProcessStat(pid);
  if (stat === undefined || stat.hasExited) return undefined;
  return stat.startTime;
}

function labConfiguration(scenario: MachineLabScenario): object {
  const { name, network, machines, script, words, environment, pduPort, pdu } = scenario;
  const first = [...UNSHARE_MACHINE, 'sh', script];
  return {
    name,
    machines: machines.map((machine, index) => ({
      name: machine,
      command: [...first, machine, networkAddress(index + 1), network.name, ...words(machine)],
      environment,
    })),
    devices: [
      {
        name: 'pdu',
        kind: 'snmp',
        address: network.outside,
        port: pduPort,
        feeds: machines,
        ...pdu,
      },
    ],
  };
}

/**
 * Returns a command prefix that runs a command on the machine that the process `pid` has created with `unshare`. It
 * fails until that process has a child. Recent kernels would otherwise make the command the machine's init process, and
 * its exit would end the machine.
 */
export function enterMachine(pid: number): readonly string[] {
  const processes = `--pid=/proc/${pid}/ns/pid_for_children`;
  const guard = ['sh', '-c', `pgrep -P ${pid} >/dev/null && exec "$@"`, 'sh'];
  return [...guard, 'nsenter', `--target=${pid}`, '--mount', '--uts', '--ipc', '--net', processes];
}
