/** Sends SNMP requests to a device. Each request returns one value or an error message. */
import type { DeviceAnswer } from '@holdfast/agent';
import { fail, ok, timerDelayMs } from '@holdfast/base';
import snmp, { type Options, type Session, type User, type Varbind } from 'net-snmp';
import { protectedSnmpSocket, type SnmpSecurityLevel } from './protected-socket.ts';

/** SNMP credentials: a community, or an SNMPv3 user. */
export type SnmpCredentials =
  | { readonly version: '1' | '2c'; readonly community: string }
  | { readonly version: '3'; readonly user: User; readonly level: SnmpSecurityLevel };

export type SnmpTarget = {
  readonly ip: string;
  readonly udpPort: number;
  readonly credentials: SnmpCredentials;
  /** Whether version 1 is tried if version 2c gets no response. */
  readonly mayUseVersion1: boolean;
  /** Timeout for each attempt. */
  readonly timeoutMs: number;
  readonly retries: number;
  /** Ends a request and its retransmissions. */
  readonly signal: AbortSignal;
};

/** Maximum number of rows to read from an outlet column. No rack PDU has more. */
const ROWS_MAX = 1024;
const ROWS_AT_ONCE = 20;

const INTEGER_TYPES = [snmp.ObjectType.Integer, snmp.ObjectType.Gauge];

/** Returns the integer at `oid`, or an error if the object does not exist or has another type. */
export function getInteger(access: SnmpTarget, oid: string): Promise<DeviceAnswer<number>> {
  return ask(access, (session, done) => {
    session.get([oid], (error, varbinds) => {
      done(error === null ? integerOf(varbinds?.[0], oid) : fail(describe(error, access)));
    });
  });
}

type Numbers = { readonly integer: number; readonly others: readonly (number | undefined)[] };

/**
 * Reads the integer at `oid` and other numbers in one request. A missing one of the others is undefined, except with
 * SNMPv1, where the whole request fails.
 */
export function getNumbers(
  access: SnmpTarget,
  oid: string,
  others: readonly string[],
): Promise<DeviceAnswer<Numbers>> {
  return ask(access, (session, done) => {
    session.get([oid, ...others], (error, varbinds = []) => {
      const integer = error === null ? integerOf(varbinds[0], oid) : fail(describe(error, access));
      const numberAt = (other: string): number | undefined => {
        const value = varbinds.find((varbind) => varbind.oid === other)?.value;
        return typeof value === 'number' ? value : undefined;
      };
      done(integer.ok ? ok({ integer: integer.value, others: others.map(numberAt) }) : integer);
    });
  });
}

/** Returns true if the device has responded that it lacks an object of an SNMPv1 request. */
export function isMissingObject(failure: string): boolean {
  return /nosuchname/i.test(failure);
}

/**
 * Reads the objects at or after the OIDs. An object that the device lacks is undefined. With SNMPv1, all of them are
 * then undefined.
 */
export function readObjects(
  access: SnmpTarget,
  request: 'get' | 'getNext',
  oids: readonly string[],
): Promise<DeviceAnswer<readonly (Varbind | undefined)[]>> {
  return ask(access, (session, done) => {
    session[request]([...oids], (error, varbinds = []) => {
      if (error === null)
        done(ok(varbinds.map((each) => (snmp.isVarbindError(each) ? undefined : each))));
      else done(isMissingObject(error.message) ? ok([]) : fail(describe(error, access)));
    });
  });
}

export function setInteger(
  access: SnmpTarget,
  oid: string,
  value: number,
  isGauge = false,
): Promise<DeviceAnswer<void>> {
  const type = isGauge ? snmp.ObjectType.Gauge : snmp.ObjectType.Integer;
  return ask(access, (session, done) => {
    session.set([{ oid, type, value }], (error, varbinds) => {
      if (error !== null) {
        done(fail(describe(error, access)));
        return;
      }
      const taken = integerOf(varbinds?.[0], oid);
      done(taken.ok ? ok(undefined) : taken);
    });
  });
}

/** Returns the values in `column` as strings, keyed by the OID suffix after the column. */
export function getColumn(
  access: SnmpTarget,
  column: string,
): Promise<DeviceAnswer<ReadonlyMap<string, string>>> {
  return ask(access, (session, done) => {
    const rows = new Map<string, string>();
    const take = (varbinds: Varbind[]): void => {
      for (const varbind of varbinds) {
        if (snmp.isVarbindError(varbind) || rows.size >= ROWS_MAX) continue;
        rows.set(varbind.oid.slice(column.length + 1), String(varbind.value));
      }
    };
    session.subtree(column, ROWS_AT_ONCE, take, (error) => {
      done(error === null ? ok(rows) : fail(describe(error, access)));
    });
  });
}

function integerOf(varbind: Varbind | undefined, oid: string): DeviceAnswer<number> {
  if (varbind === undefined) return fail(`the device returned no value for ${oid}`);
  if (snmp.isVarbindError(varbind))
    return fail(`the device has no object ${oid} (${snmp.varbindError(varbind)})`);
  if (varbind.oid !== oid) return fail(`the device returned ${varbind.oid} instead of ${oid}`);
  if (!INTEGER_TYPES.includes(varbind.type) || typeof varbind.value !== 'number') {
    return fail(`the device returned a non-integer value for ${oid}`);
  }
  return ok(varbind.value);
}

/** Runs one request in its own session, so that responses cannot be mixed up. */
function ask<Value>(
  access: SnmpTarget,
  question: (session: Session, done: (answer: DeviceAnswer<Value>) => void) => void,
): Promise<DeviceAnswer<Value>> {
  const { signal } = access;
  const canceled = fail('the request was canceled');
  if (signal.aborted) return Promise.resolve(canceled);
  return new Promise((resolve) => {
    const session = open(access);
    let isOpen = true;
    const done = (answer: DeviceAnswer<Value>): void => {
      // Closing the session fails its pending request, which calls this function again.
      if (!isOpen) return;
      isOpen = false;
      signal.removeEventListener('abort', cancel);
      resolve(answer);
      session.close();
    };
    const cancel = (): void => {
      done(canceled);
    };
    signal.addEventListener('abort', cancel);
    session.on('error', (cause) => {
      done(fail(describe(cause, access)));
    });
    question(session, done);
  });
}

function open({ ip, udpPort, credentials, timeoutMs, retries }: SnmpTarget): Session {
  const level = credentials.version === '3' ? credentials.level : 0;
  const options: Options = {
    port: udpPort,
    version: VERSIONS[credentials.version],
    timeout: timerDelayMs(timeoutMs),
    retries,
    transport: ip.includes(':') ? 'udp6' : 'udp4',
    dgramModule: { createSocket: (kind) => protectedSnmpSocket(kind, udpPort, level) },
  };
  return credentials.version === '3'
    ? snmp.createV3Session(ip, credentials.user, options)
    : snmp.createSession(ip, credentials.community, options);
}

const VERSIONS = { '1': snmp.Version1, '2c': snmp.Version2c, '3': snmp.Version3 };

/** Maps the access errors that devices report to our messages. A wrong privacy key gets no response at all. */
const DENIALS: readonly (readonly [RegExp, string])[] = [
  [/wrong digest|does not match digest/i, 'login denied: wrong password or snmp_auth_prot'],
  [/unknown user/i, 'login denied: unknown user'],
  [
    /unsupported security level/i,
    'login denied: the device does not support this snmp_sec_level for the user',
  ],
  [
    /noaccess|authorizationerror/i,
    'permission denied: this community or user is not allowed to switch outlets',
  ],
];

function describe(
  error: Error,
  { ip, udpPort, timeoutMs, retries, credentials }: SnmpTarget,
): string {
  if (error.name === 'RequestTimedOutError') {
    const hint = credentials.version === '3' ? 'wrong privacy password' : 'wrong community';
    return `no response from ${ip} port ${udpPort} after ${retries + 1} attempts of ${timeoutMs} ms each (a ${hint} can also cause this)`;
  }
  const denial = DENIALS.find(([said]) => said.test(error.message));
  return `${ip}: ${denial?.[1] ?? error.message}`;
}
