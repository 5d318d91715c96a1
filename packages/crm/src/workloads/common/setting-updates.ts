/** Changes the settings that several recipes have. Each edit touches only its own values, so that others stay. */
import { isIPv6 } from 'node:net';
import { CHECK_KINDS, fail, ok, type Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { everyResourceElement, nvpairValues } from '@holdfast/crm-language';
import type { NodePair } from '../../change/nodes.ts';
import { setResourcePair } from '../../core/cib/resource-edits.ts';
import { checkFloatingAddress } from './address.ts';
import type { CibEdit } from './override.ts';
import type { CommandsStep } from './plan.ts';

export type SettingUpdate = {
  /** A phrase such as "set the check of shop-service to 8080". */
  readonly text: string;
  /** The steps that precede the commit. They are rolled back with it. */
  readonly steps?: readonly CommandsStep[];
  readonly edits: readonly CibEdit[];
  /** Names what is restarted. */
  readonly impact?: string;
  readonly warnings?: readonly string[];
};

export type PlannedUpdate = Result<SettingUpdate, readonly string[]>;

type AddressUse = {
  readonly id: string;
  readonly tag: string;
  readonly name: string;
  readonly value: string;
};

const CHECK_NAMES = [
  'service-check',
  ...CHECK_KINDS.flatMap((kind) => [`monitor_${kind}`, `ready_${kind}`]),
];

export function parameterEdit(id: string, name: string, value: string | null): CibEdit {
  return (cib) => setResourcePair(cib, id, 'instance_attributes', { name, value });
}

export function metaEdit(id: string, name: string, value: string | null): CibEdit {
  return (cib) => setResourcePair(cib, id, 'meta_attributes', { name, value });
}

export function checkUpdate(id: string, check: string): SettingUpdate {
  return {
    text: check === 'none' ? `remove the check of ${id}` : `set the check of ${id} to ${check}`,
    edits: [metaEdit(id, 'service-check', check === 'none' ? null : check)],
  };
}

/** Returns the text with each occurrence of the whole address replaced. */
export function replaceAddress(text: string, from: string, to: string): string {
  const separator = isIPv6(from) ? /([^\w:])/ : /([^\w.])/;
  return text
    .split(separator)
    .map((word) => (word === from ? to : word))
    .join('');
}

export function usesOf(cib: XmlElement, address: string): readonly AddressUse[] {
  return everyResourceElement(cib).flatMap((resource) =>
    (['instance_attributes', 'meta_attributes'] as const).flatMap((tag) =>
      Object.entries(nvpairValues(resource, tag))
        .filter(([, value]) => replaceAddress(value, address, '') !== value)
        .map(([name, value]) => ({ id: resource.attributes['id'] ?? '', tag, name, value })),
    ),
  );
}

/** The checks follow the address. Any other use may be that of a program which would have to be told too. */
export async function addressUpdate(
  { nodes, cib }: { readonly nodes: NodePair; readonly cib: XmlElement },
  id: string,
  [from, to]: readonly [string, string],
): Promise<PlannedUpdate> {
  const others = usesOf(cib, from).filter((use) => use.id !== id || use.name !== 'ip');
  const foreign = others.find(({ name }) => !CHECK_NAMES.includes(name));
  if (foreign !== undefined)
    return fail([
      `--address: the setting ${foreign.name} of ${foreign.id} contains ${from} too; run crm cluster renumber ${from}=${to}, which changes every use and restarts all resources`,
    ]);
  if (others.length > 0 && isIPv6(from) !== isIPv6(to))
    return fail([
      `--address: a check contains ${from}, which is of another IP version than ${to}; change the check to use localhost first`,
    ]);
  const errors = await checkFloatingAddress(nodes, to);
  if (errors.length > 0) return fail(errors);
  // The uses are looked up again, because another option may have replaced a check.
  const replaceAll: CibEdit = (current) =>
    usesOf(current, from).reduce<ReturnType<CibEdit>>(
      (edited, use) =>
        edited.ok
          ? setResourcePair(edited.value, use.id, use.tag, {
              name: use.name,
              value: replaceAddress(use.value, from, to),
            })
          : edited,
      ok(current),
    );
  const checks = [...new Set(others.map((use) => use.id))].join(', ');
  return ok({
    text: `change the address from ${from} to ${to}${checks && `, also in the check of ${checks}`}`,
    edits: [replaceAll],
    impact: `RESTART ${id} and the programs that start after it; clients of ${from} are disconnected.`,
  });
}
