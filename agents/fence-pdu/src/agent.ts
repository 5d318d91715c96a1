/** Fence agent that controls a rack PDU over SNMP. */
import {
  type DeviceAnswer,
  defineFenceAgent,
  type FenceContext,
  type Outlet,
} from '@holdfast/agent';
import { fail, ok } from '@holdfast/base';
import { ACCESS_PARAMETERS, snmpTargetOf } from './access.ts';
import {
  outletOidPrefix,
  AUTO_FAMILY,
  GENERIC_FAMILY,
  PDU_FAMILIES,
  FAMILY_WORDS,
  type PduFamily,
  familyCalled,
  FIRST_BANK,
  oidOf,
  type OutletPosition,
  outletStateOf,
} from './families.ts';
import { type LocatedOutlet, measureOutlet } from './measure.ts';
import { type SnmpTarget, getColumn, getInteger, getOid, nextOid, setInteger } from './snmp.ts';

const SYS_OBJECT_ID = '1.3.6.1.2.1.1.2.0';
const OID_PATTERN = '^\\.?\\d+(\\.(\\d+|\\{(u|b|n|n-1|n\\+1)\\}))+$';

const PARAMETERS = {
  ...ACCESS_PARAMETERS,
  family: {
    type: 'string',
    default: AUTO_FAMILY,
    values: FAMILY_WORDS,
    shortdesc: 'PDU family: "auto" to detect it, or "generic" to use the parameters below',
  },
  oid_state: {
    type: 'string',
    pattern: OID_PATTERN,
    shortdesc: 'family=generic: OID of the outlet state, with {n} for the outlet number',
  },
  oid_control: {
    type: 'string',
    pattern: OID_PATTERN,
    shortdesc: 'family=generic: OID that switches the outlet; defaults to oid_state',
  },
  state_on: { type: 'integer', default: 1, shortdesc: 'family=generic: state value that means on' },
  state_off: {
    type: 'integer',
    default: 2,
    shortdesc: 'family=generic: state value that means off',
  },
  control_on: {
    type: 'integer',
    default: 1,
    shortdesc: 'family=generic: control value that switches the outlet on',
  },
  control_off: {
    type: 'integer',
    default: 2,
    shortdesc: 'family=generic: control value that switches the outlet off',
  },
} as const;

type Asked = FenceContext<typeof PARAMETERS>;

/** The device as detected for one invocation of the agent. */
type Device = LocatedOutlet['device'];

export const agent = defineFenceAgent({
  name: 'fence-pdu',
  version: '2.0.0',
  shortdesc: 'Fence agent for rack PDUs over SNMP',
  longdesc:
    'Switches outlets of APC, CyberPower, Eaton, Emerson (Liebert, Vertiv), Raritan, Server Technology and Tripp Lite PDUs, and of other PDUs if you specify their OIDs. A plug is an outlet name or number. If there are several units or banks, prefix the number with them (2:5, 1:2:5). An outlet counts as off only if the PDU confirms it. A nonexistent outlet, a response of the wrong type, an unknown state and a timeout are all errors.',
  parameters: PARAMETERS,
  actions: {
    set: async (context, plug, wanted) => {
      const found = await locate(context, plug);
      if (!found.ok) return found;
      const { device, place } = found.value;
      const { oid, value } = device.family[wanted];
      return setInteger(device.access, oidOf(oid, place), value);
    },
    status: async (context, plug) => {
      const found = await locate(context, plug);
      if (!found.ok) return found;
      const { device, place } = found.value;
      const state = await getInteger(device.access, oidOf(device.family.state.oid, place));
      return state.ok ? outletStateOf(device.family, plug, state.value) : state;
    },
    measure: (context, plug) => measureOutlet(context, plug, () => locate(context, plug)),
    list,
    monitor: async (context) => {
      const device = await deviceOf(context);
      if (!device.ok) return device;
      const { access, family } = device.value;
      const column = outletOidPrefix(family.state.oid);
      const next = await nextOid(access, column);
      if (!next.ok) return next;
      if (next.value.startsWith(`${column}.`)) return ok(undefined);
      return fail(`the device is responding, but reports no outlets for PDU family ${family.name}`);
    },
  },
});

async function list(context: Asked): Promise<DeviceAnswer<readonly Outlet[]>> {
  const device = await deviceOf(context);
  if (!device.ok) return device;
  const { access, family } = device.value;
  const column = family.names ?? outletOidPrefix(family.state.oid);
  const rows = await getColumn(access, column);
  if (!rows.ok) return rows;
  const isNamed = family.names !== undefined;
  return ok(
    [...rows.value].map(([plug, name]) => outletOf(family, plug, isNamed ? name : undefined)),
  );
}

/**
 * Converts the index of a table row to an outlet. Its plug is `2`, or `1:2` or `1:2:3` if there are several units or
 * banks.
 */
function outletOf(family: PduFamily, row: string, name = ''): Outlet {
  const numbers = row.split('.').map(Number);
  const [first = 0, second = 0] = numbers;
  const { oid } = family.state;
  if (oid.includes('{n-1}')) return { plug: String(first + 1), name };
  if (!oid.includes('{u}')) return { plug: String(first), name };
  const bank = hasBanks(family) ? second : FIRST_BANK;
  return { plug: plugOf(family, { unit: first, bank, outlet: numbers.at(-1) ?? 0 }), name };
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
 * Resolves a plug, which is either an outlet number, optionally prefixed with unit and bank, or the outlet's name on
 * the PDU.
 */
async function locate(context: Asked, plug: string): Promise<DeviceAnswer<LocatedOutlet>> {
  const device = await deviceOf(context);
  if (!device.ok) return device;
  const { family } = device.value;
  const place = placeOf(family, plug);
  if (place !== undefined) return ok({ device: device.value, place });
  if (family.names === undefined) {
    return fail(
      `${plug} is not a valid outlet number, and PDU family ${family.name} does not support outlet names`,
    );
  }
  const outlets = await list(context);
  if (!outlets.ok) return outlets;
  const named = outlets.value.filter(({ name }) => name === plug);
  const [outlet] = named;
  if (outlet === undefined) return fail(`the PDU has no outlet named ${plug}`);
  if (named.length > 1) return fail(`the PDU has ${named.length} outlets named ${plug}`);
  return locate(context, outlet.plug);
}

/**
 * Parses a numeric plug. Returns undefined if the plug is not numeric or has more components than the family
 * supports.
 */
function placeOf(family: PduFamily, plug: string): OutletPosition | undefined {
  const numbered =
    /^(?:(\d{1,4}):)?(?:(\d{1,4}):)?([1-9]\d{0,3})$/.exec(plug) ??
    // Also accept dots as separators, as OIDs and other agents do. Dots are easier to read in a host map.
    /^(\d{1,4})\.(\d{1,4})\.([1-9]\d{0,3})$/.exec(plug);
  if (numbered === null) return undefined;
  const [, unit, bank, outlet] = numbered;
  if (bank !== undefined && !hasBanks(family)) return undefined;
  return {
    unit: unit === undefined ? family.unit : Number(unit),
    bank: bank === undefined ? FIRST_BANK : Number(bank),
    outlet: Number(outlet),
  };
}

const known = new WeakMap<Asked, Device>();

/** Detects the device's family. The result is cached for one invocation of the agent. */
async function deviceOf(context: Asked): Promise<DeviceAnswer<Device>> {
  const before = known.get(context);
  if (before !== undefined) return ok(before);
  const access = snmpTargetOf(context.parameters, context.signal);
  if (!access.ok) return access;
  const family = await familyOf(context, access.value);
  if (!family.ok) return family;
  const device = { access: access.value, family: family.value };
  known.set(context, device);
  return ok(device);
}

async function familyOf(
  { parameters }: Asked,
  access: SnmpTarget,
): Promise<DeviceAnswer<PduFamily>> {
  if (parameters.family === GENERIC_FAMILY) return genericFamily(parameters);
  const named = PDU_FAMILIES.find(({ name }) => name === parameters.family);
  if (named !== undefined) return ok(named);
  const said = await getOid(access, SYS_OBJECT_ID);
  return said.ok ? familyCalled(said.value) : said;
}

function genericFamily(values: Asked['parameters']): DeviceAnswer<PduFamily> {
  const { oid_state: state, oid_control: control = state, state_on: on, state_off: off } = values;
  if (state === undefined || control === undefined) return fail('family=generic needs oid_state');
  if (on === off)
    return fail(
      `state_on and state_off are both ${on}; they must differ so that an outlet can be confirmed off`,
    );
  if (values.control_on === values.control_off) {
    return fail(`control_on and control_off are both ${values.control_on}; they must differ`);
  }
  return ok({
    name: GENERIC_FAMILY,
    calls: [],
    state: { oid: state, on, off },
    on: { oid: control, value: values.control_on },
    off: { oid: control, value: values.control_off },
    unit: 1,
  });
}
