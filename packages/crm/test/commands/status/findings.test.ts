/** Tests which conditions become findings, and which of them make the failover "NOT ready". */
import { effectiveImpact } from '@holdfast/findings';
import { collectFindings, type FindingsInput } from '@holdfast/findings/producers';
import type { ClusterStatus, FencePath } from '@holdfast/ipc';
import { forecastFailover } from '@holdfast/readiness';
import { settledCluster } from '@holdfast/readiness/test/support/settled.js';
import { readClusterStatus } from '@holdfast/status';
import t from 'tap';
import { PAIR_STATUS } from '../../support/pair-status.js';

const RACING = 'primitive pdu stonith:fence-pdu params ip=x pcmk_host_map="a:1;b:2"';
const PDU = `${RACING} pcmk_delay_base=a:15s`;
const RIGHT = PDU.replace('pdu ', 'right ').replace('=x', '=y');
const UNWATCHED = 'primitive db ocf:test:db';
const DB = `${UNWATCHED} op monitor interval=10s`;
const ROLES = [
  'node 1: a attributes master-db=10',
  'node 2: b attributes master-db=5',
  'clone dbs db meta promotable=true',
];
const REPLICATED = [PDU, `${DB} op monitor interval=9s role=Promoted`, ...ROLES];

function list(
  lines: readonly string[],
  status: Partial<ClusterStatus> = {},
  more: Partial<FindingsInput> = {},
): string {
  const { cib, now } = settledCluster(['a', 'b'], lines);
  const input = { found: readClusterStatus(cib, now), cluster: { ...PAIR_STATUS, ...status } };
  return collectFindings({
    ...input,
    fencing: { targets: [], paths: [] },
    now: new Date(now),
    reported: [],
    ...more,
  })
    .filter(({ code }) => code !== 'fencing-advice')
    .map((each) => `${each.code} ${effectiveImpact(each)}`)
    .join(', ');
}

void t.test('the configuration', (t) => {
  for (const [lines, expected] of [
    [[PDU, DB], ''],
    [REPLICATED, ''],
    [[RACING, DB], ''],
    [[RACING, DB, 'rsc_defaults harmless-warnings=fence-race'], ''],
    [[PDU, RIGHT, DB], ''],
    [[PDU, RIGHT, DB, 'fencing_topology pdu right'], 'partial-fencing-level unsafe'],
    [[PDU.replace('b:2', 'b:1'), DB], 'shared-power-switch unsafe'],
    [[DB, 'property stonith-enabled=false'], 'fencing-disabled attention'],
    [[PDU, UNWATCHED], 'no-monitor attention'],
    [[PDU, `${DB} enabled=false`], 'no-monitor attention'],
    [[PDU, `${DB} role=Stopped`], 'no-monitor attention'],
    [[PDU, DB, ...ROLES], 'no-monitor attention'],
    [[PDU, `${UNWATCHED} meta harmless-warnings=no-monitor`], 'no-monitor advice'],
    [[PDU, `${UNWATCHED} meta target-role=Stopped`], ''],
    [[PDU, DB, 'location no pdu rule -inf: not_defined x'], 'fence-device-down attention'],
    [
      [
        PDU,
        `${DB} meta harmless-warnings=resource-down`,
        'location no db rule -inf: not_defined x',
      ],
      'resource-down down',
    ],
  ] as const) {
    t.equal(list(lines), expected, lines.join('; '));
    if (!expected.startsWith('fence-device'))
      t.equal(
        forecastFailover(settledCluster(['a', 'b'], lines)).state === 'not-ready',
        / (unsafe|down)$/.test(expected),
      );
  }
  const quorum = { ...PAIR_STATUS.quorum, device: { votes: 1, counted: true } };
  t.equal(list([RACING, DB], { quorum }), '', 'an arbitrator prevents the race');
  t.end();
});

void t.test("an agent's warning is an outage only on the instance that serves", (t) => {
  const warned = (code: string, node: string, ...lines: readonly string[]): string =>
    list([...REPLICATED, ...lines], {
      resourceWarnings: [{ resource: 'db', node, code, message: '', sinceMs: 0, isHarmless: true }],
    });
  t.equal(warned('disk-space', 'a'), 'resource-warning attention');
  t.equal(
    warned('disk-space', 'a', 'rsc_defaults harmless-warnings=disk-space'),
    'resource-warning advice',
  );
  t.equal(warned('suspended', 'a'), 'suspended down');
  t.equal(warned('suspended', 'b'), 'resource-warning attention');
  t.equal(warned('changed', 'a'), 'resource-warning attention', 'a code that is not for agents');
  t.end();
});

void t.test('the fencing paths', (t) => {
  const targets = [
    { node: 'a', levels: [], attempts: null, isMember: true, isHeld: false, budgetMs: 1 },
  ];
  const path = { target: 'a', device: 'pdu', executor: 'b', goodAtMs: null, last: null };
  const last = { kind: 'asked', isGood: false, words: '', tookMs: 0, atMs: 0 } as const;
  const fenced = (device: string, ...paths: readonly FencePath[]): string =>
    list([device, DB], {}, { fencing: { targets, paths } });
  t.equal(fenced(PDU), 'no-fence-device attention');
  t.equal(fenced(PDU, path), 'fencing-untested unproven');
  t.equal(
    fenced(PDU, { ...path, goodAtMs: 0, last }),
    'fence-path-failed attention, fencing-test-old advice',
  );
  t.equal(fenced('primitive pdu stonith:fence_holdfast_manual', path), 'fencing-untestable advice');
  t.equal(
    fenced('primitive pdu stonith:fence-watchdog', { ...path, last }),
    'fence-path-failed attention',
  );
  t.match(fenced('property stonith-watchdog-timeout=10'), 'fencing-untestable advice');
  t.end();
});

void t.test('a forecast that has failed or is out of date', (t) => {
  const failed = {
    state: 'unknown',
    isCurrent: true,
    sinceMs: 0,
    isProven: false,
    unproven: [],
    nodes: [],
    causes: [],
    overrides: [],
  } as const;
  t.equal(list([PDU, DB], {}, { failover: failed }), 'forecast-failed attention');
  const causes = ['resource-down', 'constraint'].map((code) => ({
    code,
    subject: 'db',
    text: '',
    fix: null,
    sinceMs: 0,
    isProven: false,
    unproven: [],
    by: null,
    nodes: [],
  }));
  const failover = { ...failed, state: 'not-ready', isCurrent: false, causes } as const;
  t.equal(list([PDU, DB], {}, { failover }), 'constraint no-failover, forecast-pending unproven');
  const unproven = [{ code: 'change-running', subject: 'db', text: '', fix: null, nodes: [] }];
  t.notMatch(list([PDU, DB], {}, { failover: { ...failover, unproven } }), /change-running/);
  t.end();
});

void t.test('the fencing of a standby needs a drill, unlike that of an empty node', (t) => {
  const undrilled = (lines: readonly string[]): unknown =>
    forecastFailover(settledCluster(['a', 'b'], lines)).unproven?.flatMap(({ code, nodes }) =>
      code === 'not-drilled' ? nodes : [],
    );
  t.same(undrilled(REPLICATED), ['a', 'b']);
  t.same(undrilled([PDU, DB, 'location home db 100: a']), ['a']);
  t.end();
});
