/** Configuration of a simulated BMC: users, privileges, cipher suites and session limits. */
import { isRecord } from '@holdfast/base';
import {
  type IpmiCipherSuite,
  PRIVILEGE_LEVEL,
  type IpmiPrivilege,
  IPMI_SECRET_BYTES,
  suiteById,
} from '@holdfast/ipmi';
import * as field from '../fields.ts';

export type SimulatedBmcUser = {
  readonly name: string;
  readonly password: string;
  readonly privilege: IpmiPrivilege;
  /** Maximum number of sessions for this user. Defaults to the limit of the BMC. */
  readonly sessions?: number;
};

export type SimulatedBmcConfig = {
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly users: readonly SimulatedBmcUser[];
  /** The BMC key K[G]. If undefined, each user's own key is used instead. */
  readonly kg: string | undefined;
  readonly suites: readonly IpmiCipherSuite[];
  readonly sessions: number;
  /** Idle time after which a session is closed. */
  readonly idleMs: number;
  /** Whether responses within a session carry a wrong checksum, as on Supermicro X9 boards. */
  readonly badChecksum: boolean;
};

const NAME_BYTES_MAX = 16;
const SESSIONS_MAX = 64;
const DEFAULT_SUITES = [3, 17];
/** The session inactivity timeout from the specification, §6.12.15. */
const DEFAULT_IDLE_MS = 60_000;
const DEFAULT_USERS: readonly SimulatedBmcUser[] = [
  { name: 'admin', password: 'secret', privilege: 'administrator' },
];

export const SIMULATED_BMC_FIELDS: Readonly<Record<string, field.FieldSpec>> = {
  users: { check: users, default: DEFAULT_USERS },
  kg: { check: secret, default: undefined },
  suites: { check: suites, default: DEFAULT_SUITES },
  sessions: { check: field.integerField(1, SESSIONS_MAX), default: 4 },
  idleMs: { check: field.integerField(1, 3_600_000), default: DEFAULT_IDLE_MS },
  badChecksum: { check: field.flagField, default: false },
};

/** Builds the configuration from `fields`, which must already be validated against `SIMULATED_BMC_FIELDS`. */
export function simulatedBmcConfig(
  place: Pick<SimulatedBmcConfig, 'name' | 'address' | 'port'>,
  fields: field.Fields,
): SimulatedBmcConfig {
  const ids = fields['suites'] as readonly number[];
  const kg = fields['kg'];
  return {
    name: place.name,
    address: place.address,
    port: place.port,
    users: fields['users'] as readonly SimulatedBmcUser[],
    kg: typeof kg === 'string' ? kg : undefined,
    suites: ids.map(suiteById).filter((suite) => suite !== undefined),
    sessions: Number(fields['sessions']),
    idleMs: Number(fields['idleMs']),
    badChecksum: fields['badChecksum'] === true,
  };
}

function suites(value: unknown): string | undefined {
  const isRight =
    Array.isArray(value) &&
    value.length > 0 &&
    value.every((id) => typeof id === 'number' && suiteById(id) !== undefined);
  return isRight ? undefined : 'a list of cipher suites chosen from 1, 2, 3, 6, 7, 8, 15, 16, 17';
}

function secret(value: unknown): string | undefined {
  return isWithin(value, IPMI_SECRET_BYTES)
    ? undefined
    : `a string of at most ${IPMI_SECRET_BYTES} bytes`;
}

function users(value: unknown): string | undefined {
  const isRight = Array.isArray(value) && value.length > 0 && value.every(isUser);
  return isRight
    ? undefined
    : `a list of users: name (at most ${NAME_BYTES_MAX} bytes), password (at most ${IPMI_SECRET_BYTES}), privilege (${Object.keys(PRIVILEGE_LEVEL).join(', ')}), and optionally sessions`;
}

function isUser(value: unknown): boolean {
  if (!isRecord(value)) return false;
  const { name, password, privilege, sessions } = value;
  return (
    isWithin(name, NAME_BYTES_MAX) &&
    isWithin(password, IPMI_SECRET_BYTES) &&
    typeof privilege === 'string' &&
    Object.hasOwn(PRIVILEGE_LEVEL, privilege) &&
    (sessions === undefined || field.integerField(1, SESSIONS_MAX)(sessions) === undefined)
  );
}

function isWithin(value: unknown, bytesMax: number): boolean {
  return typeof value === 'string' && Buffer.byteLength(value) <= bytesMax;
}
