/** The interface sections: ports, priorities and heartbeats of the links (rules T4.2 to T4.5, T6.11). */
import { type Milliseconds, milliseconds } from '@holdfast/base';
import type { CheckedSection, ConfValue } from '../check/check.ts';
import { addFault, addWarning, type ConfFindings } from '../fault.ts';
import type { LinkConf, TotemConf } from '../model.ts';

export const MCASTPORT_DEFAULT = 5405;
const PRIORITY_DEFAULT = 1;
const PONGS_DEFAULT = 2;
const PRECISION_DEFAULT = 2048;

type LinkRules = {
  /** Number of addresses per node. */
  readonly links: number;
  /** The effective token timeout, from which the heartbeat times are derived. */
  readonly tokenMs: Milliseconds;
  readonly transport: TotemConf['transport'];
};

/** Returns every link for which the nodes have addresses. Settings missing from an interface section are derived. */
export function readLinks(
  totem: CheckedSection | undefined,
  rules: LinkRules,
  found: ConfFindings,
): readonly LinkConf[] {
  const given = new Map<number, CheckedSection>();
  for (const block of totem?.blocks ?? []) {
    if (block.name !== 'interface') continue;
    const link = block.integers.get('linknumber')?.value ?? ringNumberOf(block, rules, found);
    const earlier = given.get(link);
    given.set(link, earlier === undefined ? block : over(earlier, block));
    checkInterface(block, link, rules, found);
  }
  const base = nonZero(given.get(0)?.integers.get('mcastport')?.value) ?? MCASTPORT_DEFAULT;
  return Array.from({ length: Math.max(1, rules.links) }, (_, link) =>
    readLink(given.get(link), link, { ...rules, base }),
  );
}

/**
 * Returns the link of a Corosync 2 interface section. `ringnumber` counts only in a file with redundant rings over UDP.
 * Releases up to 0.2.0 accept the other files and ignore it, and all nodes must choose the same ports.
 */
function ringNumberOf(block: CheckedSection, rules: LinkRules, found: ConfFindings): number {
  const read = block.texts.get('ringnumber');
  if (read === undefined || read.value === '0') return 0;
  if (rules.transport !== 'knet' && rules.links > 1 && /^[0-7]$/.test(read.value))
    return Number(read.value);
  const place = { ...read, key: 'totem.interface.ringnumber' };
  addWarning(
    found,
    place,
    'has no effect here, so this section applies to link 0',
    'use linknumber',
  );
  return 0;
}

/** Merges two interface sections for the same link. If a key is repeated, the last value wins. */
function over(earlier: CheckedSection, later: CheckedSection): CheckedSection {
  return {
    ...later,
    integers: new Map([...earlier.integers, ...later.integers]),
    texts: new Map([...earlier.texts, ...later.texts]),
  };
}

/** Reads the settings of one link. Link i listens on mcastport + i unless its own interface section sets a port. */
function readLink(
  block: CheckedSection | undefined,
  link: number,
  { tokenMs, base }: LinkRules & { readonly base: number },
): LinkConf {
  const number = (key: string): number | undefined => block?.integers.get(key)?.value;
  const pongCount = nonZero(number('knet_pong_count')) ?? PONGS_DEFAULT;
  const timeout = nonZero(number('knet_ping_timeout')) ?? Math.floor(tokenMs / pongCount);
  const interval = nonZero(number('knet_ping_interval')) ?? Math.floor(tokenMs / (2 * pongCount));
  return {
    link,
    port: nonZero(number('mcastport')) ?? base + link,
    priority: number('knet_link_priority') ?? PRIORITY_DEFAULT,
    pingIntervalMs: milliseconds(interval),
    pingTimeoutMs: milliseconds(timeout),
    pingPrecision: nonZero(number('knet_ping_precision')) ?? PRECISION_DEFAULT,
    pongCount,
  };
}

function checkInterface(
  block: CheckedSection,
  link: number,
  rules: LinkRules,
  found: ConfFindings,
): void {
  warnUnused(block, found);
  if (link >= Math.max(1, rules.links)) {
    const place = { ...placeOf(block, 'linknumber'), value: String(link) };
    const what = 'refers to a link for which no node has an address';
    addWarning(found, place, what, `add ring${link}_addr to every node, or remove the section`);
  }
  const priority = block.integers.get('knet_link_priority');
  if (priority !== undefined && priority.value > PRIORITY_DEFAULT && rules.transport !== 'knet') {
    const place = { ...placeOf(block, 'knet_link_priority'), value: String(priority.value) };
    addFault(found, place, 'needs transport knet', 'set transport: knet, or remove it');
  }
  checkHeartbeat(block, rules, found);
}

function checkHeartbeat(block: CheckedSection, rules: LinkRules, found: ConfFindings): void {
  const interval = nonZero(block.integers.get('knet_ping_interval')?.value);
  const timeout = nonZero(block.integers.get('knet_ping_timeout')?.value);
  if ((interval === undefined) !== (timeout === undefined)) {
    const key = interval === undefined ? 'knet_ping_timeout' : 'knet_ping_interval';
    const other = interval === undefined ? 'knet_ping_interval' : 'knet_ping_timeout';
    addWarning(found, placeOf(block, key), `is set without ${other}`, 'set both, or neither');
  } else if (interval !== undefined && timeout !== undefined && interval > timeout) {
    const what = `is longer than knet_ping_timeout (${timeout} ms): the link would never come up`;
    addWarning(
      found,
      { ...placeOf(block, 'knet_ping_interval'), value: String(interval) },
      what,
      'lower it',
    );
  }
  if (timeout !== undefined && timeout >= rules.tokenMs) {
    const place = { ...placeOf(block, 'knet_ping_timeout'), value: String(timeout) };
    const what = `is not shorter than the token timeout (${rules.tokenMs} ms): a link failure would split the cluster before another link could take over`;
    addWarning(found, place, what, `use ${Math.floor(rules.tokenMs / 2)}`);
  }
}

function placeOf(
  block: CheckedSection,
  key: string,
): { readonly line: number; readonly key: string } {
  return { line: block.integers.get(key)?.line ?? block.line, key: `totem.interface.${key}` };
}

function warnUnused(block: CheckedSection, found: ConfFindings): void {
  const bind = block.texts.get('bindnetaddr');
  if (bind !== undefined) {
    const place = { ...bind, key: 'totem.interface.bindnetaddr' };
    addWarning(
      found,
      place,
      'is ignored: the addresses in nodelist are used instead',
      'remove the line',
    );
  }
  const broadcast = block.texts.get('broadcast');
  if (broadcast?.value === 'yes') {
    const place = { ...broadcast, key: 'totem.interface.broadcast' };
    const what = 'is ignored: datagrams are sent to each node by unicast';
    addWarning(found, place, what, 'remove the line');
  }
}

/** Returns the `link_mode`, and warns if it is set when there is only one link. */
export function linkMode(
  read: ConfValue<string> | undefined,
  links: number,
  found: ConfFindings,
): TotemConf['linkMode'] {
  if (read === undefined) return 'passive';
  if (links <= 1) {
    const what = 'has no effect: each node has only one link';
    addWarning(found, { ...read, key: 'totem.link_mode' }, what, 'add ring1_addr, or remove it');
  }
  return read.value === 'active' || read.value === 'rr' ? read.value : 'passive';
}

function nonZero(value: number | undefined): number | undefined {
  return value === 0 ? undefined : value;
}
