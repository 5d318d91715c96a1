/** The demonstration's power devices: their types, addresses and outlet assignments. */
import { drbdMachineCommand } from '@holdfast/drbd-lab';
import { HOST_NUMBERS, type DemoNetwork } from './corosync-conf.ts';
import {
  absolutePath,
  bundledProgram,
  type DemoDirectory,
  type DemoNodeName,
  NODE_NAMES,
  PROJECT_DIRECTORY,
} from './paths.ts';
import { join } from 'node:path';

/**
 * Delays every boot but the first, which creates the file `$0`. A daemon that restarted at once would take this host's
 * CPU from the peer's takeover.
 */
const FIRMWARE = ['/bin/sh', '-c', '[ ! -e "$0" ] || sleep 2; : >"$0"; exec "$@"'];

/** The PDU names. Initially, only the first PDU powers the nodes. */
export type PduName = 'rack-pdu' | 'second-pdu' | 'old-pdu';

type Place = { readonly host: number; readonly port: number };

const PLACES: Readonly<Record<PduName, Place>> = {
  'rack-pdu': { host: 20, port: 1161 },
  'second-pdu': { host: 21, port: 1161 },
  'old-pdu': { host: 22, port: 2222 },
};
const BMC_PORT = 6230;
const BMC_HOST: Readonly<Record<DemoNodeName, number>> = { haone: 31, hatwo: 32 };

export const DEVICE_LOGINS = {
  writeCommunity: 'private',
  console: { name: 'apc', password: 'apc' },
  bmc: { name: 'admin', password: 'secret', privilege: 'administrator' },
} as const;

export function bmcOf(name: DemoNodeName): string {
  return `bmc-${name}`;
}

/** Returns the device's address as fence agent parameters: `ip=… ipport=…`. */
export function deviceAddressOptions(
  { devices }: DemoNetwork,
  device: PduName | DemoNodeName,
): string {
  const { host, port } =
    device === 'haone' || device === 'hatwo'
      ? { host: BMC_HOST[device], port: BMC_PORT }
      : PLACES[device];
  return `ip=${devices}.${host} ipport=${port}`;
}

/** Returns the lab scenario: two machines, each with a BMC and plugged into all three PDUs. */
export function labScenario(directory: DemoDirectory, net: DemoNetwork, mark: string): object {
  const place = (host: number, port: number): object => ({
    address: `${net.devices}.${host}`,
    port,
  });
  const pdu = (name: PduName, kind: object): object => ({
    name,
    ...kind,
    ...place(PLACES[name].host, PLACES[name].port),
    feeds: NODE_NAMES,
    on: false,
  });
  return {
    name: 'demo',
    folder: 'lab',
    mark,
    machines: NODE_NAMES.map((name) => ({
      name,
      directory: PROJECT_DIRECTORY,
      forgets: [absolutePath(join(directory.root(name), 'run'))],
      command: [
        ...FIRMWARE,
        absolutePath(join(directory.root(name), 'has-booted')),
        ...drbdMachineCommand(absolutePath(directory.root(name)), [
          ...[process.execPath, bundledProgram(directory, 'holdfastd')],
          ...['--root', directory.root(name), '--node', name],
          ...['--bind', `${net.prefix}.${HOST_NUMBERS[name]}`],
        ]),
      ],
    })),
    devices: [
      pdu('rack-pdu', { kind: 'snmp', writeCommunity: DEVICE_LOGINS.writeCommunity }),
      pdu('second-pdu', { kind: 'snmp', writeCommunity: DEVICE_LOGINS.writeCommunity }),
      pdu('old-pdu', { kind: 'console', users: [DEVICE_LOGINS.console] }),
      ...NODE_NAMES.map((name) => ({
        name: bmcOf(name),
        kind: 'bmc',
        ...place(BMC_HOST[name], BMC_PORT),
        machine: name,
        users: [DEVICE_LOGINS.bmc],
      })),
    ],
  };
}
