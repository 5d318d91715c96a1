/**
 * Simulates a two-node cluster with its PDUs, links, arbitrator and watchdogs in virtual time, and reports the
 * outcome of a single failure.
 */
import { assert, milliseconds, nodeName } from '@holdfast/base';
import { encodeCibFile, parseXml } from '@holdfast/cib';
import { readNodeMachine } from '@holdfast/node';
import { simulatedCibXml } from '#src/draw-cib.js';
import type { SimulatedHost } from '#src/host.js';
import { createSimulatedCluster, type SimulatedCluster } from '#src/simulated-cluster.js';
import { SimulatedCables } from './cables.js';
import { pairPlan } from './pair.js';

export type Layout = {
  /** Number of PDUs. A single PDU supplies both nodes; with two, each supplies one node. */
  readonly pdus: number;
  readonly links: number;
  readonly hasArbitrator: boolean;
  readonly hasWatchdogs: boolean;
  readonly heuristics?: 'on' | 'sync';
  /** Token timeout in milliseconds. The default is Corosync's. */
  readonly tokenMs?: number;
};

export type LaidOutPair = {
  readonly cluster: SimulatedCluster;
  readonly layout: Layout;
  readonly haone: SimulatedHost;
  readonly hatwo: SimulatedHost;
  readonly cables: SimulatedCables;
  readonly run: (lengthMs: number) => void;
};

const NAMES = ['haone', 'hatwo'].map((name) => nodeName(name));
const STICKY =
  '<meta_attributes id="d"><nvpair id="d-s" name="resource-stickiness" value="100"/></meta_attributes>';
const START_MS = 20_000;
/** Boot time of a real server. Otherwise, a simulated server would be back before anything is recovered. */
const BOOT_MS = 60_000;
/** Long enough for all attempts on an unresponsive device, followed by a watchdog timeout. */
const WATCHED_MS = 100_000;

export function pduOf({ pdus }: Layout, node: string): string {
  return pdus === 1 ? 'pdu' : `pdu-${node}`;
}

function pairs(id: string, values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join('');
}

function device(id: string, type: string, values: Readonly<Record<string, string>>): string {
  return `<primitive id="${id}" class="stonith" type="${type}"><instance_attributes id="${id}-set">${pairs(id, values)}</instance_attributes></primitive>`;
}

/**
 * Returns a CIB in which `web` runs on haone, which has a fencing delay. A node's watchdog is the fencing level after
 * its PDU.
 */
function layoutCib(layout: Layout): string {
  const { pdus, hasWatchdogs } = layout;
  const ids = pdus === 0 ? [] : [...new Set(NAMES.map((name) => pduOf(layout, name)))];
  const devices = ids.map((id) => {
    const fed = NAMES.filter((name) => pduOf(layout, name) === id);
    const map = fed.map((name) => `${name}:${name}`).join(';');
    return device(id, 'fence-pdu', { pcmk_host_map: map, pcmk_delay_base: 'haone:6s' });
  });
  if (hasWatchdogs) devices.push(device('watchdog', 'fence-watchdog', { pcmk_host_check: 'none' }));
  const levels = NAMES.flatMap((name) =>
    [pduOf(layout, name), 'watchdog'].map(
      (id, index) =>
        `<fencing-level id="${name}-${index}" target="${name}" index="${index + 1}" devices="${id}"/>`,
    ),
  );
  const properties = pairs('o', {
    'no-quorum-policy': 'stop',
    'stonith-timeout': '20s',
    'stonith-watchdog-timeout': hasWatchdogs ? '-1' : '0',
  });
  const options = `<crm_config><cluster_property_set id="o">${properties}</cluster_property_set></crm_config><rsc_defaults>${STICKY}</rsc_defaults>`;
  const web = '<primitive id="web" class="ocf" provider="holdfast" type="service"/>';
  const cib = parseXml(
    simulatedCibXml(NAMES, options, `${devices.join('')}${web}`, {
      constraints: '<rsc_location id="l-web" rsc="web" node="haone" score="10"/>',
      topology: hasWatchdogs && pdus > 0 ? levels.join('') : '',
    }),
  );
  assert(cib.ok, 'the configuration is XML');
  return encodeCibFile({ root: cib.value, term: 0 });
}

/** Returns a started two-node cluster in which `web` is running. */
export function layOutPair(layout: Layout): LaidOutPair {
  const { hasArbitrator, hasWatchdogs, heuristics, tokenMs = 3000 } = layout;
  const watchdogMs = hasWatchdogs ? milliseconds(5000) : undefined;
  const plan = { ...pairPlan(layoutCib(layout)), hasArbitrator, heuristics, watchdogMs, tokenMs };
  const cluster = createSimulatedCluster(plan, () => 0);
  const cables = new SimulatedCables(cluster, layout.links);
  const [haone, hatwo] = cluster.hosts;
  assert(haone !== undefined && hatwo !== undefined, 'a pair has two hosts');
  const run = (lengthMs: number): void => {
    const until = cluster.stage.agenda.now() + lengthMs;
    while (cluster.stage.agenda.next(until));
  };
  run(START_MS);
  assert(haone.services.active.has('web'), 'web runs on haone');
  for (const host of cluster.hosts) {
    const start = host.startDaemon.bind(host);
    host.startDaemon = () => {
      host.laterOnMachine(BOOT_MS, start);
    };
  }
  return { cluster, layout, haone, hatwo, cables, run };
}

/**
 * Injects a failure and returns its outcome in the terms of docs/operate/racks-and-sites.md. Throws if a simulator invariant
 * is violated.
 */
export function outcomeOfFailure(
  pair: LaidOutPair,
  fail: (pair: LaidOutPair) => void,
  watchedMs = WATCHED_MS,
): string {
  const { cluster, haone, hatwo } = pair;
  const { history } = cluster.stage;
  const before = history.lines().length;
  fail(pair);
  pair.run(watchedMs);
  const lines = history.lines().slice(before);
  const { violation } = cluster.stage;
  if (violation !== undefined) throw new Error([...lines, violation.text].join('\n'));
  const has = (event: RegExp): boolean => lines.some((line) => event.test(line));
  const runsOn = (host: SimulatedHost): boolean =>
    host.services.active.has('web') && !host.isFrozen();
  const stayed = has(/web (has stopped|starts running)/) ? 'restarts' : 'stays';
  const service = runsOn(haone) ? stayed : runsOn(hatwo) ? 'moves' : 'stops';
  const ended = cluster.hosts.flatMap(({ name }) => {
    const first = lines.find((line) =>
      new RegExp(`outlet ${name} is off|${name} +watchdog fires`).test(line),
    );
    return first === undefined ? [] : [`${name} ${first.includes('outlet') ? 'fenced' : 'reset'}`];
  });
  const isBlocked = cluster.hosts.some((host) => waitsForProof(host));
  return [service, ...ended, ...(isBlocked ? ['blocked'] : [])].join(', ');
}

/** Returns true if the host has quorum and its last fencing operation is not confirmed. */
function waitsForProof(host: SimulatedHost): boolean {
  if (host.daemon === undefined || host.isFrozen()) return false;
  const { quorum, fences } = readNodeMachine(host.daemon.node);
  const last = fences.at(-1);
  return quorum.quorate && (last?.state === 'pending' || last?.state === 'failed');
}
