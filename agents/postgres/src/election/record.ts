/**
 * The replication record lists the nodes that have complete data and identifies their database. It is stored in
 * permanent node attributes.
 *
 * Each change is a single patch against the configuration version that was read, and is made only if the writer is
 * allowed to be the primary in that version. A delayed write from a former primary therefore cannot mark its successor
 * as outdated.
 */
import { describeFailedCommand } from '@holdfast/agent';
import { readXmlTags } from '@holdfast/agent/xml';
import {
  isPromotablePostgresNode,
  type PostgresDataState,
  type PostgresDataStates,
  type PostgresView,
} from './election.ts';
import { overridesPostgresRecord } from './resumption.ts';
import type { PostgresWorld } from '../world.ts';

export type PostgresRecord = Pick<PostgresView, 'adopted' | 'replacement' | 'isOverridden'> & {
  readonly states: PostgresDataStates;
  /** The system identifier of the database; undefined before the first promotion. */
  readonly system: string | undefined;
  readonly nodes: readonly CibNode[];
};

type XmlAttributes = Readonly<Record<string, string>>;

type CibNode = {
  readonly name: string;
  readonly id: string;
  readonly sets: string[];
  readonly pairs: Map<
    string,
    { readonly set: string; readonly id: string; readonly value: string }
  >;
};

/**
 * A monitor must finish even if a member does not store the change. A promotion has more time and uses it, because the
 * change may still take effect after a timeout, and the other node can then no longer be promoted either.
 */
const CHANGE_TIMEOUT = { leastMs: 8000, mostMs: 30_000, shareOfRemaining: 0.25 };
const ATTEMPTS = 10;
/** The exit code of cibadmin if the configuration has changed in the meantime. */
const OLD_VERSION = 103;

export function postgresDataAttribute({ resource }: { readonly resource: string }): string {
  return `postgres-${resource}-data`;
}

/** An administrator sets this to `true`. The promotion changes it to `false`, and to `replace-ID` on other nodes. */
export function postgresAdoptAttribute({ resource }: { readonly resource: string }): string {
  return `postgres-${resource}-adopt`;
}

function systemAttribute({ resource }: PostgresWorld): string {
  return `postgres-${resource}-system`;
}

export async function readPostgresRecord(world: PostgresWorld): Promise<PostgresRecord> {
  const nodes = parseNodes(await queryCib(world, ['--scope', 'nodes']));
  const states = new Map<string, PostgresDataState>();
  let system: string | undefined;
  for (const { name, pairs } of nodes) {
    const value = pairs.get(postgresDataAttribute(world))?.value;
    if (value !== 'complete' && value !== 'outdated') continue;
    states.set(name, value);
    system ??= pairs.get(systemAttribute(world))?.value;
  }
  return applyChoice(world, { states, system, nodes, adopted: findAdoptedNode(world, nodes) });
}

/** The node that an administrator or `resume-policy` has chosen is the only complete one. */
async function applyChoice(world: PostgresWorld, stored: PostgresRecord): Promise<PostgresRecord> {
  const { nodes, adopted } = stored;
  const choose = (node: string): PostgresDataStates =>
    new Map([
      ...[...stored.states.keys()].map((name) => [name, 'outdated'] as const),
      [node, 'complete'],
    ]);
  const states = adopted === undefined ? stored.states : choose(adopted);
  const own = nodes.find(({ name }) => name === world.node && states.get(name) !== 'complete');
  const replacement = own && /^replace-(\w+)$/.exec(adoptValueOf(world, own))?.[1];
  const isOverridden =
    states.get(world.node) === 'outdated' &&
    (adopted ?? replacement) === undefined &&
    (await overridesPostgresRecord(world));
  return {
    ...stored,
    states: isOverridden ? choose(world.node) : states,
    replacement,
    isOverridden,
  };
}

function adoptValueOf(world: PostgresWorld, { pairs }: CibNode): string {
  return pairs.get(postgresAdoptAttribute(world))?.value ?? 'false';
}

function findAdoptedNode(world: PostgresWorld, nodes: readonly CibNode[]): string | undefined {
  const names = nodes.filter((n) => adoptValueOf(world, n) === 'true').map(({ name }) => name);
  if (names.length <= 1) return names[0];
  world.warn(
    'adoption',
    `${postgresAdoptAttribute(world)} is ignored, because it is true on ${names.join(' and ')}; delete it on all but one node`,
  );
  return undefined;
}

/** Returns the change to a node's adoption attribute that goes with its new state. */
function advanceAdoption(
  world: PostgresWorld,
  node: CibNode,
  { isComplete, id }: { readonly isComplete: boolean; readonly id: string | undefined },
): XmlAttributes {
  const name = postgresAdoptAttribute(world);
  if (id !== undefined) return { [name]: isComplete ? 'false' : `replace-${id}` };
  return isComplete && adoptValueOf(world, node) !== 'false' ? { [name]: 'false' } : {};
}

/**
 * Throws if the change was rejected or its result is unknown. The `change` callback receives the states to be
 * modified.
 */
export async function changePostgresRecord(
  world: PostgresWorld,
  system: string,
  change: (states: PostgresDataStates) => PostgresDataStates,
): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    const version = await readVersion(world);
    const { states, nodes, adopted } = await readPostgresRecord(world);
    if (!isPromotablePostgresNode(world.node, states))
      throw new Error(`${world.node} is no longer recorded as having complete data`);
    const after = new Map([...states, ...change(states)]);
    const id = adopted && new Date(world.now()).toISOString().replaceAll(/[-:]|\.\d+/g, '');
    const changes = nodes.flatMap((node) => {
      const state = after.get(node.name);
      return patchNode(node, {
        ...(state && { [postgresDataAttribute(world)]: state, [systemAttribute(world)]: system }),
        ...advanceAdoption(world, node, { isComplete: state === 'complete', id }),
      });
    });
    if (changes.length === 0) return;
    const patch = `<diff format="2">${formatVersions(version)}${changes.join('')}</diff>`;
    const command = ['cibadmin', '--patch', '--xml-text', patch];
    const ran = await world.run(command, { timeoutMs: changeTimeoutMs(world) });
    if (ran.code === 0) return;
    if (ran.code !== OLD_VERSION || attempt === ATTEMPTS)
      throw new Error(`cannot change the cluster's record: ${describeFailedCommand(ran)}`);
  }
}

function changeTimeoutMs(world: PostgresWorld): number {
  const { leastMs, mostMs, shareOfRemaining } = CHANGE_TIMEOUT;
  return Math.min(mostMs, Math.max(leastMs, Math.floor(world.remainingMs() * shareOfRemaining)));
}

async function readVersion(world: PostgresWorld): Promise<XmlAttributes> {
  const xml = await queryCib(world, ['--no-children', '--xpath', '/cib']);
  return readXmlTags(xml, 'cib')[0]?.attributes ?? {};
}

function formatVersions(version: XmlAttributes): string {
  const { admin_epoch: admin = '0', epoch = '0', num_updates: updates = '0' } = version;
  const source = `<source admin_epoch="${admin}" epoch="${epoch}" num_updates="${updates}"/>`;
  const target = `<target admin_epoch="${admin}" epoch="${Number(epoch) + 1}" num_updates="0"/>`;
  return `<version>${source}${target}</version>`;
}

/** Uses the same IDs as crm_attribute, so that the operator's commands change the same elements. */
function patchNode({ id, sets, pairs }: CibNode, values: XmlAttributes): readonly string[] {
  const nodePath = `/cib/configuration/nodes/node[@id='${id}']`;
  const setPath = (set: string): string => `${nodePath}/instance_attributes[@id='${set}']`;
  const create = (path: string, xml: string): string =>
    `<change operation="create" path="${path}" position="0">${xml}</change>`;
  const ownSet = `nodes-${id}`;
  const changes: string[] = [];
  const added: string[] = [];
  for (const [name, value] of Object.entries(values)) {
    const old = pairs.get(name);
    const pairId = old?.id ?? `${ownSet}-${name.replaceAll(/[^\p{L}\p{N}\p{M}_.-]/gu, '.')}`;
    const pair = `<nvpair id="${pairId}" name="${name}" value="${value}"/>`;
    if (old === undefined) added.push(pair);
    else if (old.value !== value)
      changes.push(
        `<change operation="modify" path="${setPath(old.set)}/nvpair[@id='${pairId}']"><change-list><change-attr name="value" operation="set" value="${value}"/></change-list><change-result>${pair}</change-result></change>`,
      );
  }
  if (added.length === 0 || sets.includes(ownSet))
    return [...changes, ...added.map((pair) => create(setPath(ownSet), pair))];
  const set = `<instance_attributes id="${ownSet}">${added.join('')}</instance_attributes>`;
  return [...changes, create(nodePath, set)];
}

function parseNodes(xml: string): readonly CibNode[] {
  const nodes: CibNode[] = [];
  for (const { name: tag, attributes } of readXmlTags(
    xml,
    'node',
    'instance_attributes',
    'nvpair',
  )) {
    const { id = '', uname = '', name = '', value = '' } = attributes;
    const node = nodes.at(-1);
    if (tag === 'node') nodes.push({ name: uname, id, sets: [], pairs: new Map() });
    else if (tag === 'instance_attributes') node?.sets.push(id);
    else node?.pairs.set(name, { set: node.sets.at(-1) ?? '', id, value });
  }
  return nodes;
}

async function queryCib(world: PostgresWorld, words: readonly string[]): Promise<string> {
  const ran = await world.run(['cibadmin', '--query', ...words]);
  if (ran.code !== 0) throw new Error(`cannot query the cluster: ${describeFailedCommand(ran)}`);
  return ran.stdout;
}
