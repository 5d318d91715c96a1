/**
 * Describes each PDU family by its OIDs: how the device identifies itself, where it reports outlet states, and where
 * it accepts commands.
 *
 * In an OID, `{n}` is the outlet number, and `{n-1}` and `{n+1}` are that number offset by one. If outlets are
 * grouped in banks, `{b}` is the bank and `{k}` is the outlet number within the bank.
 */
import { fail, ok, type Result } from '@holdfast/base';
import type { OutletCommand } from '../command.ts';

const ENTERPRISES = '1.3.6.1.4.1';
const APC = `${ENTERPRISES}.318.1.1`;
const EATON = `${ENTERPRISES}.534.6.6`;
const RARITAN = `${ENTERPRISES}.13742.6`;
const EMERSON = `${ENTERPRISES}.476.1.42`;
const SENTRY3 = `${ENTERPRISES}.1718.3`;
const SENTRY4 = `${ENTERPRISES}.1718.4`;
const CYBERPOWER = `${ENTERPRISES}.3808.1.1.3`;

export type SimulatedPduStateColumn = {
  readonly oid: string;
  readonly on: number;
  readonly off: number;
  /** The value reported while a command is in progress, if the family has one. */
  readonly pendingOff?: number;
  readonly pendingOn?: number;
};

export type SimulatedPduControlColumn = {
  readonly oid: string;
  /**
   * Maps each written value to a command. `any` is for families in which the value is a delay: writing any value of 0
   * or more issues the command given by `any`.
   */
  readonly orders: Readonly<Record<number, OutletCommand>> | { readonly any: OutletCommand };
  /** The value returned by a read: the outlet state, as in `states[0]`, or a fixed number. */
  readonly reads: 'state' | number;
};

export type SimulatedPduFamily = {
  readonly name: string;
  readonly sysObjectId: string;
  readonly description: string;
  readonly states: readonly SimulatedPduStateColumn[];
  readonly controls: readonly SimulatedPduControlColumn[];
  readonly names: readonly string[];
  /** Columns that contain the outlet number. */
  readonly indexes: readonly string[];
  /** The column in which metered models report the active power of an outlet, in watts. */
  readonly meter?: {
    readonly oid: string;
    readonly type: 'integer' | 'gauge';
    /** The column that shows whether the sensor is available (1) or not (2). */
    readonly available?: string;
  };
  /** Other columns and scalars that real devices have. They have no effect, but some clients query them. */
  readonly others: readonly { readonly oid: string; readonly value: number | string }[];
};

const APC_ORDERS = { 1: 'on', 2: 'off', 3: 'reboot' } as const;
const RPDU = `${APC}.12`;

const APC_IDENTITY = [
  { oid: `${RPDU}.1.2.0`, value: 'simulated' },
  { oid: `${RPDU}.1.3.0`, value: 'v3.9.2' },
  { oid: `${RPDU}.1.5.0`, value: 'AP7900' },
  { oid: `${RPDU}.1.6.0`, value: 'HOLDFAST-LAB' },
  { oid: `${RPDU}.1.9.0`, value: 1 },
];

export const SIMULATED_PDU_FAMILIES: readonly SimulatedPduFamily[] = [
  {
    name: 'apc-rpdu',
    sysObjectId: `${ENTERPRISES}.318.1.3.4.5`,
    description: 'APC Switched Rack PDU (simulated by Holdfast)',
    states: [{ oid: `${RPDU}.3.5.1.1.4.{n}`, on: 1, off: 2 }],
    controls: [{ oid: `${RPDU}.3.3.1.1.4.{n}`, orders: APC_ORDERS, reads: 'state' }],
    names: [`${RPDU}.3.3.1.1.2.{n}`, `${RPDU}.3.5.1.1.2.{n}`],
    indexes: [`${RPDU}.3.3.1.1.1.{n}`, `${RPDU}.3.5.1.1.1.{n}`],
    meter: { oid: `${APC}.26.9.4.3.1.7.{n}`, type: 'integer' },
    others: [
      ...APC_IDENTITY,
      { oid: `${RPDU}.3.3.1.1.3.{n}`, value: 1 },
      { oid: `${RPDU}.3.3.1.1.5.{n}`, value: 1 },
      { oid: `${RPDU}.3.5.1.1.3.{n}`, value: 1 },
      { oid: `${RPDU}.3.5.1.1.6.{n}`, value: 1 },
    ],
  },
  {
    name: 'apc-masterswitch',
    sysObjectId: `${ENTERPRISES}.318.1.3.4.1`,
    description: 'APC MasterSwitch (simulated by Holdfast)',
    states: [],
    controls: [{ oid: `${APC}.4.4.2.1.3.{n}`, orders: APC_ORDERS, reads: 'state' }],
    names: [`${APC}.4.4.2.1.4.{n}`],
    indexes: [`${APC}.4.4.2.1.1.{n}`],
    others: [],
  },
  {
    name: 'apc-masterswitch-6',
    sysObjectId: `${ENTERPRISES}.318.1.3.4.6`,
    description: 'APC MasterSwitch, firmware 6 (simulated by Holdfast)',
    states: [{ oid: `${APC}.4.4.2.1.3.{n}`, on: 1, off: 2 }],
    controls: [{ oid: `${RPDU}.3.3.1.1.4.{n}`, orders: APC_ORDERS, reads: 'state' }],
    names: [`${APC}.4.4.2.1.4.{n}`, `${RPDU}.3.3.1.1.2.{n}`],
    indexes: [`${APC}.4.4.2.1.1.{n}`, `${RPDU}.3.3.1.1.1.{n}`],
    others: [],
  },
  {
    name: 'apc-masterswitch-plus',
    sysObjectId: `${ENTERPRISES}.318.1.3.4.4`,
    description: 'APC MasterSwitch Plus (simulated by Holdfast)',
    states: [{ oid: `${APC}.6.7.1.1.5.1.1.{n}`, on: 1, off: 2 }],
    controls: [{ oid: `${APC}.6.5.1.1.5.1.1.{n}`, orders: { 1: 'on', 3: 'off' }, reads: 'state' }],
    names: [`${APC}.6.7.1.1.4.1.1.{n}`],
    indexes: [],
    others: [],
  },
  {
    name: 'eaton-managed',
    sysObjectId: `${EATON}.6`,
    description: 'Eaton managed ePDU (simulated by Holdfast)',
    states: [],
    controls: [
      {
        oid: `${EATON}.6.1.2.2.1.3.{n-1}`,
        orders: { 0: 'off', 1: 'on', 2: 'reboot' },
        reads: 'state',
      },
    ],
    names: [`${EATON}.6.1.2.2.1.2.{n-1}`],
    indexes: [`${EATON}.6.1.2.2.1.1.{n-1}`],
    others: [],
  },
  {
    name: 'eaton-g3',
    sysObjectId: `${EATON}.7`,
    description: 'Eaton ePDU G3 (simulated by Holdfast)',
    states: [{ oid: `${EATON}.7.6.6.1.2.0.{n}`, on: 1, off: 0, pendingOff: 2, pendingOn: 3 }],
    controls: [
      { oid: `${EATON}.7.6.6.1.3.0.{n}`, orders: { any: 'off' }, reads: -1 },
      { oid: `${EATON}.7.6.6.1.4.0.{n}`, orders: { any: 'on' }, reads: -1 },
      { oid: `${EATON}.7.6.6.1.5.0.{n}`, orders: { any: 'reboot' }, reads: -1 },
    ],
    names: [`${EATON}.7.6.1.1.3.0.{n}`],
    meter: { oid: `${EATON}.7.6.5.1.3.0.{n}`, type: 'integer' },
    indexes: [],
    others: [],
  },
  {
    name: 'eaton-switched',
    sysObjectId: `${ENTERPRISES}.20677.1`,
    description: 'Eaton switched ePDU (simulated by Holdfast)',
    states: [{ oid: `${ENTERPRISES}.20677.2.6.3.{n}.0`, on: 1, off: 2 }],
    controls: [
      {
        oid: `${ENTERPRISES}.20677.2.6.2.{n+1}.0`,
        orders: { 1: 'on', 2: 'off', 3: 'reboot' },
        reads: 'state',
      },
    ],
    names: [],
    indexes: [],
    others: [],
  },
  {
    name: 'raritan',
    sysObjectId: RARITAN,
    description: 'Raritan PX2 (simulated by Holdfast)',
    states: [{ oid: `${RARITAN}.4.1.2.1.3.1.{n}`, on: 7, off: 8 }],
    controls: [
      {
        oid: `${RARITAN}.4.1.2.1.2.1.{n}`,
        orders: { 0: 'off', 1: 'on', 2: 'reboot' },
        reads: 'state',
      },
    ],
    names: [`${RARITAN}.3.5.3.1.3.1.{n}`],
    meter: {
      oid: `${RARITAN}.5.4.3.1.4.1.{n}.5`,
      type: 'gauge',
      available: `${RARITAN}.5.4.3.1.2.1.{n}.5`,
    },
    indexes: [],
    others: [],
  },
  {
    name: 'emerson',
    sysObjectId: EMERSON,
    description: 'Emerson rack PDU (simulated by Holdfast)',
    states: [{ oid: `${EMERSON}.3.8.50.20.1.95.1.{b}.{k}`, on: 2, off: 1 }],
    controls: [
      {
        oid: `${EMERSON}.3.8.50.20.1.100.1.{b}.{k}`,
        orders: { 0: 'off', 1: 'on', 2: 'reboot' },
        reads: 'state',
      },
    ],
    names: [`${EMERSON}.3.8.50.20.1.10.1.{b}.{k}`],
    indexes: [],
    others: [],
  },
  {
    name: 'servertech-sentry3',
    sysObjectId: SENTRY3,
    description: 'Sentry Switched CDU (simulated by Holdfast)',
    states: [{ oid: `${SENTRY3}.2.3.1.5.1.{b}.{k}`, on: 1, off: 0, pendingOff: 2, pendingOn: 3 }],
    controls: [
      {
        oid: `${SENTRY3}.2.3.1.11.1.{b}.{k}`,
        orders: { 1: 'on', 2: 'off', 3: 'reboot' },
        reads: 0,
      },
    ],
    names: [`${SENTRY3}.2.3.1.3.1.{b}.{k}`],
    indexes: [],
    others: [],
  },
  {
    name: 'servertech-sentry4',
    sysObjectId: SENTRY4,
    description: 'Sentry Switched PDU PRO2 (simulated by Holdfast)',
    states: [{ oid: `${SENTRY4}.1.8.3.1.1.1.{b}.{k}`, on: 1, off: 2 }],
    controls: [
      {
        oid: `${SENTRY4}.1.8.5.1.2.1.{b}.{k}`,
        orders: { 1: 'on', 2: 'off', 3: 'reboot' },
        reads: 0,
      },
    ],
    names: [`${SENTRY4}.1.8.2.1.3.1.{b}.{k}`],
    indexes: [],
    others: [],
  },
  {
    name: 'cyberpower',
    sysObjectId: CYBERPOWER,
    description: 'CyberPower switched PDU (simulated by Holdfast)',
    states: [{ oid: `${CYBERPOWER}.3.5.1.1.4.{n}`, on: 1, off: 2 }],
    controls: [
      {
        oid: `${CYBERPOWER}.3.3.1.1.4.{n}`,
        orders: { 1: 'on', 2: 'off', 3: 'reboot' },
        reads: 'state',
      },
    ],
    names: [`${CYBERPOWER}.3.3.1.1.2.{n}`, `${CYBERPOWER}.3.5.1.1.2.{n}`],
    indexes: [`${CYBERPOWER}.3.3.1.1.1.{n}`, `${CYBERPOWER}.3.5.1.1.1.{n}`],
    others: [],
  },
  {
    name: 'tripplite',
    sysObjectId: `${ENTERPRISES}.850.1`,
    description: 'Tripp Lite PDU (simulated by Holdfast)',
    states: [{ oid: `${ENTERPRISES}.850.10.2.3.5.1.2.1.{n}`, on: 2, off: 1 }],
    controls: [
      {
        oid: `${ENTERPRISES}.850.10.2.3.5.1.4.1.{n}`,
        orders: { 1: 'off', 2: 'on' },
        reads: 'state',
      },
    ],
    names: [],
    indexes: [],
    others: [],
  },
];

const IF_ENTRY = '1.3.6.1.2.1.2.2.1';

/** A managed network switch (IF-MIB, RFC 2863). Each outlet is a port, and its state is the port's `ifAdminStatus`. */
const NETWORK_SWITCH: SimulatedPduFamily = {
  name: 'if-mib',
  // The enterprise number for examples, from RFC 5612.
  sysObjectId: `${ENTERPRISES}.32473.1`,
  description: 'Ethernet switch (simulated by Holdfast)',
  states: [{ oid: `${IF_ENTRY}.8.{n}`, on: 1, off: 2 }],
  controls: [{ oid: `${IF_ENTRY}.7.{n}`, orders: { 1: 'on', 2: 'off' }, reads: 'state' }],
  names: [`${IF_ENTRY}.2.{n}`, '1.3.6.1.2.1.31.1.1.1.1.{n}', '1.3.6.1.2.1.31.1.1.1.18.{n}'],
  indexes: [`${IF_ENTRY}.1.{n}`],
  others: [],
};

export const SIMULATED_SNMP_FAMILIES = [...SIMULATED_PDU_FAMILIES, NETWORK_SWITCH];

export function findSimulatedPduFamily(name: string): Result<SimulatedPduFamily, string> {
  const family = SIMULATED_SNMP_FAMILIES.find((each) => each.name === name);
  if (family !== undefined) return ok(family);
  const names = SIMULATED_SNMP_FAMILIES.map((each) => each.name).join(', ');
  return fail(`unknown PDU family ${name}; valid families are ${names}`);
}

/** Number of outlets per bank, for families that have banks. */
const BANK_OUTLETS = 8;

/** Expands an OID template for one outlet. */
export function outletOid(template: string, outlet: number): string {
  return template
    .replace('{b}', String(Math.ceil(outlet / BANK_OUTLETS)))
    .replace('{k}', String(((outlet - 1) % BANK_OUTLETS) + 1))
    .replace('{n}', String(outlet))
    .replace('{n-1}', String(outlet - 1))
    .replace('{n+1}', String(outlet + 1));
}
