/** Encodes and decodes the chassis status and power control commands (IPMI v2.0 §28.2, §28.3). */
import { readByte, ipmiBytes } from './bytes.ts';
import { type IpmiCommand, IPMI_COMMAND } from './message.ts';

export type ChassisPowerVerb = 'off' | 'on' | 'cycle' | 'reset';

const CONTROL: Readonly<Record<ChassisPowerVerb, number>> = { off: 0, on: 1, cycle: 2, reset: 3 };
const POWER_ON = 0x01;

/** The status reported by the chassis. */
export type ChassisStatus = {
  readonly power: 'on' | 'off';
  /** Conditions that may prevent power-on, such as an overload, a power supply fault or an open interlock. */
  readonly troubles: readonly string[];
};

export const CHASSIS_STATUS_COMMAND: IpmiCommand = {
  ...IPMI_COMMAND.chassisStatus,
  data: new Uint8Array(),
};

/** Returns a command that switches the power immediately, without involving the operating system. */
export function chassisPowerCommand(verb: ChassisPowerVerb): IpmiCommand {
  return { ...IPMI_COMMAND.chassisControl, data: ipmiBytes(CONTROL[verb]) };
}

/** Returns the power action of a Chassis Control request, or undefined if it is not supported. */
export function readChassisControl(data: Uint8Array): ChassisPowerVerb | undefined {
  const wanted = readByte(data, 0) & 0x0f;
  const verbs: readonly ChassisPowerVerb[] = ['off', 'on', 'cycle', 'reset'];
  return data.length === 1 ? verbs.find((verb) => CONTROL[verb] === wanted) : undefined;
}

const TROUBLES: readonly (readonly [number, string])[] = [
  [0x02, 'power overload'],
  [0x04, 'interlock open'],
  [0x08, 'power fault'],
  [0x10, 'power control fault'],
];

/** Parses a Get Chassis Status response. Returns undefined if it is too short. */
export function readChassisStatus(data: Uint8Array): ChassisStatus | undefined {
  if (data.length < 3) return undefined;
  const state = readByte(data, 0);
  return {
    power: (state & POWER_ON) === 0 ? 'off' : 'on',
    troubles: TROUBLES.filter(([bit]) => (state & bit) !== 0).map(([, words]) => words),
  };
}

/** Encodes a chassis status with the given power state and no last event, interlock or front panel lockout. */
export function writeChassisStatus(power: 'on' | 'off'): Uint8Array {
  // Bits 6:5 are the power restore policy (11b means unknown).
  return ipmiBytes((power === 'on' ? POWER_ON : 0) | 0x60, 0, 0);
}
