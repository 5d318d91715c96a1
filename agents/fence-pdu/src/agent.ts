/** Fence agent that controls a rack PDU over SNMP. */
import {
  type DeviceAnswer,
  defineFenceAgent,
  type FenceContext,
  type Outlet,
} from '@holdfast/agent';
import { fail, ok } from '@holdfast/base';
import { ACCESS_PARAMETERS, snmpTargetOf } from './access.ts';
import { detectPdu, type Pdu } from './detect.ts';
import { AUTO_FAMILY, FAMILY_WORDS, GENERIC_FAMILY, PDU_FAMILIES } from './families.ts';
import { type LocatedOutlet, measureOutlet } from './measure.ts';
import {
  oidOf,
  outletOidPrefix,
  outletStateOf,
  type PduFamily,
  placeOf,
  plugOfRow,
} from './outlet-table.ts';
import { getColumn, getInteger, readObjects, setInteger } from './snmp.ts';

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

export const agent = defineFenceAgent({
  name: 'fence-pdu',
  version: '2.0.0',
  shortdesc: 'Fence agent for rack PDUs over SNMP',
  longdesc:
    'Switches outlets of APC, Avocent, BayTech, CyberPower, Eaton, Emerson (Liebert, Vertiv), Geist, HPE, NETIO, Raritan, Server Technology and Tripp Lite PDUs, and of other PDUs if you specify their OIDs. A plug is an outlet name or number. If there are several units or banks, prefix the number with them (2:5, 1:2:5). An outlet counts as off only if the PDU confirms it. A nonexistent outlet, a response of the wrong type, an unknown state and a timeout are all errors.',
  parameters: PARAMETERS,
  actions: {
    set: async (context, plug, wanted) => {
      const found = await locate(context, plug);
      if (!found.ok) return found;
      const { device, place } = found.value;
      const { oid, value } = device.family[wanted];
      return setInteger(device.access, oidOf(oid, place), value, device.family.isGauge);
    },
    status,
    measure: (context, plug) => measureOutlet(context, plug, () => locate(context, plug)),
    list,
    monitor: async (context) => {
      const device = await deviceOf(context);
      if (!device.ok) return device;
      const { access, family } = device.value;
      const column = outletOidPrefix(family.state.oid);
      const next = await readObjects(access, 'getNext', [column]);
      if (!next.ok) return next;
      if (next.value[0]?.oid.startsWith(`${column}.`) === true) return ok(undefined);
      return fail(`the device is responding, but reports no outlets for PDU family ${family.name}`);
    },
  },
});

async function status(context: Asked, plug: string): Promise<DeviceAnswer<'on' | 'off'>> {
  const found = await locate(context, plug);
  if (!found.ok) return found;
  const { device, place } = found.value;
  const { access, family } = device;
  const state = await getInteger(access, oidOf(family.state.oid, place));
  if (!state.ok) return state;
  const flag =
    state.value === family.state.off || family.switchable === undefined
      ? undefined
      : await getInteger(access, oidOf(family.switchable, place));
  return outletStateOf(family, plug, state.value, flag?.ok === true ? flag.value : undefined);
}

async function list(context: Asked): Promise<DeviceAnswer<readonly Outlet[]>> {
  const device = await deviceOf(context);
  if (!device.ok) return device;
  const { access, family } = device.value;
  const named = await namedOutlets(device.value);
  if (!named.ok || named.value.length > 0) return named;
  const rows = await getColumn(access, outletOidPrefix(family.state.oid));
  if (!rows.ok) return rows;
  return ok([...rows.value.keys()].map((row) => ({ plug: plugOfRow(family, row), name: '' })));
}

async function namedOutlets({ access, family }: Pdu): Promise<DeviceAnswer<readonly Outlet[]>> {
  if (family.names === undefined) return ok([]);
  const rows = await getColumn(access, family.names);
  if (!rows.ok) return rows;
  return ok(
    [...rows.value].map(([row, name]) => ({
      plug: plugOfRow(family, row),
      // Some PDUs pad names with NUL characters.
      name: name.replaceAll(/\p{Cc}/gu, ' ').trim(),
    })),
  );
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
  const outlets = await namedOutlets(device.value);
  if (!outlets.ok) return outlets;
  const named = outlets.value.filter(({ name }) => name === plug);
  const [outlet] = named;
  if (outlet === undefined) return fail(`the PDU has no outlet named ${plug}`);
  if (named.length > 1) return fail(`the PDU has ${named.length} outlets named ${plug}`);
  const numbered = placeOf(family, outlet.plug);
  if (numbered === undefined)
    return fail(`outlet ${plug} has the unsupported number ${outlet.plug}`);
  return ok({ device: device.value, place: numbered });
}

const known = new WeakMap<Asked, Pdu>();

/** Detects the device's family. The result is cached for one invocation of the agent. */
async function deviceOf(context: Asked): Promise<DeviceAnswer<Pdu>> {
  const before = known.get(context);
  if (before !== undefined) return ok(before);
  const access = snmpTargetOf(context.parameters, context.signal);
  if (!access.ok) return access;
  const family = configuredFamily(context.parameters);
  if (!family.ok) return family;
  const device = await detectPdu(access.value, family.value);
  if (device.ok) known.set(context, device.value);
  return device;
}

function configuredFamily(values: Asked['parameters']): DeviceAnswer<PduFamily | undefined> {
  if (values.family === GENERIC_FAMILY) return genericFamily(values);
  return ok(PDU_FAMILIES.find(({ name }) => name === values.family));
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
    state: { oid: state, on, off },
    on: { oid: control, value: values.control_on },
    off: { oid: control, value: values.control_off },
    unit: 1,
  });
}
