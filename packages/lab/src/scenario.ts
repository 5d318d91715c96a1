/**
 * Parses a scenario file, which defines machines, the devices that power or control them, and a script of timed
 * events.
 */
import { fail, isRecord, ok, parseDuration, parseJsonText, type Result } from '@holdfast/base';
import { type DeviceKind, findDeviceKind } from './faces.ts';
import { NO_DEVICE_FAULTS, readDeviceFaults } from './faults.ts';
import * as field from './fields.ts';
import { type MachineConfig, SUPPLY_CONDITIONS, type SupplyCondition } from './machine.ts';

export type DeviceConfig = {
  readonly name: string;
  readonly kind: string;
  readonly address: string;
  readonly port: number;
  /** For each outlet, the machine that it powers, or null. Empty for devices that operate a power button. */
  readonly feeds: readonly (string | null)[];
  /** Whether the outlets operate power buttons, as a hypervisor does, instead of feeding power supplies. */
  readonly buttons?: boolean;
  /** The machine whose power button the device operates. */
  readonly machine: string | undefined;
  /** The machine that powers the device. The device stops when that machine loses standby power. */
  readonly poweredBy: string | undefined;
  /** Whether the device's outlets are on when the lab starts. */
  readonly on: boolean;
  readonly fields: field.Fields;
};

/** An action that runs `afterMs` milliseconds after the lab starts. */
export type ScriptStep = { readonly afterMs: number } & (
  | { readonly kind: 'fault'; readonly device: string; readonly fault: field.Fields }
  | {
      readonly kind: 'switch';
      readonly device: string;
      readonly outlet: number;
      readonly command: 'on' | 'off' | 'reboot';
    }
  | {
      readonly kind: 'supply';
      readonly device: string;
      readonly outlet: number;
      readonly condition: SupplyCondition;
    }
  | { readonly kind: 'press'; readonly machine: string; readonly button: 'on' | 'off' | 'reset' }
);

export type LabScenario = {
  readonly name: string;
  /** The directory for logs, state and the control socket, relative to the scenario file. */
  readonly folder: string;
  /** The mark carried by every process of every machine. If undefined, a random mark is used. */
  readonly mark: string | undefined;
  readonly machines: readonly MachineConfig[];
  readonly devices: readonly DeviceConfig[];
  readonly script: readonly ScriptStep[];
};

const MACHINES_MAX = 64;
const STEPS_MAX = 10_000;

/** Parses and validates a scenario. An error is one sentence that names the location, the value and the fix. */
export function readLabScenario(json: string): Result<LabScenario, string> {
  const parsed = parseJsonText(json);
  if (!parsed.ok) return fail(`the scenario ${parsed.fault}`);
  const top = field.readFields(parsed.value, 'the scenario', {
    name: { check: field.nameField },
    folder: { check: field.textField, default: undefined },
    mark: { check: field.nameField, default: undefined },
    machines: { check: field.listField },
    devices: { check: field.listField },
    script: { check: field.listField, default: [] },
  });
  if (!top.ok) return top;
  const { name, folder, mark } = top.value;
  const machines = each(top.value['machines'], 'machines', readMachine, MACHINES_MAX);
  if (!machines.ok) return machines;
  const devices = each(top.value['devices'], 'devices', readDevice, MACHINES_MAX);
  if (!devices.ok) return devices;
  const script = each(top.value['script'], 'script', readStep, STEPS_MAX);
  if (!script.ok) return script;
  const read: LabScenario = {
    name: field.textOrEmpty(name),
    folder: folder === undefined ? `${field.textOrEmpty(name)}.lab` : field.textOrEmpty(folder),
    mark: mark === undefined ? undefined : field.textOrEmpty(mark),
    machines: machines.value,
    devices: devices.value,
    script: script.value,
  };
  const wrong = firstWrongName(read);
  return wrong === undefined ? ok(read) : fail(wrong);
}

function each<Read>(
  value: unknown,
  what: string,
  read: (value: unknown, place: string) => Result<Read, string>,
  most: number,
): Result<Read[], string> {
  const values = Array.isArray(value) ? (value as unknown[]) : [];
  if (values.length > most)
    return fail(`${what}: ${values.length} entries exceed the limit of ${most}`);
  const made: Read[] = [];
  for (const [index, one] of values.entries()) {
    const result = read(one, `${what}[${index}]`);
    if (!result.ok) return result;
    made.push(result.value);
  }
  return ok(made);
}

function readMachine(value: unknown, place: string): Result<MachineConfig, string> {
  const read = field.readFields(value, place, {
    name: { check: field.nameField },
    command: { check: field.textListField, default: undefined },
    environment: { check: field.textTableField, default: undefined },
    directory: { check: field.textField, default: undefined },
    forgets: { check: field.textListField, default: undefined },
    stateFile: { check: field.textField, default: undefined },
    restore: { check: field.oneOfField('on', 'off', 'last'), default: 'on' },
    holdUpMs: { check: field.integerField(0, 600_000), default: undefined },
  });
  if (!read.ok) return read;
  const { command, stateFile } = read.value;
  if (command !== undefined && stateFile !== undefined) {
    return fail(`${place} has both command and stateFile; specify only one`);
  }
  // All fields were validated above.
  return ok(read.value as MachineConfig);
}

const COMMON = {
  name: { check: field.nameField },
  kind: { check: field.textField },
  address: { check: field.textField, default: '127.0.0.1' },
  port: { check: field.portField },
  poweredBy: { check: field.nameField, default: undefined },
} as const;

function readDevice(value: unknown, place: string): Result<DeviceConfig, string> {
  if (!isRecord(value)) return fail(`${place} must be a JSON object`);
  const kind = findDeviceKind(String(value['kind']));
  if (!kind.ok) return fail(`${place}: ${kind.fault}`);
  const driven = drivenFields(kind.value);
  const read = field.readFields(value, place, { ...COMMON, ...driven, ...kind.value.fields });
  if (!read.ok) return read;
  const conflict = kind.value.findConflict?.(read.value);
  if (conflict !== undefined) return fail(`${place}: ${conflict}`);
  const { name, address, port, poweredBy, machine, feeds, on } = read.value;
  return ok({
    name: String(name),
    kind: String(value['kind']),
    address: String(address),
    port: Number(port),
    feeds: Array.isArray(feeds) ? (feeds as (string | null)[]) : [],
    machine: typeof machine === 'string' ? machine : undefined,
    poweredBy: typeof poweredBy === 'string' ? poweredBy : undefined,
    buttons: read.value['buttons'] === true,
    on: on !== false,
    fields: Object.fromEntries(
      Object.keys(kind.value.fields).map((field) => [field, read.value[field]]),
    ),
  });
}

function drivenFields({ drives }: DeviceKind): Readonly<Record<string, field.FieldSpec>> {
  if (drives === 'machine') return { machine: { check: field.nameField } };
  return {
    feeds: {
      check: (value) =>
        Array.isArray(value) &&
        value.every((one) => one === null || field.nameField(one) === undefined)
          ? undefined
          : 'a list with a machine name or null for each outlet',
    },
    buttons: { check: field.flagField, default: false },
    on: { check: field.flagField, default: true },
  };
}

function readStep(value: unknown, place: string): Result<ScriptStep, string> {
  const read = field.readFields(value, place, {
    after: { check: field.textField },
    device: { check: field.nameField, default: undefined },
    fault: { check: field.anyField, default: undefined },
    outlet: { check: field.integerField(1, 1024), default: undefined },
    switch: { check: field.oneOfField('on', 'off', 'reboot'), default: undefined },
    supply: { check: field.oneOfField(...SUPPLY_CONDITIONS), default: undefined },
    machine: { check: field.nameField, default: undefined },
    press: { check: field.oneOfField('on', 'off', 'reset'), default: undefined },
  });
  if (!read.ok) return read;
  const after = parseDuration(String(read.value['after']));
  if (!after.ok) return fail(`${place}: after must be a duration, such as 2s or 500ms`);
  const afterMs: number = after.value;
  const { device, fault, machine, press } = read.value;
  if (device !== undefined && isRecord(fault)) {
    const faults = readDeviceFaults(NO_DEVICE_FAULTS, fault);
    if (!faults.ok) return fail(`${place}: ${faults.fault}`);
    return ok({ afterMs, kind: 'fault', device: field.textOrEmpty(device), fault });
  }
  const outletStep = readOutletStep(afterMs, read.value);
  if (outletStep !== undefined) return ok(outletStep);
  if (machine !== undefined && press !== undefined) {
    const button = press as 'on' | 'off' | 'reset';
    return ok({ afterMs, kind: 'press', machine: field.textOrEmpty(machine), button });
  }
  return fail(
    `${place} must specify one of these combinations: device and fault; device, outlet and switch; device, outlet and supply; or machine and press`,
  );
}

/** Returns the step that acts on one outlet, or undefined if the validated fields describe no such step. */
function readOutletStep(afterMs: number, fields: field.Fields): ScriptStep | undefined {
  const { device, outlet, switch: command, supply } = fields;
  if (device === undefined || outlet === undefined) return undefined;
  const target = { afterMs, device: field.textOrEmpty(device), outlet: Number(outlet) };
  if (command !== undefined)
    return { ...target, kind: 'switch', command: command as 'on' | 'off' | 'reboot' };
  if (supply === undefined) return undefined;
  return { ...target, kind: 'supply', condition: supply as SupplyCondition };
}

/** Returns an error for the first name that is duplicated or that refers to an undefined machine or device. */
function firstWrongName({ machines, devices, script }: LabScenario): string | undefined {
  const known = new Set<string>();
  for (const { name } of [...machines, ...devices]) {
    if (known.has(name)) return `duplicate name ${name}`;
    known.add(name);
  }
  const isMachine = (name: string): boolean => machines.some((machine) => machine.name === name);
  for (const device of devices) {
    const named = [...device.feeds, device.machine, device.poweredBy];
    const missing = named.find((name) => typeof name === 'string' && !isMachine(name));
    if (missing !== undefined) return `${device.name} refers to unknown machine ${String(missing)}`;
  }
  for (const [index, step] of script.entries()) {
    const place = `script[${index}]`;
    if (step.kind === 'press') {
      if (!isMachine(step.machine)) return `${place} refers to unknown machine ${step.machine}`;
      continue;
    }
    if (!devices.some(({ name }) => name === step.device)) {
      return `${place} refers to unknown device ${step.device}`;
    }
  }
  return undefined;
}
