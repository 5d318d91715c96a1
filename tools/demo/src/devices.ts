/** The demonstration's power devices: their types, addresses and outlet assignments. */
import { DEMO_HOST_NUMBERS, type DemoNetwork } from './corosync-conf.ts';
import {
  DEMO_DAEMON_MAIN,
  type DemoFolder,
  type DemoNodeName,
  DEMO_NODE_NAMES,
  PROJECT_FOLDER,
} from './paths.ts';
import { join } from 'node:path';

/** The PDU names. Initially, only the first PDU powers the nodes. */
export type DemoPduName = 'rack-pdu' | 'second-pdu' | 'old-pdu';

type Place = { readonly host: number; readonly port: number };

const PLACES: Readonly<Record<DemoPduName, Place>> = {
  'rack-pdu': { host: 20, port: 1161 },
  'second-pdu': { host: 21, port: 1161 },
  'old-pdu': { host: 22, port: 2222 },
};
const BMC_PORT = 6230;
const BMC_HOST: Readonly<Record<DemoNodeName, number>> = { haone: 31, hatwo: 32 };

export const DEMO_DEVICE_LOGINS = {
  writeCommunity: 'private',
  console: { name: 'apc', password: 'apc' },
  bmc: { name: 'admin', password: 'secret', privilege: 'administrator' },
} as const;

export function demoBmcOf(name: DemoNodeName): string {
  return `bmc-${name}`;
}

/** Returns the device's address as fence agent parameters: `ip=… ipport=…`. */
export function demoDeviceAddressOptions(
  { devices }: DemoNetwork,
  device: DemoPduName | DemoNodeName,
): string {
  const { host, port } =
    device === 'haone' || device === 'hatwo'
      ? { host: BMC_HOST[device], port: BMC_PORT }
      : PLACES[device];
  return `ip=${devices}.${host} ipport=${port}`;
}

/** Returns the lab scenario: two machines, each with a BMC and plugged into all three PDUs. */
export function demoLabScenario(folder: DemoFolder, net: DemoNetwork, mark: string): object {
  const place = (host: number, port: number): object => ({
    address: `${net.devices}.${host}`,
    port,
  });
  const pdu = (name: DemoPduName, kind: object): object => ({
    name,
    ...kind,
    ...place(PLACES[name].host, PLACES[name].port),
    feeds: DEMO_NODE_NAMES,
    on: false,
  });
  return {
    name: 'demo',
    folder: 'lab',
    mark,
    machines: DEMO_NODE_NAMES.map((name) => ({
      name,
      directory: PROJECT_FOLDER,
      forgets: [join(PROJECT_FOLDER, folder.root(name), 'run')],
      command: [
        ...[process.execPath, DEMO_DAEMON_MAIN, '--root', folder.root(name), '--node', name],
        ...['--bind', `${net.prefix}.${DEMO_HOST_NUMBERS[name]}`],
      ],
    })),
    devices: [
      pdu('rack-pdu', { kind: 'snmp', writeCommunity: DEMO_DEVICE_LOGINS.writeCommunity }),
      pdu('second-pdu', { kind: 'snmp', writeCommunity: DEMO_DEVICE_LOGINS.writeCommunity }),
      pdu('old-pdu', { kind: 'console', users: [DEMO_DEVICE_LOGINS.console] }),
      ...DEMO_NODE_NAMES.map((name) => ({
        name: demoBmcOf(name),
        kind: 'bmc',
        ...place(BMC_HOST[name], BMC_PORT),
        machine: name,
        users: [DEMO_DEVICE_LOGINS.bmc],
      })),
    ],
  };
}
