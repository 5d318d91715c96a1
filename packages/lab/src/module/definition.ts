/** The interface of a device module, with which an agent's author adds a protocol to the lab, and its loader. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { errorMessage, fail, isRecord, ok, type Result } from '@holdfast/base';
import * as field from '../fields.ts';

/** The address and the account of a simulated device. */
export type DeviceAccess = {
  readonly address: string;
  readonly port: number;
  readonly username: string;
  readonly password: string;
};

/** The lab's side of a device module. Outlets are numbered from 1. */
export type DeviceHardware = {
  readonly outlets: readonly number[];
  readonly username: string;
  readonly password: string;
  /** The module's own data, such as session tokens. It is lost when the device restarts. */
  readonly memory: Record<string, unknown>;
  /** Checks and logs a login. */
  readonly login: (username: unknown, password: unknown) => boolean;
  /** Returns the state to report, or undefined if the outlet does not exist. */
  readonly power: (outlet: unknown) => 'on' | 'off' | undefined;
  /** Returns false if the device refuses the command, or if the outlet or the command does not exist. */
  readonly switch: (outlet: unknown, command: unknown) => boolean;
};

export type DeviceHttpRequest = {
  readonly method: string;
  readonly path: string;
  readonly query: Readonly<Record<string, string>>;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly body: string;
  /** The credentials of HTTP Basic authentication. */
  readonly username: string | undefined;
  readonly password: string | undefined;
};

/** A device implements exactly one of `http`, `line` and `datagram`. Their results are checked at run time. */
export type DeviceModule = {
  readonly http?: (request: DeviceHttpRequest, lab: DeviceHardware) => unknown;
  readonly line?: (text: string, lab: DeviceHardware, session: Record<string, unknown>) => unknown;
  readonly greeting?: string;
  readonly datagram?: (bytes: Buffer, lab: DeviceHardware) => unknown;
  readonly parameters?: (access: DeviceAccess) => Readonly<Record<string, string | number>>;
  readonly plug?: (outlet: number) => string | number;
};

const HANDLERS = ['http', 'line', 'datagram'] as const;
const FUNCTION: field.FieldSpec = {
  check: (value) => (typeof value === 'function' ? undefined : 'a function'),
  default: undefined,
};
const MEMBERS = {
  ...Object.fromEntries([...HANDLERS, 'parameters', 'plug'].map((name) => [name, FUNCTION])),
  greeting: { check: field.textField, default: undefined },
};

/** Imports and validates a device module. A relative path starts at the working directory. */
export async function loadDeviceModule(file: string): Promise<Result<DeviceModule, string>> {
  const place = `device module ${file}`;
  let exported: field.Fields;
  try {
    if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true)
      return fail(`${place} is not a file; specify a JavaScript file, such as ./device.js`);
    exported = (await import(pathToFileURL(resolve(file)).href)) as field.Fields;
  } catch (cause) {
    return fail(`${place} could not be loaded: ${errorMessage(cause)}`);
  }
  const { device } = exported;
  if (!isRecord(device))
    return fail(`${place} does not export a device; add export const device = { … }`);
  const read = field.readFields(device, place, MEMBERS);
  if (!read.ok) return read;
  if (HANDLERS.filter((name) => name in read.value).length !== 1)
    return fail(`${place} must define exactly one of ${HANDLERS.join(', ')}`);
  return ok(device);
}

/** Returns the parameters that direct a fence agent to the device, without the plug. */
export function deviceModuleParameters(
  device: DeviceModule,
  access: DeviceAccess,
): Record<string, string> {
  const { address, port, username, password } = access;
  const given = device.parameters?.(access) ?? { ip: address, ipport: port, username, password };
  return Object.fromEntries(Object.entries(given).map(([name, value]) => [name, String(value)]));
}

/** Returns the agent's name for an outlet. */
export function deviceModulePlug(device: DeviceModule, outlet: number): string {
  return String(device.plug?.(outlet) ?? outlet);
}
