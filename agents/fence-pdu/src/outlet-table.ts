/**
 * Describes the outlet table of a PDU family, and converts between plugs and the table's rows.
 *
 * In an OID template, `{n}` is the outlet number, `{n-1}` and `{n+1}` are that number minus and plus one, `{u}` is
 * the unit, and `{b}` is the bank within the unit (a branch, infeed or input cord). Unit and bank are the leading
 * components of a plug such as `2:5` or `1:2:5`.
 */
import { fail, ok, type Result } from '@holdfast/base';

type Order = { readonly oid: string; readonly value: number };

export type PduFamily = {
  readonly name: string;
  /** The sysObjectID prefixes of the devices on which this table is probed first. */
  readonly calls?: readonly string[];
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
  /** Set if a network card serves a single unit, to which it assigns an arbitrary index. */
  readonly hasOneUnit?: true;
  /** OID of a flag that is 2 for an outlet that cannot be switched. */
  readonly switchable?: string;
  /** Set if commands have the type Gauge32 instead of INTEGER. */
  readonly isGauge?: true;
  /** Set if the command column is not known to be readable, so that its absence proves nothing. */
  readonly mayHideCommands?: true;
  /** Follows the outlet number in every OID on some models, but not on others. */
  readonly optionalSuffix?: string;
};

/** Returns the forms that the family's table can have on a device. */
export function layoutsOf(family: PduFamily): readonly PduFamily[] {
  const { optionalSuffix: suffix, state, on, off } = family;
  if (suffix === undefined || state.oid.endsWith(suffix)) return [family];
  const suffixed = {
    ...family,
    state: { ...state, oid: state.oid + suffix },
    on: { ...on, oid: on.oid + suffix },
    off: { ...off, oid: off.oid + suffix },
  };
  return [family, suffixed];
}

/** The value of a family's `switchable` flag for an outlet that has no relay or is locked. */
export const NOT_SWITCHABLE = 2;

/** Interprets the values of an outlet's state object and of its `switchable` flag. */
export function outletStateOf(
  { state }: PduFamily,
  plug: string,
  value: number,
  flag: number | undefined,
): Result<'on' | 'off', string> {
  if (flag === NOT_SWITCHABLE && value !== state.off)
    return fail(`the PDU cannot switch outlet ${plug}; unlock it, or use another outlet`);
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
const FIRST_BANK = 1;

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

/**
 * Converts the index of a table row to a plug, which is `2`, or `1:2` or `1:2:3` if there are several units or
 * banks.
 */
export function plugOfRow(family: PduFamily, row: string): string {
  const numbers = row.split('.').map(Number);
  const [first = 0, second = 0] = numbers;
  const { oid } = family.state;
  if (oid.includes('{n-1}')) return String(first + 1);
  if (!oid.includes('{u}')) return String(first);
  const bank = hasBanks(family) ? second : FIRST_BANK;
  return plugOf(family, { unit: first, bank, outlet: numbers.at(-1) ?? 0 });
}

/** Formats an outlet position as a plug, omitting the unit and bank if both are the defaults. */
function plugOf(family: PduFamily, { unit, bank, outlet }: OutletPosition): string {
  if (unit === family.unit && bank === FIRST_BANK) return String(outlet);
  return (hasBanks(family) ? [unit, bank, outlet] : [unit, outlet]).join(':');
}

function hasBanks({ state }: PduFamily): boolean {
  return state.oid.includes('{b}');
}

/**
 * Parses a numeric plug. Returns undefined if the plug is not numeric or has more components than the family
 * supports.
 */
export function placeOf(family: PduFamily, plug: string): OutletPosition | undefined {
  const numbered =
    /^(?:(\d{1,4}):)?(?:(\d{1,4}):)?([1-9]\d{0,3})$/.exec(plug) ??
    // Also accept dots as separators, as OIDs and other agents do. Dots are easier to read in a host map.
    /^(\d{1,4})\.(\d{1,4})\.([1-9]\d{0,3})$/.exec(plug);
  if (numbered === null) return undefined;
  const [, unit, bank, outlet] = numbered;
  // Ignoring the unit would switch an outlet of the first PDU in a chain.
  if (Number(unit) > 1 && !family.state.oid.includes('{u}')) return undefined;
  if (bank !== undefined && !hasBanks(family)) return undefined;
  return {
    unit: unit === undefined ? family.unit : Number(unit),
    bank: bank === undefined ? FIRST_BANK : Number(bank),
    outlet: Number(outlet),
  };
}
