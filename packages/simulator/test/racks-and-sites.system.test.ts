/**
 * Simulates the scenario of every table cell in docs/operate/racks-and-sites.md, and checks that the outcome matches the
 * cell.
 */
import { readFileSync } from 'node:fs';
import t from 'tap';
import { ARBITRATOR_ID } from '#src/arbitrator.js';
import type { SimulatedHost } from '#src/host.js';
import {
  type LaidOutPair,
  layOutPair,
  type Layout,
  outcomeOfFailure,
  pduOf,
} from './support/layout.js';

const PAGE = readFileSync(
  new URL('../../../docs/operate/racks-and-sites.md', import.meta.url),
  'utf8',
);
const FOR_GOOD_MS = 3_600_000;
const DEAF = { workMsMin: 0, workMsMax: 0, backMsMax: 1, mutePerMille: 0, deafPerMille: 1000 };

function silencePdu({ cluster: { power }, layout }: LaidOutPair, host: SimulatedHost): void {
  power.timings = new Map([...power.timings, [pduOf(layout, host.name), DEAF]]);
}

/** Cuts the power of the host's PDU and of everything that it supplies. */
function cutPower(pair: LaidOutPair, host: SimulatedHost): void {
  const { cluster, layout } = pair;
  silencePdu(pair, host);
  for (const { name } of cluster.hosts)
    if (pduOf(layout, name) === pduOf(layout, host.name)) cluster.power.plug(name, false);
}

function cutFromArbitrator({ cluster }: LaidOutPair, host: SimulatedHost): void {
  cluster.network.cut(host.id, ARBITRATOR_ID, FOR_GOOD_MS);
}

/** Cuts all links between the sites. The path to the other node's PDU is lost with the last link. */
function cutAllSiteLinks(pair: LaidOutPair): void {
  for (let link = 0; link < pair.layout.links; link += 1) pair.cables.cut.add(link);
  for (const host of pair.cluster.hosts) silencePdu(pair, host);
}

type Failure = {
  /** Number of links between the nodes. If absent, the failure is tested with both one and two links. */
  readonly links?: number;
  /** If set, the cell is empty for layouts without an arbitrator. */
  readonly needsArbitrator?: true;
  readonly cause: (pair: LaidOutPair) => unknown;
};

type Failures = Readonly<Record<string, Failure>>;

function onEachNode(
  name: (node: string) => string,
  cause: (pair: LaidOutPair, host: SimulatedHost) => void,
): Failures {
  const entries = (['haone', 'hatwo'] as const).map((node): [string, Failure] => [
    name(node),
    {
      cause: (pair) => {
        cause(pair, pair[node]);
      },
    },
  ]);
  return Object.fromEntries(entries);
}

const ANYWHERE: Failures = {
  ...onEachNode(
    (node) => `${node} hangs`,
    (_, host) => {
      host.freeze(FOR_GOOD_MS);
    },
  ),
  'one of two links is cut': { links: 2, cause: ({ cables }) => cables.cut.add(0) },
  'the arbitrator fails': {
    needsArbitrator: true,
    cause: ({ cluster }) => cluster.arbitrator?.crash(),
  },
};

const FAILURES: Readonly<Record<string, Failures>> = {
  'Two racks': {
    ...ANYWHERE,
    ...onEachNode((node) => `${node}'s PDU loses power`, cutPower),
    "haone's PDU stops answering": {
      cause: (pair) => {
        silencePdu(pair, pair.haone);
      },
    },
    'the only link is cut': { links: 1, cause: ({ cables }) => cables.cut.add(0) },
    'haone loses the management network': {
      cause: (pair) => {
        pair.cluster.power.cutOff.add(pair.haone.name);
        cutFromArbitrator(pair, pair.haone);
      },
    },
  },
  'Two sites': {
    ...ANYWHERE,
    ...onEachNode((node) => `${node}'s site loses power`, cutPower),
    'the only link is cut': { links: 1, cause: cutAllSiteLinks },
    ...onEachNode(
      (node) => `${node}'s site is cut off altogether`,
      (pair, host) => {
        cutAllSiteLinks(pair);
        cutFromArbitrator(pair, host);
      },
    ),
  },
};

function layoutOf(heading: string, links: number): Layout {
  const parts = heading.split(', ');
  const pdus = ['no PDU', 'one PDU', 'two PDUs'].indexOf(parts[0] ?? '');
  const isKnown = parts.slice(1).every((part) => ['arbitrator', 'watchdogs'].includes(part));
  if (pdus < 0 || !isKnown) throw new Error(`there is no layout "${heading}"`);
  const [hasArbitrator, hasWatchdogs] = [parts.includes('arbitrator'), parts.includes('watchdogs')];
  return { pdus, links, hasArbitrator, hasWatchdogs };
}

/** Returns the cells of the table under the given heading, without the separator row. */
function tableOf(heading: string): readonly (readonly string[])[] {
  const section = PAGE.split(/^## /m).find((each) => each.startsWith(`${heading}\n`)) ?? '';
  const rows = section.split('\n').filter((line) => /^\| [^-]/.test(line));
  return rows.map((line) =>
    line
      .slice(1, -1)
      .replaceAll('*', '')
      .split('|')
      .map((cell) => cell.trim()),
  );
}

function cellOf({ needsArbitrator, cause }: Failure, layout: Layout): string {
  if (needsArbitrator === true && !layout.hasArbitrator) return '';
  return outcomeOfFailure(layOutPair(layout), cause);
}

for (const [heading, failures] of Object.entries(FAILURES)) {
  void t.test(heading, (t) => {
    const [[, ...columns] = [], ...rows] = tableOf(heading);
    t.same(
      rows.map(([name]) => name).sort(),
      Object.keys(failures).sort(),
      'the table rows match the scenarios',
    );
    for (const [name = '', ...cells] of rows) {
      const failure = failures[name];
      if (failure === undefined) continue;
      for (const links of failure.links === undefined ? [1, 2] : [failure.links]) {
        const outcomes = columns.map((column) => cellOf(failure, layoutOf(column, links)));
        t.same(outcomes, cells, `${name}, with ${links} links`);
      }
    }
    t.end();
  });
}
