/** Analyzes the design of every column in docs/operate/racks-and-sites.md, and compares the results with the cells. */
import { readFileSync } from 'node:fs';
import t from 'tap';
import { findRow, type Plan } from '#src/analyze.js';
import type { Outcome } from '#src/run/outcome.js';
import { arbitratorAt, planOf, rowOf, WEB } from './support/designs.js';

const PAGE = readFileSync(
  new URL('../../../docs/operate/racks-and-sites.md', import.meta.url),
  'utf8',
);
const NODES = ['haone', 'hatwo'];

type Setup = {
  /** A single PDU supplies both nodes. With two, each supplies one node. */
  readonly pdus: number;
  readonly links: number;
  readonly hasArbitrator: boolean;
  readonly hasWatchdogs: boolean;
};

/** `links` restricts the row to clusters with that number of links. */
type Failure = { readonly id: (setup: Setup) => string; readonly links?: number };

type Table = {
  readonly wiring: (setup: Setup) => readonly string[];
  readonly failures: Readonly<Record<string, Failure>>;
};

function pduOf({ pdus }: Setup, node: string): string {
  return pdus === 1 ? 'pdu' : `pdu-${node}`;
}

function pdusOf(setup: Setup): readonly string[] {
  return setup.pdus === 0 ? [] : [...new Set(NODES.map((node) => pduOf(setup, node)))];
}

function outletOf(setup: Setup, node: string): string {
  return `${pduOf(setup, node)}:${NODES.indexOf(node) + 1}`;
}

function onEachNode(title: string, id: (setup: Setup, node: string) => string): Table['failures'] {
  return Object.fromEntries(
    NODES.map((node) => [`${node}${title}`, { id: (setup: Setup) => id(setup, node) }]),
  );
}

function linkFailures(id: string): Table['failures'] {
  return {
    'the only link is cut': { id: () => id, links: 1 },
    'one of two links is cut': { id: () => id, links: 2 },
  };
}

const ANYWHERE: Table['failures'] = {
  ...onEachNode(' hangs', (_, node) => `hang:${node}`),
  'the arbitrator fails': { id: () => 'arbitrator' },
};

const TABLES: Readonly<Record<string, Table>> = {
  'Two racks': {
    wiring: (setup) => [
      'switch management',
      ...pdusOf(setup).map((pdu) => `pdu ${pdu} network=management`),
      ...NODES.map((node) => `node ${node} power=${outletOf(setup, node)} network=management`),
      setup.hasArbitrator ? 'arbitrator network=management' : '',
    ],
    failures: {
      ...ANYWHERE,
      ...linkFailures('link:0'),
      ...onEachNode("'s PDU loses power", (setup, node) => `pdu:${pduOf(setup, node)}`),
      "haone's PDU stops answering": { id: (setup) => `silent:${pduOf(setup, 'haone')}` },
      'haone loses the management network': { id: () => 'cable:haone/management' },
    },
  },
  'Two sites': {
    wiring: (setup) => [
      ...NODES.flatMap((node) => [
        `feed grid-${node}`,
        `switch site-${node} power=grid-${node}`,
        setup.pdus === 0 ? '' : `pdu pdu-${node} power=grid-${node} network=site-${node}`,
        `node ${node} power=${setup.pdus === 0 ? `grid-${node}` : outletOf(setup, node)} network=site-${node}`,
      ]),
      ...[0, 1]
        .slice(0, setup.links)
        .flatMap((link) => [
          `cable wan${link} between=site-haone,site-hatwo`,
          `link ${link} via=wan${link}`,
        ]),
      setup.hasArbitrator ? 'arbitrator network=site-haone,site-hatwo' : '',
    ],
    failures: {
      ...ANYWHERE,
      ...linkFailures('cable:wan0'),
      ...onEachNode("'s site loses power", (_, node) => `feed:grid-${node}`),
      ...onEachNode("'s site is cut off altogether", (_, node) => `switch:site-${node}`),
    },
  },
};

/** A node's watchdog is the fencing level after its PDU. */
function crmOf(setup: Setup): string {
  const devices = pdusOf(setup).map((pdu) => {
    const map = NODES.flatMap((node, index) =>
      pduOf(setup, node) === pdu ? [`${node}:${index + 1}`] : [],
    );
    return `primitive ${pdu} stonith:fence-pdu params pcmk_host_map="${map.join(';')}" pcmk_delay_base=haone:6s`;
  });
  const watchdog = [
    'primitive watchdog stonith:fence-watchdog params pcmk_host_check=none',
    'property stonith-watchdog-timeout=-1',
    setup.pdus === 0
      ? ''
      : `fencing_topology ${NODES.map((node) => `${node}: ${pduOf(setup, node)} watchdog`).join(' ')}`,
  ];
  return [
    WEB,
    'property stonith-timeout=20s',
    ...devices,
    ...(setup.hasWatchdogs ? watchdog : []),
  ].join('\n');
}

function setupOf(heading: string, links: number): Setup {
  const parts = heading.split(', ');
  const pdus = ['no PDU', 'one PDU', 'two PDUs'].indexOf(parts[0] ?? '');
  const isKnown = parts.slice(1).every((part) => ['arbitrator', 'watchdogs'].includes(part));
  if (pdus < 0 || !isKnown) throw new Error(`there is no setup "${heading}"`);
  return {
    pdus,
    links,
    hasArbitrator: parts.includes('arbitrator'),
    hasWatchdogs: parts.includes('watchdogs'),
  };
}

function planFor({ wiring }: Table, setup: Setup): Plan {
  const quorum = setup.hasArbitrator ? arbitratorAt() : 'two_node: 1';
  return planOf({
    links: setup.links,
    quorum,
    crm: crmOf(setup),
    wiring: wiring(setup).join('\n'),
  });
}

/** Returns the cells of the table under the given heading, without the separator row. */
function cellsUnder(heading: string): readonly (readonly string[])[] {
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

const TERMS: Readonly<Record<Outcome['verdict'], string>> = {
  continues: 'stays',
  'fails-over': 'moves',
  'stops-safely': 'stops',
  'waits-for-operator': 'stops',
  unsafe: 'UNSAFE',
};

function cellOf(plan: Plan, id: string): string {
  if (id === 'arbitrator' && findRow(plan, id) === undefined) return '';
  const { verdict, hasMoved, switchedOff, unconfirmed } = rowOf(plan, id).outcome;
  return [
    verdict === 'fails-over' && !hasMoved ? 'restarts' : TERMS[verdict],
    ...switchedOff.map(({ node, by }) => `${node} ${by === 'fence' ? 'fenced' : 'reset'}`),
    ...(unconfirmed.length > 0 ? ['blocked'] : []),
  ].join(', ');
}

for (const [heading, table] of Object.entries(TABLES)) {
  void t.test(heading, (t) => {
    const [[, ...columns] = [], ...rows] = cellsUnder(heading);
    t.same(
      rows.map(([name]) => name).sort(),
      Object.keys(table.failures).sort(),
      'the rows match the failures',
    );
    for (const links of [1, 2]) {
      const designs = columns
        .map((column) => setupOf(column, links))
        .map((setup) => ({ setup, plan: planFor(table, setup) }));
      for (const [name = '', ...cells] of rows) {
        const failure = table.failures[name];
        if (failure === undefined || (failure.links ?? links) !== links) continue;
        t.same(
          designs.map(({ setup, plan }) => cellOf(plan, failure.id(setup))),
          cells,
          `${name}, with ${links} links`,
        );
      }
    }
    t.end();
  });
}
