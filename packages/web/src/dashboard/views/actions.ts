/** The dashboard's actions. Each is a `crm` command, which is first run against a copy of the CIB for its preview. */
import { fail, nodeName, ok } from '@holdfast/base';
import {
  applyCibChange,
  changeChild,
  type Cib,
  cibChangeBetween,
  cibConfigurationElement,
  parseXml,
  readCibElement,
  setNodeAttribute,
  type XmlElement,
} from '@holdfast/cib';
import { findNodeElement, findResourceElement } from '@holdfast/crm-language';
import { type Client, type ClusterStatus, type Methods, READING_METHODS } from '@holdfast/ipc';
import { queryCib } from '../../daemon/snapshot.ts';
import type { ActionResult, Preview } from '../types.ts';
import { primitiveIds } from './details.ts';
import { forecast } from './forecast.ts';
import { crm, invalid, nameIn, type Outcome, type Parameters, type Query } from './request.ts';

/** The words of each command. A word in upper case stands for the parameter of that name. */
const COMMANDS: ReadonlyMap<string, string> = new Map([
  ['start', 'resource start RESOURCE'],
  ['stop', 'resource stop RESOURCE'],
  // A lasting constraint would resume an impossible move later, and move the resource back after a failover.
  ['move', 'resource move RESOURCE NODE --until-done'],
  ['clear', 'resource clear RESOURCE'],
  ['cleanup', 'resource cleanup RESOURCE'],
  ['resource-maintenance', 'maintenance on RESOURCE'],
  ['resource-ready', 'maintenance off RESOURCE'],
  ['standby', 'node standby NODE'],
  ['online', 'node online NODE'],
  ['node-maintenance', 'node maintenance NODE'],
  ['node-ready', 'node ready NODE'],
  ['cluster-maintenance', 'maintenance on'],
  ['cluster-ready', 'maintenance off'],
]);

const EXIT_UNSUPPORTED = 3;

function wordsOf(action: Parameters): Outcome<readonly string[]> {
  const command = COMMANDS.get(action['name'] ?? '');
  if (command === undefined)
    return invalid(`name: expected one of ${[...COMMANDS.keys()].join(', ')}`);
  const words: string[] = [];
  for (const word of command.split(' ')) {
    const value = word === word.toUpperCase() ? nameIn(action, word.toLowerCase()) : ok(word);
    if (!value.ok) return value;
    words.push(value.value);
  }
  return ok(words);
}

/** Separates the warnings, which may have several lines, from the other messages of a command. */
function resultOf({ out, err }: { readonly out: string; readonly err: string }): ActionResult {
  const messages = err.split(/^(?=[A-Z]+: )/m);
  const isWarning = (message: string): boolean => message.startsWith('WARNING: ');
  const bare = (message: string): string => message.replace(/^[A-Z]+: /, '').trim();
  return {
    text: [out, ...messages.filter((each) => !isWarning(each))].map(bare).join('\n').trim(),
    warnings: messages.filter(isWarning).map(bare),
  };
}

export const runAction: Query<ActionResult> = async (caller, action) => {
  const words = wordsOf(action);
  const output = words.ok ? await crm(caller, words.value) : words;
  return output.ok ? ok(resultOf(output.value)) : output;
};

export const previewAction: Query<Preview> = async (caller, action) => {
  const words = wordsOf(action);
  if (!words.ok) return words;
  const document = await queryCib(caller.client);
  if (!document.ok) return document;
  const copy: Copy = { cib: document.value, cleared: [], isCleanedUp: false };
  const status = await caller.client.call('cluster.status', {});
  if (!status.ok) return status;
  const client = dryRunClient(caller.client, copy, status.value);
  const output = await crm({ ...caller, client }, words.value, [EXIT_UNSUPPORTED]);
  if (!output.ok) return output;
  const resource = findResourceElement(document.value, action['resource'] ?? '');
  const changed = withoutAttributes(readCibElement(copy.cib).cib, copy.cleared);
  const cib =
    copy.isCleanedUp && resource ? withoutFailures(changed, primitiveIds(resource)) : changed;
  const predicted = forecast(words.value, readCibElement(document.value).cib, { cib });
  return predicted.ok
    ? ok({ ...predicted.value, warnings: resultOf(output.value).warnings })
    : predicted;
};

type AttributeChange = Methods['node.attribute']['params'];
/** `cleared` lists the transient attributes that the command removes. */
type Copy = { cib: XmlElement; readonly cleared: AttributeChange[]; isCleanedUp: boolean };

/**
 * Returns a client that passes queries to the daemon, and applies changes only to `copy`. A cleanup ends the command
 * as unsupported, because the command would otherwise wait for probes that never run.
 */
function dryRunClient(
  client: Client,
  copy: Copy,
  { ring, areChangesAtRisk }: ClusterStatus,
): Client {
  const durable = areChangesAtRisk !== true;
  const receipt = ok({ version: '0.0.0', storedOn: ring.members, durable, warnings: [] });
  return {
    ...client,
    call: async (method, params) => {
      const name: string = method;
      if (READING_METHODS.has(method)) return client.call(method, params);
      if (name === 'cib.change') changeCopy(copy, params as Methods['cib.change']['params']);
      else if (name === 'node.attribute') setInCopy(copy, params as AttributeChange);
      else {
        copy.isCleanedUp = name === 'resource.cleanup';
        const code = copy.isCleanedUp ? 'unsupported' : 'failed';
        return fail({ code, message: `${name} has no preview` });
      }
      return receipt as never;
    },
  };
}

function changeCopy(copy: Copy, texts: Methods['cib.change']['params']): void {
  const [before, after] = [parseXml(texts.before), parseXml(texts.after)];
  if (!before.ok || !after.ok) return;
  // A conflict means that the configuration has changed meanwhile, so the action itself will be refused.
  const changed = applyCibChange(
    cibConfigurationElement(copy.cib),
    cibChangeBetween(before.value, after.value),
  );
  if (changed.ok) copy.cib = changeChild(copy.cib, 'configuration', () => changed.value);
}

function setInCopy(copy: Copy, change: AttributeChange): void {
  const { node, name, value, lifetime } = change;
  const id = findNodeElement(copy.cib, node)?.attributes['id'] ?? node;
  if (lifetime === 'reboot') copy.cleared.push(change);
  else copy.cib = setNodeAttribute(copy.cib, { node: nodeName(node), id, name, value });
}

function dropAttributes(
  cib: Cib,
  isDropped: (node: string, name: string) => boolean,
): Cib['status']['nodes'] {
  return cib.status.nodes.map((node) => ({
    ...node,
    transientAttributes: Object.fromEntries(
      Object.entries(node.transientAttributes).filter(([name]) => !isDropped(node.name, name)),
    ),
  }));
}

function withoutAttributes(cib: Cib, cleared: readonly AttributeChange[]): Cib {
  const nodes = dropAttributes(cib, (node, name) =>
    cleared.some((each) => each.node === node && each.name === name),
  );
  return { ...cib, status: { ...cib.status, nodes } };
}

/** Returns the CIB as it would be after a cleanup, assuming that the probes find no failure. */
function withoutFailures(cib: Cib, ids: ReadonlySet<string>): Cib {
  const isFailCount = (_: string, name: string): boolean =>
    ids.has(/^(?:fail-count|last-failure)-([^#:]+)/.exec(name)?.[1] ?? '');
  const nodes = dropAttributes(cib, isFailCount).map((node) => ({
    ...node,
    history: node.history.map((each) =>
      ids.has(each.resource.replace(/:\d+$/, ''))
        ? { ...each, ops: each.ops.filter(({ rc, targetRc }) => rc === targetRc) }
        : each,
    ),
  }));
  return { ...cib, status: { ...cib.status, nodes } };
}
