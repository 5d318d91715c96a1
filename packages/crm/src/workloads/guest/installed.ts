/** Reads the installed definition of a guest, and checks a new one against it and against both nodes. */
import { fail, formatAgentName, ok, type Result } from '@holdfast/base';
import { childElements, firstChild, type XmlElement } from '@holdfast/cib';
import {
  guestChangeRefusals,
  type GuestDomain,
  guestLayoutOf,
  guestMigrationTimeoutSeconds,
  parseGuestDomain,
  replicatedGuestXml,
} from '@holdfast/guest';
import { fetchCib } from '../../core/cib/change.ts';
import type { CrmShell } from '../../core/shell.ts';
import {
  type NodePair,
  onBothNodes,
  type RecipeNode,
  runScript,
  startingWith,
} from '../../change/nodes.ts';
import { nodeWithRole } from '../common/readiness.ts';
import { listPrimitives } from '../common/preparation.ts';
import {
  findHostErrors,
  findHostTies,
  type ManagedGuest,
  readDefinition,
  readDefinitionText,
  VM_AGENT,
} from './definition.ts';
import { VIRSH } from './libvirt.ts';
import { readCrmStatus } from '../../core/status.ts';

export type InstalledGuest = ManagedGuest & {
  readonly path: string;
  readonly device: string;
  /** The active node comes first, and its definition counts unless it is damaged. */
  readonly nodes: NodePair;
  readonly copies: readonly [string, string];
  readonly text: string;
  readonly cib: XmlElement;
};

export type GuestChange = { readonly text: string; readonly warnings: readonly string[] };

const QEMU_COMMAND = `${VIRSH} domxml-to-native qemu-argv --xml "$file"`;

/** libvirt ignores misspelled elements, which the schema finds, and passes any model of network card on to QEMU. */
const VALIDATORS = [
  'virt-xml-validate "$file" domain',
  QEMU_COMMAND,
  String.raw`models=$("$(xmllint --xpath 'string(/domain/devices/emulator)' "$file")" -device help) || exit 0
for model in $(${QEMU_COMMAND} | grep -o -e '-device .{"driver":"[^"]*' | sed 's/.*"//'); do
  case $models in *\"$model\"*) ;; *) echo "QEMU has no device $model; choose another model" >&2; exit 1 ;; esac
done`,
];

export async function readInstalledGuest(
  shell: CrmShell,
  pair: NodePair,
  id: string,
): Promise<Result<InstalledGuest, string>> {
  const status = await readCrmStatus(shell);
  if (!status.ok) return fail(status.fault.message);
  const { found } = status.value;
  const guests = listPrimitives(found, pair[0].name).filter(
    ({ agent }) => formatAgentName(agent) === VM_AGENT,
  );
  const path = guests.find((each) => each.id === id)?.parameters['config'];
  if (path === undefined)
    return fail(
      `${id} is not a guest of crm setup vm; known guests: ${guests.map((each) => each.id).join(', ') || 'none'}`,
    );
  const active =
    nodeWithRole(found, id, 'Started') ??
    nodeWithRole(found, `${id}-volume`, 'Promoted') ??
    pair[0];
  const nodes = startingWith(pair, active.name);
  const current = await fetchCib(shell);
  if (!current.ok) return fail(current.fault.message);
  const files = await readCopies(nodes, path);
  return files.ok ? ok({ ...files.value, id, path, nodes, cib: current.value.cib }) : files;
}

export async function readCopies(
  nodes: NodePair,
  path: string,
): Promise<Result<Pick<InstalledGuest, 'copies' | 'text' | 'domain' | 'device'>, string>> {
  const copies = await onBothNodes(nodes, (node) => readDefinitionText(node, path));
  if (!copies.ok) return copies;
  const index = parseGuestDomain(copies.value[0]).ok ? 0 : 1;
  const domain = await readDefinition(nodes[index], path);
  if (!domain.ok) return domain;
  const device = domain.value.disks[0]?.path ?? '';
  return ok({ copies: copies.value, text: copies.value[index], domain: domain.value, device });
}

export async function checkChange(
  guest: InstalledGuest,
  edited: string,
): Promise<Result<GuestChange, readonly string[]>> {
  const { id, nodes, device, cib } = guest;
  const parsed = parseGuestDomain(edited);
  if (!parsed.ok) return fail([parsed.fault]);
  const domain = parsed.value;
  const refusals = [
    ...guestChangeRefusals(guest.domain, domain).map(({ message }) => message),
    ...findMissingMac(domain),
  ];
  if (refusals.length > 0) return fail(refusals);
  const layout = guestLayoutOf(domain);
  if (layout.totalBytes > guestLayoutOf(guest.domain).totalBytes)
    return fail([`the size of a disk cannot be edited; use crm vm grow ${id}`]);
  const text = replicatedGuestXml(domain, device, layout);
  const errors = await findHostErrors(nodes, cib, { id, domain });
  if (errors.length > 0) return fail(errors);
  const previous = guest.copies.find((each) => each !== text && parseGuestDomain(each).ok) ?? text;
  const valid = await onBothNodes(nodes, (node) => validate(node, text, previous));
  if (!valid.ok) return fail([valid.fault]);
  const seconds = guestMigrationTimeoutSeconds(domain);
  const advice = `more memory takes longer to migrate; set the timeout of migrate_to to at least ${seconds}s with crm configure edit ${id}`;
  const warnings = seconds > guestMigrationTimeoutSeconds(guest.domain) ? [advice] : [];
  return ok({ text, warnings: [...warnings, ...(await findHostTies(nodes[0], domain))] });
}

function findMissingMac({ xml }: GuestDomain): readonly string[] {
  const interfaces = childElements(xml, 'devices').flatMap((each) =>
    childElements(each, 'interface'),
  );
  return interfaces.some((each) => firstChild(each, 'mac') === undefined)
    ? [
        'an interface has no MAC address, so it would get a new one at every start; add <mac address="52:54:00:…"/>',
      ]
    : [];
}

/** A validator that also rejects the previous definition cannot judge this guest on this node. */
async function validate(
  node: RecipeNode,
  text: string,
  previous: string,
): Promise<Result<unknown, string>> {
  for (const validator of VALIDATORS) {
    const script = `file=$(mktemp) || exit; trap 'rm -f "$file"' EXIT; cat >"$file"; ${validator} >/dev/null`;
    const result = await runScript(node, script, { input: text });
    if (!result.ok && (await runScript(node, script, { input: previous })).ok) return result;
  }
  return ok(undefined);
}
