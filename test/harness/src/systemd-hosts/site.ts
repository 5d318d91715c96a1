/** A site is a private network with the lab's power devices, which boot and kill the hosts. */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { eventually } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { askLabControl } from '@holdfast/lab';
import { stopProcess } from '../processes.ts';
import { SCRIPTS } from './layers.ts';
import { HOST_WAIT } from './shell.ts';

/** The first three octets of all addresses, until `moveToSubnet` is called. */
export const FIRST_SUBNET = '10.78.0';

/** The address of the PDU (APC, SNMP community `private`), and of clients. Host N is on outlet N. */
export const PDU_ADDRESS = '10.78.0.254';

export const hostAddress = (number: number): string => `10.78.0.${number}`;
export const bmcAddress = (number: number): string => `10.78.0.${200 + number}`;

/** A device in the format of the lab's scenarios, with an address in 10.78.0.0/24. */
export type SiteDevice = { readonly address: string } & Readonly<Record<string, unknown>>;

export type Site = {
  /** The first three octets of the current addresses. */
  subnet: string;
  readonly hasOwnKernels: boolean;
  /** The addresses in `FIRST_SUBNET` on which the devices listen. */
  readonly deviceAddresses: readonly string[];
  /** The path at which this process sees the site's /run/site. */
  readonly directory: string;
  /** Returns the command prefix for a host, or for `lab`. */
  readonly enter: (name: string) => readonly string[];
  readonly request: (request: object) => Promise<unknown>;
  readonly close: () => Promise<void>;
};

/** Translates an address in `FIRST_SUBNET` to the site's current subnet. */
export function currentAddress({ subnet }: Site, address: string): string {
  return address.replace(FIRST_SUBNET, subnet);
}

/** `variables` are those of boot.sh. */
export async function openSite(
  names: readonly string[],
  extraDevices: readonly SiteDevice[],
  variables: Readonly<Record<string, string>>,
): Promise<Site> {
  const lab = [process.execPath, programPath('lab')];
  const etcHosts = names.map((name, index) => `${hostAddress(index + 1)} ${name}`).join('\n');
  const machines = names.map((name, index) => ({
    name,
    command: ['bash', join(SCRIPTS, 'power.sh'), name, hostAddress(index + 1), ...lab],
    environment: { ...variables, ETC_HOSTS: etcHosts },
  }));
  const devices = [...standardDevices(names), ...extraDevices];
  const scenario = JSON.stringify({ name: 'site', folder: 'lab', machines, devices });
  const deviceAddresses = [...new Set(devices.map(({ address }) => address))];
  const addresses = deviceAddresses.join(' ');
  // In its own process group, the script survives Ctrl-C and cleans up after this process has exited.
  const child = spawn('bash', [join(SCRIPTS, 'site.sh'), scenario, addresses, ...lab], {
    detached: true,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  let line = '';
  createInterface({ input: child.stdout }).once('line', (text) => (line = text));
  const directory = (): string => `/proc/${parseInt(line, 10)}/root/run/site`;
  const control = (): string => join(directory(), 'lab/control.sock');
  const hasStarted = (): boolean => {
    if (child.exitCode !== null) throw new Error(`site.sh exited with code ${child.exitCode}`);
    return existsSync(control());
  };
  await eventually('the lab has started', hasStarted, { timeoutMs: HOST_WAIT.timeoutMs });
  const cgroup = line.replace(/^\d+ /, '');
  return {
    subnet: FIRST_SUBNET,
    hasOwnKernels: 'KERNEL' in variables,
    deviceAddresses,
    directory: directory(),
    enter: (name) => ['bash', join(SCRIPTS, 'enter.sh'), cgroup, name],
    request: (request) => askLabControl(control(), request, HOST_WAIT.timeoutMs),
    close: async () => {
      child.stdin.end();
      await stopProcess(child);
    },
  };
}

function standardDevices(names: readonly string[]): readonly SiteDevice[] {
  return [
    { name: 'pdu', kind: 'snmp', address: PDU_ADDRESS, port: 161, feeds: names },
    ...names.map((machine, index) => ({
      name: `bmc-${machine}`,
      kind: 'bmc',
      address: bmcAddress(index + 1),
      port: 623,
      machine,
    })),
  ];
}
