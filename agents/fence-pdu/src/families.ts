/** The outlet tables of the supported PDUs. If a device has several tables of its vendor, the first one is used. */
import type { PduFamily } from './outlet-table.ts';

const ENTERPRISES = '1.3.6.1.4.1';
const APC = `${ENTERPRISES}.318`;
const EATON = `${ENTERPRISES}.534.6.6`;
const RARITAN = `${ENTERPRISES}.13742.6`;
const EMERSON = `${ENTERPRISES}.476.1.42`;
const TRIPPLITE = `${ENTERPRISES}.850`;
const SERVERTECH = `${ENTERPRISES}.1718`;
const CYBERPOWER = `${ENTERPRISES}.3808.1.1`;
const GEIST = `${ENTERPRISES}.21239`;
const HPE = `${ENTERPRISES}.232.165.7`;
const AVOCENT = `${ENTERPRISES}.10418.17`;
const BAYTECH = `${ENTERPRISES}.4779`;
const NETIO = `${ENTERPRISES}.47952`;
const RARITAN_PX = `${ENTERPRISES}.13742.4`;

const RPDU_CONTROL = `${APC}.1.1.12.3.3.1.1.4.{n}`;
const APC_METER = `${APC}.1.1.26.9.4.3.1.7.{n}`;
const MASTERSWITCH = `${APC}.1.1.4.4.2.1.3.{n}`;

/** The LX card has the same table for PDUs and for transfer switches, at different OIDs. */
function trippLiteLx(entry: string): Omit<PduFamily, 'name'> {
  return {
    calls: [`${TRIPPLITE}.1.1.1`],
    state: { oid: `${entry}.4.{u}.{n}`, on: 2, off: 1 },
    on: { oid: `${entry}.6.{u}.{n}`, value: 2 },
    off: { oid: `${entry}.6.{u}.{n}`, value: 1 },
    names: `${entry}.2`,
    switchable: `${entry}.5.{u}.{n}`,
    hasOneUnit: true,
    unit: 1,
  };
}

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
    name: 'apc-rpdu2',
    state: { oid: `${APC}.1.1.26.9.2.3.1.5.{n}`, on: 2, off: 1 },
    on: { oid: `${APC}.1.1.26.9.2.4.1.5.{n}`, value: 1 },
    off: { oid: `${APC}.1.1.26.9.2.4.1.5.{n}`, value: 2 },
    names: `${APC}.1.1.26.9.2.3.1.3`,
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
    names: `${APC}.1.1.6.7.1.1.4`,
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
    names: `${EATON}.6.1.2.2.1.2`,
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
    switchable: `${EATON}.7.6.6.1.9.{u}.{n}`,
    meter: `${EATON}.7.6.5.1.3.{u}.{n}`,
    unit: 0,
  },
  {
    name: 'eaton-switched',
    calls: [`${ENTERPRISES}.20677.1`, `${ENTERPRISES}.20677.2`],
    state: { oid: `${ENTERPRISES}.20677.2.6.3.{n}.0`, on: 1, off: 2 },
    on: { oid: `${ENTERPRISES}.20677.2.6.2.{n+1}.0`, value: 1 },
    off: { oid: `${ENTERPRISES}.20677.2.6.2.{n+1}.0`, value: 2 },
    mayHideCommands: true,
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
    name: 'raritan-px',
    calls: [RARITAN_PX],
    state: { oid: `${RARITAN_PX}.1.2.2.1.3.{n}`, on: 1, off: 0, switching: [2] },
    on: { oid: `${RARITAN_PX}.1.2.2.1.3.{n}`, value: 1 },
    off: { oid: `${RARITAN_PX}.1.2.2.1.3.{n}`, value: 0 },
    names: `${RARITAN_PX}.1.2.2.1.2`,
    meter: `${RARITAN_PX}.1.2.2.1.7.{n}`,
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
    calls: [`${CYBERPOWER}.3`],
    state: { oid: `${CYBERPOWER}.3.3.5.1.1.4.{n}`, on: 1, off: 2 },
    on: { oid: `${CYBERPOWER}.3.3.3.1.1.4.{n}`, value: 1 },
    off: { oid: `${CYBERPOWER}.3.3.3.1.1.4.{n}`, value: 2 },
    names: `${CYBERPOWER}.3.3.5.1.1.2`,
    unit: 1,
  },
  {
    name: 'cyberpower-epdu2',
    state: { oid: `${CYBERPOWER}.6.6.1.4.1.5.{n}`, on: 1, off: 2 },
    on: { oid: `${CYBERPOWER}.6.6.1.5.1.5.{n}`, value: 1 },
    off: { oid: `${CYBERPOWER}.6.6.1.5.1.5.{n}`, value: 2 },
    names: `${CYBERPOWER}.6.6.1.4.1.3`,
    unit: 1,
  },
  {
    name: 'cyberpower-ats',
    state: { oid: `${CYBERPOWER}.5.6.3.1.3.{n}`, on: 1, off: 2 },
    on: { oid: `${CYBERPOWER}.5.6.5.1.3.{n}`, value: 2 },
    off: { oid: `${CYBERPOWER}.5.6.5.1.3.{n}`, value: 3 },
    names: `${CYBERPOWER}.5.6.3.1.2`,
    unit: 1,
  },
  { name: 'tripplite-lx', ...trippLiteLx(`${TRIPPLITE}.1.1.3.2.3.3.1.1`) },
  { name: 'tripplite-ats', ...trippLiteLx(`${TRIPPLITE}.1.1.3.4.3.3.1.1`) },
  {
    name: 'tripplite',
    calls: [`${TRIPPLITE}.1`],
    state: { oid: `${TRIPPLITE}.10.2.3.5.1.2.{u}.{n}`, on: 2, off: 1 },
    on: { oid: `${TRIPPLITE}.10.2.3.5.1.4.{u}.{n}`, value: 2 },
    off: { oid: `${TRIPPLITE}.10.2.3.5.1.4.{u}.{n}`, value: 1 },
    mayHideCommands: true,
    unit: 1,
  },
  {
    name: 'tripplite-webcard',
    state: { oid: `${TRIPPLITE}.100.1.10.2.1.2.{n}`, on: 2, off: 1 },
    on: { oid: `${TRIPPLITE}.100.1.10.2.1.4.{n}`, value: 2 },
    off: { oid: `${TRIPPLITE}.100.1.10.2.1.4.{n}`, value: 1 },
    names: `${TRIPPLITE}.100.1.10.2.1.5`,
    unit: 1,
  },
  {
    name: 'geist-v5',
    state: { oid: `${GEIST}.5.2.3.5.1.4.{n}`, on: 1, off: 2, switching: [3, 4, 5, 6] },
    on: { oid: `${GEIST}.5.2.3.5.1.6.{n}`, value: 2 },
    off: { oid: `${GEIST}.5.2.3.5.1.6.{n}`, value: 4 },
    names: `${GEIST}.5.2.3.5.1.3`,
    unit: 1,
  },
  {
    name: 'geist-v4',
    state: { oid: `${GEIST}.6.1.99.7.1.1.{u}.{n}`, on: 1, off: 0 },
    on: { oid: `${GEIST}.6.1.99.7.1.10.{u}.{n}`, value: 2 },
    off: { oid: `${GEIST}.6.1.99.7.1.10.{u}.{n}`, value: 4 },
    unit: 1,
  },
  {
    name: 'geist-v3',
    state: { oid: `${GEIST}.2.16.1.3.{n}`, on: 1, off: 0 },
    on: { oid: `${GEIST}.2.16.1.3.{n}`, value: 1 },
    off: { oid: `${GEIST}.2.16.1.3.{n}`, value: 3 },
    names: `${GEIST}.2.16.1.2`,
    isGauge: true,
    unit: 1,
  },
  {
    name: 'avocent',
    state: { oid: `${AVOCENT}.2.5.5.1.5.{u}.{b}.{n}`, on: 2, off: 1 },
    on: { oid: `${AVOCENT}.2.5.5.1.6.{u}.{b}.{n}`, value: 2 },
    off: { oid: `${AVOCENT}.2.5.5.1.6.{u}.{b}.{n}`, value: 3 },
    names: `${AVOCENT}.2.5.5.1.4`,
    unit: 1,
  },
  {
    name: 'baytech',
    state: { oid: `${BAYTECH}.1.3.5.3.1.3.{u}.{n}`, on: 1, off: 0, switching: [2] },
    on: { oid: `${BAYTECH}.1.3.5.3.1.3.{u}.{n}`, value: 1 },
    off: { oid: `${BAYTECH}.1.3.5.3.1.3.{u}.{n}`, value: 0 },
    names: `${BAYTECH}.1.3.5.3.1.4`,
    unit: 1,
  },
  {
    name: 'hpe',
    state: { oid: `${HPE}.5.2.1.1.{u}.{n}`, on: 2, off: 1, switching: [3, 4] },
    on: { oid: `${HPE}.5.2.1.3.{u}.{n}`, value: 0 },
    off: { oid: `${HPE}.5.2.1.2.{u}.{n}`, value: 0 },
    names: `${HPE}.5.1.1.2`,
    unit: 0,
  },
  {
    name: 'netio',
    state: { oid: `${NETIO}.1.1.1.3.{n}`, on: 1, off: 0 },
    on: { oid: `${NETIO}.1.1.1.5.{n}`, value: 1 },
    off: { oid: `${NETIO}.1.1.1.5.{n}`, value: 0 },
    names: `${NETIO}.1.1.1.2`,
    unit: 1,
    optionalSuffix: '.0',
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
