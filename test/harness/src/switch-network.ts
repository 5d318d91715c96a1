/**
 * A network switch in a separate network namespace. Commands run in that namespace act as hosts outside the cluster.
 */
import { spawnSync } from 'node:child_process';

const NET = '10.78.0';

export type SwitchNetwork = {
  readonly name: string;
  /** IP address of processes that run in the switch's namespace. */
  readonly outside: string;
  /** Command prefix that runs a command in the switch's namespace. */
  readonly enter: readonly string[];
  readonly close: () => void;
};

export function networkAddress(host: number): string {
  return `${NET}.${host}`;
}

const BRIDGE_ADDRESS = '02:00:00:00:00:fe';

let made = 0;

export function makeSwitchNetwork(): SwitchNetwork {
  made += 1;
  const name = `hf-agents-${process.pid}-${made}`;
  const outside = networkAddress(254);
  const close = (): void => {
    process.off('exit', close);
    spawnSync('ip', ['netns', 'del', name]);
  };
  process.on('exit', close);
  // Without a fixed MAC address, the bridge changes its address when a machine is removed and is then unreachable
  // from the other machines for up to a minute.
  const steps = [
    `netns add ${name}`,
    `-n ${name} link set lo up`,
    `-n ${name} link add br0 address ${BRIDGE_ADDRESS} type bridge`,
    `-n ${name} address add ${outside}/24 dev br0`,
    `-n ${name} link set br0 up`,
  ];
  for (const step of steps) {
    const { status, stderr } = spawnSync('ip', step.split(' '), { encoding: 'utf8' });
    if (status === 0) continue;
    close();
    throw new Error(`ip ${step}: ${stderr.trim()}`);
  }
  return { name, outside, enter: ['nsenter', `--net=/run/netns/${name}`], close };
}
