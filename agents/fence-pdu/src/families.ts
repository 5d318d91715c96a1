/**
 * The supported PDU families: how each identifies itself, which OIDs report the power state of its outlets, and which
 * OIDs switch them.
 *
 * In an OID template, `{n}` is the outlet number, `{n-1}` and `{n+1}` are that number minus and plus one, `{u}` is
 * the unit, and `{b}` is the bank within the unit (a branch, infeed or input cord). Unit and bank are the leading
 * components of a plug such as `2:5` or `1:2:5`.
 */
import { fail, ok, type Result } from '@holdfast/base';

const ENTERPRISES = '1.3.6.1.4.1';
const APC = `${ENTERPRISES}.318`;
const EATON = `${ENTERPRISES}.534.6.6`;
const RARITAN = `${ENTERPRISES}.13742.6`;
const EMERSON = `${ENTERPRISES}.476.1.42`;
const TRIPPLITE = `${ENTERPRISES}.850`;
const SERVERTECH = `${ENTERPRISES}.1718`;
const CYBERPOWER = `${ENTERPRISES}.3808.1.1.3`;

type Order = { readonly oid: string; readonly value: number };

export type PduFamily = {
  readonly name: string;
  /** The sysObjectID prefixes that identify devices of this family. */
  readonly calls: readonly string[];
  readonly state: {
    readonly oid: string;
    readonly on: number;
    readonly off: number;
    /** Values that mean the outlet is still switching, and so is neither on nor off. */
    readonly switching?: readonly number[];
  };
  readonly on: Order;
  readonly off: Order;
  /** OID of the column of outlet names, without the outlet index, or undefined if none is known. */
  readonly names?: string;
  /** OID of the active power of an outlet. Only metered models have it. */
  readonly meter?: string;
  /** OIDs of the meter's "available" flag and of its state. The value of an unavailable meter is meaningless. */
  readonly sensor?: { readonly available: string; readonly state: string };
  /** The default unit, used if a plug does not specify one. */
  readonly unit: number;
};

const RPDU_CONTROL = `${APC}.1.1.12.3.3.1.1.4.{n}`;
const APC_METER = `${APC}.1.1.26.9.4.3.1.7.{n}`;
const MASTERSWITCH = `${APC}.1.1.4.4.2.1.3.{n}`;

export const PDU_FAMILIES = [
  {
    name: 'apc-rpdu',
    calls: [`${APC}.1.3.4.5`],
    state: { oid: `${APC}.1.1.12.3.5.1.1.4.{n}`, on: 1, off: 2 },
    on: { oid: RPDU_CONTROL, value: 1 },
    off: { oid: RPDU_CONTROL, value: 2 },
    names: `${APC}.1.1.12.3.5.1.1.2`,
    meter: APC_METER,
    unit: 1,
  },
  {
    name: 'apc-masterswitch',
    calls: [`${APC}.1.3.4.1`, `${APC}.1.3.4.2`, `${APC}.1.3.4.3`],
    state: { oid: MASTERSWITCH, on: 1, off: 2 },
    on: { oid: MASTERSWITCH, value: 1 },
    off: { oid: MASTERSWITCH, value: 2 },
    names: `${APC}.1.1.4.4.2.1.4`,
    unit: 1,
  },
  {
    name: 'apc-masterswitch-plus',
    calls: [`${APC}.1.3.4.4`],
    state: { oid: `${APC}.1.1.6.7.1.1.5.{u}.1.{n}`, on: 1, off: 2 },
    on: { oid: `${APC}.1.1.6.5.1.1.5.{u}.1.{n}`, value: 1 },
    off: { oid: `${APC}.1.1.6.5.1.1.5.{u}.1.{n}`, value: 3 },
    unit: 1,
  },
  {
    name: 'apc-masterswitch-6',
    calls: [`${APC}.1.3.4.6`],
    state: { oid: MASTERSWITCH, on: 1, off: 2 },
    on: { oid: RPDU_CONTROL, value: 1 },
    off: { oid: RPDU_CONTROL, value: 2 },
    names: `${APC}.1.1.4.4.2.1.4`,
    meter: APC_METER,
    unit: 1,
  },
  {
    name: 'eaton-managed',
    calls: [`${EATON}.6`],
    state: { oid: `${EATON}.6.1.2.2.1.3.{n-1}`, on: 1, off: 0, switching: [2] },
    on: { oid: `${EATON}.6.1.2.2.1.3.{n-1}`, value: 1 },
    off: { oid: `${EATON}.6.1.2.2.1.3.{n-1}`, value: 0 },
    unit: 0,
  },
  {
    name: 'eaton-g3',
    calls: [`${EATON}.7`],
    state: { oid: `${EATON}.7.6.6.1.2.{u}.{n}`, on: 1, off: 0, switching: [2, 3] },
    // The value is a delay in seconds.
    on: { oid: `${EATON}.7.6.6.1.4.{u}.{n}`, value: 0 },
    off: { oid: `${EATON}.7.6.6.1.3.{u}.{n}`, value: 0 },
    names: `${EATON}.7.6.1.1.3`,
    meter: `${EATON}.7.6.5.1.3.{u}.{n}`,
    unit: 0,
  },
  {
    name: 'eaton-switched',
    calls: [`${ENTERPRISES}.20677.1`, `${ENTERPRISES}.20677.2`],
    state: { oid: `${ENTERPRISES}.20677.2.6.3.{n}.0`, on: 1, off: 2 },
    on: { oid: `${ENTERPRISES}.20677.2.6.2.{n+1}.0`, value: 1 },
    off: { oid: `${ENTERPRISES}.20677.2.6.2.{n+1}.0`, value: 2 },
    unit: 1,
  },
  {
    name: 'raritan',
    calls: [RARITAN],
    state: { oid: `${RARITAN}.4.1.2.1.3.{u}.{n}`, on: 7, off: 8 },
    on: { oid: `${RARITAN}.4.1.2.1.2.{u}.{n}`, value: 1 },
    off: { oid: `${RARITAN}.4.1.2.1.2.{u}.{n}`, value: 0 },
    names: `${RARITAN}.3.5.3.1.3`,
    meter: `${RARITAN}.5.4.3.1.4.{u}.{n}.5`,
    sensor: {
      available: `${RARITAN}.5.4.3.1.2.{u}.{n}.5`,
      state: `${RARITAN}.5.4.3.1.3.{u}.{n}.5`,
    },
    unit: 1,
  },
  {
    name: 'emerson',
    calls: [EMERSON],
    // State 3 means that the outlet is off and will switch on again after a delay.
    state: { oid: `${EMERSON}.3.8.50.20.1.95.{u}.{b}.{n}`, on: 2, off: 1, switching: [3] },
    on: { oid: `${EMERSON}.3.8.50.20.1.100.{u}.{b}.{n}`, value: 1 },
    off: { oid: `${EMERSON}.3.8.50.20.1.100.{u}.{b}.{n}`, value: 0 },
    names: `${EMERSON}.3.8.50.20.1.10`,
    unit: 1,
  },
  {
    name: 'servertech-sentry3',
    calls: [`${SERVERTECH}.3`],
    state: { oid: `${SERVERTECH}.3.2.3.1.5.{u}.{b}.{n}`, on: 1, off: 0, switching: [2, 3, 7] },
    on: { oid: `${SERVERTECH}.3.2.3.1.11.{u}.{b}.{n}`, value: 1 },
    off: { oid: `${SERVERTECH}.3.2.3.1.11.{u}.{b}.{n}`, value: 2 },
    names: `${SERVERTECH}.3.2.3.1.3`,
    unit: 1,
  },
  {
    name: 'servertech-sentry4',
    calls: [`${SERVERTECH}.4`],
    state: { oid: `${SERVERTECH}.4.1.8.3.1.1.{u}.{b}.{n}`, on: 1, off: 2 },
    on: { oid: `${SERVERTECH}.4.1.8.5.1.2.{u}.{b}.{n}`, value: 1 },
    off: { oid: `${SERVERTECH}.4.1.8.5.1.2.{u}.{b}.{n}`, value: 2 },
    names: `${SERVERTECH}.4.1.8.2.1.3`,
    unit: 1,
  },
  {
    name: 'cyberpower',
    calls: [CYBERPOWER],
    state: { oid: `${CYBERPOWER}.3.5.1.1.4.{n}`, on: 1, off: 2 },
    on: { oid: `${CYBERPOWER}.3.3.1.1.4.{n}`, value: 1 },
    off: { oid: `${CYBERPOWER}.3.3.1.1.4.{n}`, value: 2 },
    names: `${CYBERPOWER}.3.5.1.1.2`,
    unit: 1,
  },
  {
    name: 'tripplite-lx',
    calls: [`${TRIPPLITE}.1.1.1`],
    state: { oid: `${TRIPPLITE}.1.1.3.2.3.3.1.1.4.{u}.{n}`, on: 2, off: 1 },
    on: { oid: `${TRIPPLITE}.1.1.3.2.3.3.1.1.6.{u}.{n}`, value: 2 },
    off: { oid: `${TRIPPLITE}.1.1.3.2.3.3.1.1.6.{u}.{n}`, value: 1 },
    unit: 1,
  },
  {
    name: 'tripplite',
    calls: [`${TRIPPLITE}.1`],
    state: { oid: `${TRIPPLITE}.10.2.3.5.1.2.{u}.{n}`, on: 2, off: 1 },
    on: { oid: `${TRIPPLITE}.10.2.3.5.1.4.{u}.{n}`, value: 2 },
    off: { oid: `${TRIPPLITE}.10.2.3.5.1.4.{u}.{n}`, value: 1 },
    unit: 1,
  },
] as const satisfies readonly PduFamily[];

/** Values of the `family` parameter that do not name an entry of the table. */
export const AUTO_FAMILY = 'auto';
export const GENERIC_FAMILY = 'generic';

export const FAMILY_WORDS = [
  AUTO_FAMILY,
  GENERIC_FAMILY,
  ...PDU_FAMILIES.map(({ name }) => name),
] as const;

/** Returns the family with the longest prefix that matches `sysObjectId`. */
export function familyCalled(sysObjectId: string): Result<PduFamily, string> {
  const fits = PDU_FAMILIES.flatMap((family: PduFamily) =>
    family.calls
      .filter((call) => sysObjectId === call || sysObjectId.startsWith(`${call}.`))
      .map((call) => ({ family, length: call.length })),
  ).sort((left, right) => right.length - left.length);
  const [best] = fits;
  if (best !== undefined) return ok(best.family);
  return fail(
    `the device reports ${sysObjectId}, which belongs to no known family; set family=NAME, or family=generic and the device's OIDs`,
  );
}

/** Interprets the value of an outlet's state object. */
export function outletStateOf(
  { state }: PduFamily,
  plug: string,
  value: number,
): Result<'on' | 'off', string> {
  if (value === state.on) return ok('on');
  if (value === state.off) return ok('off');
  const meaning = state.switching?.includes(value) === true ? ' (still switching)' : '';
  return fail(`outlet ${plug} is in state ${value}${meaning}, which is neither on nor off`);
}

/** The position of an outlet. Numbering usually starts at 1. */
export type OutletPosition = {
  readonly unit: number;
  readonly bank: number;
  readonly outlet: number;
};

/** The default bank, used if a plug does not specify one. */
export const FIRST_BANK = 1;

/** Substitutes an outlet position into an OID template. If the template has no `{n}`, the outlet number is appended. */
export function oidOf(template: string, { unit, bank, outlet }: OutletPosition): string {
  const whole = /\{n/.test(template) ? template : `${template}.{n}`;
  return whole
    .replace('{u}', String(unit))
    .replace('{b}', String(bank))
    .replace('{n}', String(outlet))
    .replace('{n-1}', String(outlet - 1))
    .replace('{n+1}', String(outlet + 1))
    .replace(/^\./, '');
}

/** Returns the prefix that the OIDs of all outlets share for a template. */
export function outletOidPrefix(template: string): string {
  const at = template.indexOf('.{');
  return (at === -1 ? template : template.slice(0, at)).replace(/^\./, '');
}
