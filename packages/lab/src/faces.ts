/** The device kinds available in a scenario, with their options and the functions that start them. */
import { fail, isRecord, ok, type Result } from '@holdfast/base';
import type { OutletBank } from './bank.ts';
import { SIMULATED_BMC_FIELDS, simulatedBmcConfig } from './bmc/config.ts';
import { startSimulatedBmc } from './bmc/server.ts';
import { type ConsoleConfig, ConsoleServer } from './console/server.ts';
import { findSimulatedPduFamily, SIMULATED_SNMP_FAMILIES } from './snmp/families.ts';
import * as field from './fields.ts';
import { startDeviceModule } from './module/server.ts';
import { REDFISH_FIELDS, type RedfishConfig } from './redfish/config.ts';
import { startRedfish } from './redfish/server.ts';
import { SMART_PLUG_FIELDS, startSmartPlug } from './smartplug/plug.ts';
import { AUTH_PROTOCOLS, PRIV_PROTOCOLS, type SnmpUser, startSnmpAgent } from './snmp/agent.ts';

export type DeviceServer = {
  close(): Promise<void>;
  /** Number of logged-in clients, if the device supports logins. */
  readonly sessions?: number;
};

export type DeviceKind = {
  /**
   * `outlets` if the device supplies power to machines, or `machine` if it operates one machine's power button, as a
   * BMC does.
   */
  readonly drives: 'outlets' | 'machine';
  /** The options that this device kind accepts in addition to name, kind, address and port. */
  readonly fields: Readonly<Record<string, field.FieldSpec>>;
  /** Returns an error message if options that are valid individually contradict each other. */
  readonly findConflict?: (fields: field.Fields) => string | undefined;
  /** Starts the device. `given` must already be validated against `fields`. Rejects if the port cannot be bound. */
  readonly open: (given: FaceGiven, bank: OutletBank) => Promise<DeviceServer>;
};

type FaceGiven = {
  readonly name: string;
  readonly address: string;
  readonly port: number;
  /** The lab's directory, in which a device can keep files. */
  readonly directory: string;
  readonly fields: field.Fields;
};

const LOGINS: field.FieldCheck = (value) =>
  Array.isArray(value) &&
  value.length > 0 &&
  value.every((each) => isRecord(each) && isText(each['name']) && isText(each['password']))
    ? undefined
    : 'a list of users, each with name and password';

const DEFAULT_LOGINS = [{ name: 'apc', password: 'apc' }];

const SNMP: DeviceKind = {
  drives: 'outlets',
  fields: {
    family: {
      check: field.oneOfField(...SIMULATED_SNMP_FAMILIES.map(({ name }) => name)),
      default: 'apc-rpdu',
    },
    readCommunity: { check: field.textField, default: 'public' },
    writeCommunity: { check: field.textField, default: 'private' },
    users: { check: snmpUsers, default: [] },
    metered: { check: field.flagField, default: false },
    meterLagMs: { check: field.integerField(0, 600_000), default: 0 },
  },
  findConflict: ({ family, metered, meterLagMs }) => {
    if (metered !== true)
      return meterLagMs === 0 ? undefined : 'meterLagMs requires "metered": true';
    const names = SIMULATED_SNMP_FAMILIES.filter(({ meter }) => meter).map(({ name }) => name);
    if (names.includes(String(family))) return undefined;
    return `family ${String(family)} has no metered outlets; use one of ${names.join(', ')}`;
  },
  open: (given, bank) => {
    const { fields } = given;
    const family = findSimulatedPduFamily(String(fields['family']));
    if (!family.ok) throw new Error(family.fault);
    return startSnmpAgent(
      {
        ...given,
        family: family.value,
        readCommunity: String(fields['readCommunity']),
        writeCommunity: String(fields['writeCommunity']),
        meterLagMs: fields['metered'] === true ? Number(fields['meterLagMs']) : undefined,
        // Already validated by `snmpUsers`.
        users: fields['users'] as readonly SnmpUser[],
      },
      bank,
    );
  },
};

const CONSOLE: DeviceKind = {
  drives: 'outlets',
  fields: {
    style: { check: field.oneOfField('command', 'menu'), default: 'command' },
    users: { check: LOGINS, default: DEFAULT_LOGINS },
    lockMs: { check: field.integerField(0, 3_600_000), default: 120_000 },
    sessions: { check: field.integerField(1, 100), default: 1 },
  },
  open: ({ name, address, port, fields }, bank) =>
    // The fields were validated by the checks above and have the same names as in `ConsoleConfig`.
    ConsoleServer.start({ name, address, port, ...fields } as ConsoleConfig, bank),
};

const REDFISH: DeviceKind = {
  drives: 'machine',
  fields: REDFISH_FIELDS,
  // The fields were validated against `REDFISH_FIELDS` and have the same names as in `RedfishConfig`.
  open: ({ fields, ...given }, bank) =>
    startRedfish({ ...given, ...fields } as RedfishConfig, bank),
};

const BMC: DeviceKind = {
  drives: 'machine',
  fields: SIMULATED_BMC_FIELDS,
  open: (given, bank) => startSimulatedBmc(simulatedBmcConfig(given, given.fields), bank),
};

const MODULE: DeviceKind = {
  drives: 'outlets',
  fields: {
    module: { check: field.textField },
    username: { check: field.textField, default: 'admin' },
    password: { check: field.textField, default: 'secret' },
  },
  open: ({ address, port, fields }, bank) => {
    const account = { username: String(fields['username']), password: String(fields['password']) };
    return startDeviceModule(String(fields['module']), { address, port, ...account }, bank);
  },
};

const FACES: Readonly<Record<string, DeviceKind>> = {
  snmp: SNMP,
  console: CONSOLE,
  redfish: REDFISH,
  bmc: BMC,
  smartplug: { drives: 'outlets', fields: SMART_PLUG_FIELDS, open: startSmartPlug },
  module: MODULE,
};

export function findDeviceKind(kind: string): Result<DeviceKind, string> {
  const found = Object.hasOwn(FACES, kind) ? FACES[kind] : undefined;
  if (found !== undefined) return ok(found);
  return fail(`unknown device kind ${kind}; valid kinds are ${Object.keys(FACES).join(', ')}`);
}

function snmpUsers(value: unknown): string | undefined {
  const what =
    'a list of users: name, access (read or write), auth and priv (protocol and a password of at least 8 characters)';
  if (!Array.isArray(value)) return what;
  return value.every(isSnmpUser) ? undefined : what;
}

function isSnmpUser(value: unknown): boolean {
  if (!isRecord(value) || !isText(value['name'])) return false;
  const { access, auth, priv } = value;
  if (access !== 'read' && access !== 'write') return false;
  if (auth === undefined) return priv === undefined;
  return isSecret(auth, AUTH_PROTOCOLS) && (priv === undefined || isSecret(priv, PRIV_PROTOCOLS));
}

function isSecret(value: unknown, protocols: readonly string[]): boolean {
  if (!isRecord(value)) return false;
  const { protocol, password } = value;
  return (
    typeof protocol === 'string' &&
    protocols.includes(protocol) &&
    typeof password === 'string' &&
    password.length >= 8
  );
}

function isText(value: unknown): boolean {
  return field.textField(value) === undefined;
}
