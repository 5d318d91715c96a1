/** Opens the recorded state directories of a release, and reads what the daemons have restored from each file. */
import { cpSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256 } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import type { TestNode } from '@holdfast/harness/node.js';
import type { MethodName, Methods } from '@holdfast/ipc';
import type { Test } from 'tap';
import { importFrom, type Names } from './interfaces.ts';
import { NODES, type Pair, RELEASED, startNode, stateOf } from './pair.ts';
import { journal, prepareJournalPair, untilIdle, WEB_SETTINGS } from './release-pair.ts';
import { endRecordedIncidents } from './stored-incidents.ts';
import { readLedgers } from './stored-ledgers.ts';

type Fact = readonly [subject: string, value: unknown, atMs?: number];

export const recordedStateOf = (version: string): string => join(RELEASED, `state-${version}`);

/** Starts haone, which may have yet to restore the power of hatwo, and then hatwo. */
export async function openRecordedState(t: Test, checkout: string, version: string): Promise<Pair> {
  const pair = prepareJournalPair(t, checkout);
  for (const name of NODES)
    cpSync(join(recordedStateOf(version), name), stateOf(pair.folder, name), { recursive: true });
  const node = pair.cluster.node('haone');
  node.write(...WEB_SETTINGS);
  const plug = join(pair.folder, 'plug-2.off');
  if (existsSync(join(recordedStateOf(version), 'haone/power-on.json'))) writeFileSync(plug, '');
  startNode(pair, 'haone');
  await eventually('the command in power-on.json is sent', () => !existsSync(plug) || node.log());
  startNode(pair, 'hatwo');
  await eventually('both resources start', () => journal(pair).length === 2 || node.log());
  await untilIdle(pair);
  return pair;
}

async function call<Name extends MethodName>(
  node: TestNode,
  method: Name,
  params: Methods[Name]['params'],
): Promise<Methods[Name]['result']> {
  const response = await (await node.client()).call(method, params, 60_000);
  if (!response.ok) throw new Error(`${method} on ${node.name}: ${response.fault.message}`);
  return response.value;
}

/** Returns `path=value` for every field, so that a later release may add fields. */
export function fieldsOf(value: unknown, path = ''): readonly string[] {
  if (typeof value !== 'object' || value === null)
    return value === undefined ? [] : [`${path}=${JSON.stringify(value)}`];
  return Object.entries(value).flatMap(([name, field]) => fieldsOf(field, `${path}.${name}`));
}

async function historyFacts(node: TestNode): Promise<readonly Fact[]> {
  const facts: Fact[] = [];
  for (const { name, at, user } of (await call(node, 'cib.history', {})).versions) {
    const { xml } = await call(node, 'cib.version', { name });
    const [configuration = xml] = /<configuration>.*<\/configuration>/s.exec(xml) ?? [];
    facts.push([`versions/${name}`, { at, user, digest: sha256(configuration) }, Date.parse(at)]);
  }
  for (const { number, atMs, summary } of (await call(node, 'decision.list', {})).decisions) {
    const { actions, xml } = await call(node, 'decision.query', { number });
    facts.push([`decisions/${number}`, { atMs, summary, actions, digest: sha256(xml) }, atMs]);
  }
  return facts;
}

async function recordFacts(node: TestNode): Promise<readonly Fact[]> {
  const { records } = await call(node, 'resource.preflight', {});
  const { rehearsal, overrides } = await call(node, 'cluster.readiness', {});
  const { entries } = await call(node, 'fence.history', {});
  return [
    ['cib.xml', (await call(node, 'cib.query', { section: 'configuration' })).xml],
    ['shutdown.json', (await call(node, 'cluster.status', {})).lastShutdown],
    ['rehearsal.json', rehearsal],
    ['overrides.json', overrides],
    ...entries.map((entry): Fact => [`fences.json ${entry.id}`, entry, entry.startedAtMs]),
    ...records
      .filter((record) => record.node === node.name)
      .flatMap(({ resource, starts }) =>
        starts.map((start): Fact => [`starts.json ${resource}`, start, start.atMs]),
      ),
  ];
}

/** Returns the records of both nodes, except those that were created at or after `beforeMs`. */
export async function readRestoredState(
  { checkout, cluster }: Pair,
  version: string,
  beforeMs = Infinity,
): Promise<Names> {
  const { sessions } = await call(cluster.node('haone'), 'web.sessions', { user: 'root' });
  const restored = new Map([['haone web-screens.json', fieldsOf(sessions)]]);
  // The socket API does not show whether the level of an external fence agent is verified.
  const { parsePowerRecords } = (await importFrom(checkout, 'power-monitor/dist/records.js')) as {
    readonly parsePowerRecords: (text: string) => unknown;
  };
  if (existsSync(join(recordedStateOf(version), 'haone/power.json'))) {
    const power = parsePowerRecords(cluster.node('haone').read('var/lib/holdfast/power.json'));
    restored.set('haone power.json', fieldsOf(power));
  }
  const messages = await endRecordedIncidents(checkout, join(recordedStateOf(version), 'haone'));
  restored.set('haone incidents.json', fieldsOf(messages));
  for (const [file, ledger] of await readLedgers(checkout, join(recordedStateOf(version), 'haone')))
    restored.set(`haone ${file}`, fieldsOf(ledger));
  for (const node of cluster.nodes) {
    const facts = [...(await recordFacts(node)), ...(await historyFacts(node))];
    for (const [subject, value, atMs = 0] of facts)
      if (atMs < beforeMs) restored.set(`${node.name} ${subject}`, fieldsOf(value));
  }
  return Object.fromEntries(restored);
}
