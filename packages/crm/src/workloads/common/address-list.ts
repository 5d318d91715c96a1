/** Reads and changes the floating addresses of a finished setup. An address that stays keeps its resource. */
import { fail, listOf, ok, shellLine } from '@holdfast/base';
import { canonicalAddress, isSameAddress } from '@holdfast/base/addresses';
import { everyElement, type XmlElement } from '@holdfast/cib';
import { findResourceElement, parentResource } from '@holdfast/crm-language';
import { checkFloatingAddresses } from './address.ts';
import { addObject, deleteObject, findManualMoveErrors, moveResource } from './object-edits.ts';
import { addressHolder, addressId, addressObject, findValueConflicts } from './objects.ts';
import { type CibEdit, combinedEdit } from './override.ts';
import type { Pair } from './plan.ts';
import {
  addressUpdate,
  type PlannedUpdate,
  replaceAddress,
  type SettingUpdate,
  usesOf,
} from './setting-updates.ts';
import { metaOf, parameterOf, setAdvice, type Setting, valueSetting } from './setting.ts';
import { idOf, setupNamed } from './setups.ts';

export type ConfiguredAddress = { readonly id: string; readonly ip: string };

export function configuredAddresses(cib: XmlElement, name: string): readonly ConfiguredAddress[] {
  return (setupNamed(cib, name)?.addresses ?? []).map((id) => ({
    id,
    ip: parameterOf(cib, id, 'ip') ?? '',
  }));
}

export function addressesSetting(pair: Pair, name: string): Setting<readonly string[]> {
  const current = configuredAddresses(pair.cib, name);
  const [only] = current;
  if (only === undefined) return valueSetting<readonly string[]>(undefined);
  return valueSetting<readonly string[]>(
    current.map(({ ip }) => ip),
    {
      normalize: (list) => list.map(canonicalAddress).sort().join(),
      fix: ([wanted = '', ...more]) =>
        current.length === 1 && more.length === 0
          ? addressAdvice(pair.cib, only, wanted)
          : 'repeat the command with --update',
      update: (wanted) => addressesUpdate(pair, name, wanted),
    },
  );
}

/** A check or another resource that names the address would fail if only the address resource changed. */
function addressAdvice(cib: XmlElement, { id, ip }: ConfiguredAddress, wanted: string): string {
  const uses = [...everyElement(cib)].filter(
    ({ attributes: { value = '' } }) => replaceAddress(value, ip, '') !== value,
  );
  return uses.length <= 1
    ? setAdvice('param', id, 'ip')(wanted)
    : `run ${shellLine('crm', 'cluster', 'renumber', `${ip}=${wanted}`)}, which also changes the other uses of the address and restarts all resources`;
}

/** A new address takes the place of one that is no longer wanted, if there is one. */
export async function addressesUpdate(
  pair: Pair,
  name: string,
  wanted: readonly string[],
): Promise<PlannedUpdate> {
  const current = configuredAddresses(pair.cib, name);
  const gone = current.filter(({ ip }) => !wanted.some((each) => isSameAddress(each, ip)));
  const fresh = wanted.filter((each) => !current.some(({ ip }) => isSameAddress(each, ip)));
  const parts: SettingUpdate[] = [];
  for (const [index, { id, ip }] of gone.entries()) {
    const to = fresh[index];
    const part = to === undefined ? removal(id, ip) : await addressUpdate(pair, id, [ip, to]);
    if (!part.ok) return part;
    parts.push(part.value);
  }
  const added = fresh.slice(gone.length);
  const last = added.length === 0 ? undefined : await addition(pair, name, added);
  if (last?.ok === false) return last;
  parts.push(...(last === undefined ? [] : [last.value]));
  return ok({
    text: parts.map(({ text }) => text).join(', '),
    edits: parts.flatMap(({ edits }) => edits),
    impact: parts.flatMap(({ impact }) => impact ?? []).join(' '),
  });
}

/** The uses are looked up by the edit, because another option may have replaced a check. */
function removal(id: string, ip: string): PlannedUpdate {
  const refuseUses: CibEdit = (cib) => {
    const [use] = usesOf(cib, ip);
    return use === undefined
      ? ok(cib)
      : fail(`--address: the setting ${use.name} of ${use.id} contains ${ip}; change it first`);
  };
  return ok({
    text: `remove the address ${ip}`,
    edits: [deleteObject(id), refuseUses],
    impact: `REMOVE ${ip}; its clients are disconnected.`,
  });
}

async function addition(
  { nodes, cib }: Pair,
  name: string,
  added: readonly string[],
): Promise<PlannedUpdate> {
  const [first = ''] = setupNamed(cib, name)?.addresses ?? [];
  const group = parentResource(cib, first);
  const errors = [
    ...(group === undefined ? findManualMoveErrors(cib, name, first) : []),
    ...findValueConflicts(cib, added),
    ...(await checkFloatingAddresses(nodes, added)),
  ];
  if (errors.length > 0) return fail(errors);
  const restart = group !== undefined && idOf(group) === name;
  return ok({
    text: `add ${listOf(added)}`,
    edits: added.map((ip) => (edited) => withAddress(edited, name, ip)),
    impact: restart ? `RESTART the programs of ${name}.` : `START ${listOf(added)}.`,
  });
}

function withAddress(cib: XmlElement, name: string, ip: string): ReturnType<CibEdit> {
  const ids = setupNamed(cib, name)?.addresses ?? [];
  const [first = ''] = ids;
  let index = 1;
  while (findResourceElement(cib, addressId(name, index)) !== undefined) index += 1;
  const id = addressId(name, index);
  const stickiness = metaOf(cib, first, 'resource-stickiness');
  const meta = stickiness === undefined ? {} : { 'resource-stickiness': stickiness };
  const parent = parentResource(cib, first);
  const members = parent?.children ?? [];
  const last = members.findLastIndex((each) => each.kind === 'element' && ids.includes(idOf(each)));
  const before = (member: XmlElement): boolean => members.indexOf(member) > last;
  return combinedEdit([
    addObject(addressObject(cib, id, ip, meta)),
    ...(parent === undefined
      ? addressHolder(name, [first, id]).objects.map(addObject)
      : [moveResource(id, { group: idOf(parent), before })]),
  ])(cib);
}
