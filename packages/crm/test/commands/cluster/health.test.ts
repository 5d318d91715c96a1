/** Tests that `crm cluster health` finds latent problems in the facts that the nodes report. */
import { newFinding } from '@holdfast/findings';
import type { NodeHealthFacts } from '#src/commands/cluster/health/facts.js';
import { compareNodes, healthFindings } from '#src/commands/cluster/health/findings.js';
import t from 'tap';

const WELL: NodeHealthFacts = {
  node: 'haone',
  version: '0.1.0',
  nowMs: 0,
  daemon: { members: ['haone'], links: [], warnings: [], findings: [] },
  digests: { totem: 'a', key: 'k' },
  disks: [{ path: '/var/lib/holdfast', freeBytes: 1e10, freePercent: 50 }],
  bootUnits: ['holdfast.service'],
  hasWatchdog: true,
};

void t.test('each problem is reported with its fix', (t) => {
  const base = {
    nodes: [WELL, { ...WELL, node: 'hatwo' }],
    clockOffsetsMs: { hatwo: 900 },
  };
  const daemon = { members: [], links: [], warnings: [] };
  const findings = [newFinding('shared-power-switch', 'a race')];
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
    [
      { ...base, nodes: base.nodes.map((each) => ({ ...each, daemon: { ...daemon, findings } })) },
      /a race/,
    ],
  ];
  for (const [input, wanted] of rows) {
    const found = healthFindings(compareNodes(input.nodes, input.clockOffsetsMs)).map(
      ({ text }) => text,
    );
    if (wanted === undefined) t.strictSame(found, []);
    else {
      t.equal(found.length, 1, found.join('; '));
      t.match(found[0], wanted);
    }
  }
  t.end();
});

void t.test('the errors of earlier releases are still errors', (t) => {
  const broken = { ...WELL, node: 'hatwo', daemon: null, bootUnits: ['pacemaker.service'] };
  const found = healthFindings(compareNodes([{ ...WELL, digests: { totem: 'a' } }, broken], {}));
  t.same(
    found.map(({ severity }) => severity),
    ['error', 'error', 'error'],
  );
  t.end();
});
