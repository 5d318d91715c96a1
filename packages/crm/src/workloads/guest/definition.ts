/** Reads, checks and installs the definition from which the cluster starts a guest. */
import { fail, isGuestAgent, ok, type Result } from '@holdfast/base';
import { changeChild, parseBoolean, withChildren, type XmlElement } from '@holdfast/cib';
import { everyResourceElement, nvpairValues } from '@holdfast/crm-language';
import {
  checkGuestMemory,
  examineGuestHost,
  guestCautions,
  type GuestDomain,
  guestMigrationBlockers,
  type GuestProblem,
  guestRefusals,
  localNetworkWarnings,
  missingGuestFiles,
  parseGuestDomain,
} from '@holdfast/guest';
import type { NodePair, RecipeNode } from '../../change/nodes.ts';
import { runnerOf } from './libvirt.ts';

export const VM_AGENT = 'ocf:holdfast:vm';
export const LOCAL_NETWORK = 'guest-local-network';

export type ManagedGuest = { readonly id: string; readonly domain: GuestDomain };

export type HostVerdict = {
  readonly errors: readonly string[];
  /** The reasons why the guest cannot migrate between the nodes while it runs. */
  readonly blockers: readonly string[];
};

/** Gives the guest the name of its resource if the agent cannot use its own, which may contain spaces. */
export function withUsableName(domain: GuestDomain, name: string): GuestDomain {
  const renamed = withGuestName(domain, name);
  return guestRefusals(renamed).length < guestRefusals(domain).length ? renamed : domain;
}

export function withGuestName(domain: GuestDomain, name: string): GuestDomain {
  const xml = changeChild(domain.xml, 'name', (each) =>
    withChildren(each, [{ kind: 'text', text: name }]),
  );
  return { ...domain, name, xml };
}

/** Returns an empty string if the file is missing. */
export async function readDefinitionText(
  { name, access }: RecipeNode,
  path: string,
): Promise<Result<string, string>> {
  const file = await access.readFile(path);
  return file.ok ? ok(file.value?.toString('utf8') ?? '') : fail(`${name}: ${file.fault}`);
}

export async function readDefinition(
  node: RecipeNode,
  path: string,
): Promise<Result<GuestDomain, string>> {
  const text = await readDefinitionText(node, path);
  if (!text.ok) return text;
  const domain =
    text.value === '' ? fail('the file is missing or empty') : parseGuestDomain(text.value);
  return domain.ok
    ? domain
    : fail(`${node.name}: ${path}: ${domain.fault}; restore it from the other node or a backup`);
}

export async function writeDefinition(
  nodes: readonly RecipeNode[],
  path: string,
  text: string,
): Promise<Result<unknown, string>> {
  for (const { name, access } of nodes) {
    const written = await access.writeFile(path, text, 0o600);
    if (!written.ok) return fail(`${name}: ${written.fault}`);
  }
  return ok(undefined);
}

/** Returns the guests of the cluster, including those that are configured by hand. */
export async function listManagedGuests(
  [one, other]: NodePair,
  cib: XmlElement,
): Promise<readonly ManagedGuest[]> {
  const guests: ManagedGuest[] = [];
  for (const resource of everyResourceElement(cib)) {
    const { id = '', provider = '', type = '' } = resource.attributes;
    const { config } = nvpairValues(resource, 'instance_attributes');
    if (config === undefined || !isGuestAgent({ provider, type })) continue;
    const first = await readDefinition(one, config);
    const domain = first.ok ? first : await readDefinition(other, config);
    if (domain.ok) guests.push({ id, domain: domain.value });
  }
  return guests;
}

/** Checks that each of the nodes could run the guest together with the others. */
export async function examineHosts(
  nodes: readonly RecipeNode[],
  domain: GuestDomain,
  others: readonly ManagedGuest[],
): Promise<HostVerdict> {
  const hosts = await Promise.all(
    nodes.map(async (node) => {
      const run = runnerOf(node);
      const { problems, files, migrationIdentities } = await examineGuestHost(run, domain);
      const missing = await missingGuestFiles(run, files);
      const memory = await checkGuestMemory(run, [domain, ...others.map((each) => each.domain)]);
      return {
        errors: problemsOn(node, [...problems, ...missing, ...memory]),
        migrationIdentities,
      };
    }),
  );
  const [first = [], second = []] = hosts.map((each) => each.migrationIdentities);
  const differences = first.filter(({ name, digest }) =>
    second.some((each) => each.name === name && each.digest !== digest),
  );
  return {
    errors: hosts.flatMap(({ errors }) => errors),
    blockers: [
      ...guestMigrationBlockers(domain),
      ...differences.map(({ name }) => `${name} differs between the nodes`),
    ],
  };
}

/** Returns the obstacles for a guest that the cluster already has. A migration to a different CPU could crash it. */
export async function findHostErrors(
  nodes: NodePair,
  cib: XmlElement,
  { id, domain }: ManagedGuest,
): Promise<readonly string[]> {
  const others = (await listManagedGuests(nodes, cib)).filter((each) => each.id !== id);
  const { errors, blockers } = await examineHosts(nodes, domain, others);
  const migrates = everyResourceElement(cib).some(
    (each) =>
      each.attributes['id'] === id &&
      parseBoolean(nvpairValues(each, 'meta_attributes')['allow-migrate']) === true,
  );
  const fix = `run crm resource meta ${id} set allow-migrate false first`;
  return [
    ...errors,
    ...(migrates ? blockers : []).map((reason) => `${id} could not migrate: ${reason}; ${fix}`),
  ];
}

export function problemsOn(
  { name }: RecipeNode,
  problems: readonly GuestProblem[],
): readonly string[] {
  return problems.map(({ message }) => `${name}: ${message}`);
}

/** Returns the reasons why no client could follow the guest to the other node. */
export async function findLocalNetworks(
  node: RecipeNode,
  domain: GuestDomain,
): Promise<readonly string[]> {
  const networks = await localNetworkWarnings(runnerOf(node), domain);
  return networks.filter(({ code }) => code === LOCAL_NETWORK).map(({ message }) => message);
}

/** Returns the warnings about parts of the guest that do not prevent its start, but stay behind when it moves. */
export async function findHostTies(
  node: RecipeNode,
  domain: GuestDomain,
): Promise<readonly string[]> {
  const networks = await localNetworkWarnings(runnerOf(node), domain);
  return [...networks.map(({ message }) => message), ...guestCautions(domain)];
}
