/**
 * Finds a PDU's outlet table, using only reads. The sysObjectID merely orders the candidates, because vendors assign
 * new ones to new models, and use one for models with different tables. A failed read ends the search, so that packet
 * loss never selects another table.
 */
import type { DeviceAnswer } from '@holdfast/agent';
import { fail, ok } from '@holdfast/base';
import { PDU_FAMILIES } from './families.ts';
import { layoutsOf, NOT_SWITCHABLE, outletOidPrefix, type PduFamily } from './outlet-table.ts';
import { getColumn, readObjects, type SnmpTarget } from './snmp.ts';
import { readWithAnyVersion } from './version.ts';

export type Pdu = { readonly access: SnmpTarget; readonly family: PduFamily };

const SYS_OBJECT_ID = '1.3.6.1.2.1.1.2.0';

/** The last result for each address. It is tried first, but never used without a probe. */
const previous = new Map<string, { readonly family: PduFamily; readonly isVersion1: boolean }>();

/** Determines the SNMP version and, unless it is `configured`, the family. */
export async function detectPdu(
  target: SnmpTarget,
  configured: PduFamily | undefined,
): Promise<DeviceAnswer<Pdu>> {
  if (configured !== undefined && !target.mayUseVersion1 && !dependsOnDevice(configured))
    return ok({ access: target, family: configured });
  const key = JSON.stringify([target.ip, target.udpPort, configured?.name]);
  const { family, isVersion1 = false } = previous.get(key) ?? {};
  const expected = configured ?? family;
  const found =
    expected === undefined
      ? await identify(target, isVersion1)
      : await recognize(target, isVersion1, expected, configured);
  if (found.ok)
    previous.set(key, {
      family: found.value.family,
      isVersion1: found.value.access.credentials.version === '1',
    });
  return found;
}

function dependsOnDevice({ hasOneUnit, optionalSuffix }: PduFamily): boolean {
  return hasOneUnit === true || optionalSuffix !== undefined;
}

async function recognize(
  target: SnmpTarget,
  wasVersion1: boolean,
  expected: PduFamily,
  configured: PduFamily | undefined,
): Promise<DeviceAnswer<Pdu>> {
  const contact = await readWithAnyVersion(target, wasVersion1, (access) =>
    probe(access, expected),
  );
  if (!contact.ok) return contact;
  const { access, response: family = configured } = contact.value;
  return family === undefined ? identify(access, wasVersion1) : ok({ access, family });
}

async function identify(target: SnmpTarget, wasVersion1: boolean): Promise<DeviceAnswer<Pdu>> {
  const contact = await readWithAnyVersion(target, wasVersion1, (access) =>
    readObjects(access, 'get', [SYS_OBJECT_ID]),
  );
  if (!contact.ok) return contact;
  const { access, response } = contact.value;
  const value = response[0]?.value;
  const model = typeof value === 'string' ? value : 'unknown';
  for (const candidate of candidateFamilies(model)) {
    const found = await probe(access, candidate);
    if (!found.ok) return found;
    if (found.value === undefined) continue;
    if (await isUnswitched(access, found.value))
      return fail(
        `${access.ip} reports that none of its outlets can be switched; unlock them, or use a switched PDU instead of a metered one`,
      );
    return ok({ access, family: found.value });
  }
  return fail(
    `${access.ip} (sysObjectID ${model}) has no known table of switched outlets; a PDU that is only metered cannot fence; if it is switched, allow this community or user to access its outlets, or set family=generic and the device's OIDs`,
  );
}

export function candidateFamilies(sysObjectId: string): readonly PduFamily[] {
  return PDU_FAMILIES.toSorted((a, b) => likelihood(b, sysObjectId) - likelihood(a, sysObjectId));
}

/** Ranks the tables of the model above those of its vendor, and those above all others. */
function likelihood({ calls = [], state }: PduFamily, sysObjectId: string): number {
  const vendor = state.oid.split('.', 7).join('.');
  const prefixes = [vendor, ...calls].filter((each) => `${sysObjectId}.`.startsWith(`${each}.`));
  return Math.max(0, ...prefixes.map(({ length }) => length));
}

/** Returns the family if the device has its state and command columns, with the expected kind of index and value. */
async function probe(
  access: SnmpTarget,
  family: PduFamily,
): Promise<DeviceAnswer<PduFamily | undefined>> {
  const read = await readObjects(access, 'getNext', probedTemplates(family).map(outletOidPrefix));
  if (!read.ok) return read;
  for (const layout of layoutsOf(family)) {
    const rows = probedTemplates(layout).map((template, index) => {
      const object = read.value[index];
      const pattern = template.replaceAll('.', '\\.').replaceAll(/\{.*?\}/g, '(\\d+)');
      return typeof object?.value === 'number' ? new RegExp(`^${pattern}$`).exec(object.oid) : null;
    });
    if (rows.includes(null)) continue;
    // In a chain of PDUs, the first row belongs to another unit when one is missing, so the default must not follow it.
    return ok(layout.hasOneUnit === true ? { ...layout, unit: Number(rows[0]?.[1]) } : layout);
  }
  return ok(undefined);
}

function probedTemplates({ state, off, mayHideCommands }: PduFamily): readonly string[] {
  return [...new Set(mayHideCommands === true ? [state.oid] : [state.oid, off.oid])];
}

async function isUnswitched(access: SnmpTarget, { switchable }: PduFamily): Promise<boolean> {
  if (switchable === undefined) return false;
  const rows = await getColumn(access, outletOidPrefix(switchable));
  const flags = rows.ok ? [...rows.value.values()] : [];
  return flags.length > 0 && flags.every((flag) => Number(flag) === NOT_SWITCHABLE);
}
