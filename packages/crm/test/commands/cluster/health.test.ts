/** Tests that `crm cluster health` finds latent problems in the facts that the nodes report. */
import { type Configuration, emptyCib, parseXml, readConfiguration } from '@holdfast/cib';
import type { FencePath } from '@holdfast/ipc';
import type { NodeHealthFacts } from '#src/commands/cluster/health/facts.js';
import { findHealthProblems } from '#src/commands/cluster/health/findings.js';
import t from 'tap';

const WELL: NodeHealthFacts = {
  node: 'haone',
  version: '0.1.0',
  nowMs: 0,
  daemon: { members: ['haone'], links: [], warnings: [] },
  digests: { totem: 'a', key: 'k' },
  disks: [{ path: '/var/lib/holdfast', freeBytes: 1e10, freePercent: 50 }],
  bootUnits: ['holdfast.service'],
  hasWatchdog: true,
};
const DAY_MS = 86_400_000;

function configurationWith(agent: string, watchdogSeconds: number): Configuration {
  const device = `<primitive id="pdu" class="stonith" type="${agent}"/>`;
  const parsed = parseXml(
    `<cib><configuration><crm_config><cluster_property_set id="o"><nvpair id="w" name="stonith-watchdog-timeout" value="${watchdogSeconds}"/></cluster_property_set></crm_config><nodes/><resources>${agent === '' ? '' : device}</resources><constraints/></configuration><status/></cib>`,
  );
  return readConfiguration(parsed.ok ? parsed.value : emptyCib()).configuration;
}

void t.test('each problem is reported with its fix', (t) => {
  const path = { target: 'haone', device: 'pdu', executor: 'hatwo' };
  const good: FencePath = { ...path, goodAtMs: 99 * DAY_MS, last: null };
  const target = { node: 'haone', levels: [['pdu']], attempts: null, isHeld: false, budgetMs: 1 };
  const base = {
    nodes: [WELL, { ...WELL, node: 'hatwo' }],
    clockOffsetsMs: { hatwo: 900 },
    fencing: { targets: [target], paths: [good] },
    configuration: undefined as Configuration | undefined,
    nowMs: 100 * DAY_MS,
  };
  const fencedBy = (agent: string, watchdogMs = 0): typeof base => ({
    ...base,
    configuration: configurationWith(agent, watchdogMs),
    fencing: {
      targets: [target],
      paths: agent === '' ? [] : [{ ...path, goodAtMs: null, last: null }],
    },
  });
  const second = (facts: Partial<NodeHealthFacts>): typeof base => ({
    ...base,
    nodes: [WELL, { ...WELL, node: 'hatwo', ...facts }],
  });
  const rows: readonly (readonly [input: typeof base, finding: RegExp | undefined])[] = [
    [base, undefined],
    [second({ version: '0.2.0' }), /versions differ: 0.1.0 on haone, 0.2.0 on hatwo/],
    [
      second({ digests: { totem: 'b', key: 'k' } }),
      /differs in totem: check with crm corosync diff/,
    ],
    [second({ digests: { totem: 'a', key: 'l' } }), /different keys/],
    [second({ daemon: null }), /crm cluster start/],
    [second({ bootUnits: ['pacemaker.service'] }), /systemctl disable pacemaker/],
    [
      second({ disks: [{ path: '/x', freeBytes: 1e6, freePercent: 40 }] }),
      /\/x has only 0 MiB free/,
    ],
    [second({ hasWatchdog: false }), /no watchdog/],
    [{ ...base, clockOffsetsMs: { hatwo: -2500 } }, /2.5 s behind/],
    [{ ...base, nowMs: 140 * DAY_MS }, /last verified 41 days ago: run crm fence drill haone/],
    [{ ...base, fencing: { targets: [target], paths: [] } }, /no fence device/],
    [fencedBy('fence-pdu'), /never been tested: run crm fence drill haone/],
    [fencedBy('fence-watchdog'), /only a watchdog or manual fencing is available/],
    [fencedBy('fence_holdfast_manual'), /only a watchdog or manual fencing is available/],
    [fencedBy('', 10), /only a watchdog or manual fencing is available/],
    [fencedBy(''), /no fence device/],
  ];
  for (const [input, wanted] of rows) {
    const found = findHealthProblems(input).map(({ text }) => text);
    if (wanted === undefined) t.strictSame(found, []);
    else {
      t.equal(found.length, 1, found.join('; '));
      t.match(found[0], wanted);
    }
  }
  t.end();
});

void t.test('a failed forecast is a warning, and one in progress is a note', (t) => {
  const severities = (isCurrent: boolean): readonly string[] =>
    findHealthProblems({
      ...{ nodes: [WELL], clockOffsetsMs: {}, fencing: undefined, configuration: undefined },
      failover: { state: 'unknown', isCurrent, sinceMs: 0, nodes: [], causes: [], overrides: [] },
      nowMs: 0,
    }).map(({ severity }) => severity);
  t.same([true, false].map(severities), [['warning'], ['note']]);
  t.end();
});
