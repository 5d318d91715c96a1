/** How preflight results, warnings, drills and earlier starts affect the verdict and the estimates. */
import { assert, milliseconds, nodeName } from '@holdfast/base';
import type { PreflightRecord, StartRecord } from '@holdfast/ipc';
import { readClusterStatus } from '@holdfast/status';
import t from 'tap';
import { forecastFailover } from '#src/forecast.js';
import type { FailoverForecast, ReadinessInput } from '#src/model.js';
import { preflightSettings } from '#src/preflight.js';
import { settledCluster } from './support/settled.ts';

const PDU = 'primitive pdu stonith:fence-pdu params pcmk_host_list="a b" pcmk_delay_base=a:15s';
const START: StartRecord = {
  task: 'start',
  fingerprint: 'v1',
  peerFingerprints: [],
  atMs: 0,
  tookMs: 700,
  failure: null,
};
const DRILL = {
  ...({ target: nodeName('a'), executor: nodeName('b'), device: 'pdu', kind: 'cycled' } as const),
  ...{ isGood: true, words: '', tookMs: 15_300, drilledMs: 300, atMs: 0, goodAtMs: 0 },
};

type Changes = Partial<ReadinessInput> & {
  a?: Partial<PreflightRecord>;
  b?: Partial<PreflightRecord>;
  meta?: string;
  isDrilled?: boolean;
};

/** Without changes, `web` runs on a, and its failover to b is proven. */
function forecast({ a, b, meta = '', isDrilled = true, ...rest }: Changes): FailoverForecast {
  const input = settledCluster(
    ['a', 'b'],
    [PDU, `primitive web ocf:holdfast:dummy ${meta}`, 'location home web 100: a'],
  );
  const cluster = readClusterStatus(input.cib, input.now);
  const web = cluster.byId.get('web');
  assert(web !== undefined, 'web is configured');
  const preflights = Object.entries({ a, b }).map(([node, changes]) => ({
    ...{
      node,
      resource: 'web',
      settings: preflightSettings(cluster, web, node),
      fingerprint: 'v1',
    },
    ...{ problems: [], unknown: [], files: [], starts: [START], ...changes },
  }));
  const facts = { ...input.facts, proofs: [DRILL], drilled: isDrilled ? [DRILL] : [] };
  return forecastFailover({ ...input, facts, preflights, ...rest });
}

const problem = (code: string) => ({ problems: [{ code, message: 'a problem' }] });
const file = (digest: string, mustMatch = true) => ({
  files: [{ name: '/etc/x', path: '/etc/x', digest, mustMatch }],
});
const based = (digest: string, basis?: string, path = '') => ({
  files: [{ name: 'x', path, digest, mustMatch: true, ...(basis && { basis }) }],
});
const UNIT = '/usr/lib/systemd/system/x';
const warning = { node: 'b', resource: 'web', code: 'slow', message: 'slow', sinceMs: 0 };
const GAP = { code: 'preflight-failed', message: 'a limit', isPartial: true };
const NOT_ENABLED = { code: 'not-enabled', subject: 'b', text: '', fix: null };

const CASES: Readonly<Record<string, readonly [Changes, string]>> = {
  nothing: [{}, 'ready'],
  'no drill': [{ isDrilled: false }, 'ready not-drilled'],
  'an untested path to the standby': [
    { untestedPaths: [{ target: nodeName('b'), device: 'pdu', isWatchdog: false }] },
    'ready path-untested',
  ],
  'no report': [{ preflights: [] }, 'ready not-examined'],
  'a report about earlier parameters': [
    { b: { settings: 'old', ...problem('port') } },
    'ready not-examined',
  ],
  'a check without a result': [{ b: problem('preflight-failed') }, 'ready not-examined'],
  'none on the active node': [{ a: problem('preflight-failed') }, 'ready not-examined'],
  'one test without a result': [{ b: { problems: [GAP] } }, 'ready not-examined'],
  'an accepted gap': [
    { b: { problems: [GAP] }, meta: 'meta harmless-warnings=preflight-failed' },
    'ready',
  ],
  'a problem beside a gap': [
    { b: { problems: [GAP, ...problem('port').problems] } },
    'not-ready preflight not-examined',
  ],
  'a missing file beside a gap': [
    { a: file('1'), b: { problems: [GAP] } },
    'not-ready files-differ not-examined',
  ],
  'no start': [{ b: { starts: [] } }, 'ready not-started'],
  'a failed start that was cleaned up': [
    { b: { starts: [{ ...START, failure: 'error' }] } },
    'not-ready start-failed start-failed',
  ],
  'a change after a failed start': [
    { b: { starts: [{ ...START, failure: 'error', fingerprint: 'v0' }] } },
    'ready start-failed',
  ],
  'a change on the standby': [{ b: { fingerprint: 'v2' } }, 'ready changed'],
  'a change on the active node': [{ a: { fingerprint: 'v2' } }, 'ready changed'],
  'a rehearsed difference': [
    { a: { fingerprint: 'v2' }, b: { starts: [{ ...START, peerFingerprints: ['v2'] }] } },
    'ready',
  ],
  'a problem on the standby': [{ b: problem('port') }, 'not-ready preflight'],
  'a harmless problem': [{ b: problem('port'), meta: 'meta harmless-warnings=x,port' }, 'ready'],
  'a differing file': [{ a: file('1'), b: file('2') }, 'not-ready files-differ'],
  'an additional file': [{ b: file('2') }, 'not-ready files-differ'],
  'an unreadable file': [{ a: file('1'), b: file('unknown') }, 'ready'],
  ...Object.fromEntries(
    ['engine-unavailable', 'libvirt-unavailable', 'storage-unresponsive', 'agent-refuses'].map(
      (code) => [
        `a check that has ended with ${code}`,
        [{ a: { ...problem(code), fingerprint: 'v2' }, b: file('1') }, 'ready not-examined'],
      ],
    ),
  ),
  'a difference that was found before the check ended': [
    { a: { ...problem('engine-unavailable'), ...file('2') }, b: file('1') },
    'not-ready files-differ',
  ],
  'a file that may differ': [{ a: file('1', false), b: file('2', false) }, 'ready'],
  'an obstacle to a live migration': [{ b: problem('guest-migration') }, 'ready'],
  'another QEMU': [{ a: based('1', 'guest-migration'), b: based('2', 'guest-migration') }, 'ready'],
  'a digest of an earlier release': [{ a: based('1'), b: based('2', 'settings-1') }, 'ready'],
  'an updated package': [{ a: based('1', '1.0', UNIT), b: based('2', '1.1', UNIT) }, 'ready'],
  'an edited file of a package': [
    { a: based('1', '1.0', UNIT), b: based('2', '1.0', UNIT) },
    'not-ready files-differ',
  ],
  'a replaced file of a package': [
    { a: based('1', '1.0', UNIT), b: based('2', undefined, '/etc/systemd/system/x') },
    'not-ready files-differ',
  ],
  'a warning on the standby': [{ warnings: [warning] }, 'not-ready standby-warning'],
  'a warning on the active node': [{ warnings: [{ ...warning, node: 'a' }] }, 'ready'],
  'a harmless warning': [{ warnings: [{ ...warning, isHarmless: true }] }, 'ready'],
  'a node that would not return': [{ rebootProblems: [NOT_ENABLED] }, 'not-ready not-enabled'],
};

for (const [name, [changes, expected]] of Object.entries(CASES)) {
  const { state, causes, unproven = [] } = forecast(changes);
  t.equal([state, ...[...causes, ...unproven].map(({ code }) => code)].join(' '), expected, name);
}

for (const [power, isDelayWaived, totalMs, powerLossMs] of [
  [undefined, false, 22_000, 22_000],
  ['unverified', false, 22_000, 6800],
  ['verified', true, 7000, 4200],
] as const)
  t.match(
    forecast({ shortcuts: [{ node: 'a', power, isDelayWaived }] }).nodes[0]?.estimate,
    { totalMs, powerLossMs },
    `the estimates with ${power ?? 'no'} evidence`,
  );

void t.test('a clone needs one other instance without warnings', (t) => {
  const lines = [
    'property stonith-enabled=false',
    'primitive web ocf:holdfast:dummy',
    'clone all web',
  ];
  const causes = (nodes: string[]) =>
    forecastFailover({ ...settledCluster(nodes, lines), warnings: [warning] }).causes;
  t.match(causes(['a', 'b']), [{ code: 'standby-warning', nodes: ['a'] }]);
  t.same(causes(['a', 'b', 'c']), []);
  t.end();
});

void t.test('smart plugs need a watchdog level, and that needs a drill of its own', (t) => {
  const lines = [
    'primitive pdu stonith:fence-smartplug params ip=a pcmk_host_list=a pcmk_delay_base=15s',
    'primitive pdu-b stonith:fence-smartplug params ip=b pcmk_host_list=b',
    'primitive web ocf:holdfast:dummy',
    'location home web 100: a',
  ];
  t.match(forecastFailover(settledCluster(['a', 'b'], lines)).causes, [
    { code: 'power-loss', fix: /^crm cluster init watchdog --qnetd-hostname HOST/ },
  ]);
  lines.push('primitive dog stonith:fence-watchdog', 'fencing_topology a: pdu dog b: pdu-b dog');
  const input = settledCluster(['a', 'b'], lines);
  const members = input.facts.members.map((each) => ({
    ...each,
    watchdogWaitMs: milliseconds(15_000),
  }));
  const facts = { ...input.facts, members, drilled: [DRILL] };
  const undrilled = (provenWatchdogs: string[]) =>
    forecastFailover({ ...input, facts, provenWatchdogs }).unproven?.flatMap(({ code, subject }) =>
      code === 'not-drilled' ? subject : [],
    );
  t.same([undrilled([]), undrilled(['a'])], [['dog for a'], []]);
  t.end();
});

void t.test('a BMC without power costs its login timeouts, not the fencing timeout', (t) => {
  for (const [device, failingMs] of [
    ['fence-ipmi params', 10_000],
    ['fence-redfish params login_timeout=2 pcmk_off_retries=3', 6000],
    ['fence_ipmilan params', 60_000],
  ] as const) {
    const input = settledCluster(
      ['a', 'b'],
      [
        `primitive bmc stonith:${device} ip=bmc pcmk_host_list=a pcmk_delay_base=15s`,
        'primitive dog stonith:fence-watchdog',
        'fencing_topology a: bmc dog b: dog',
        'primitive web ocf:holdfast:dummy',
        'location home web 100: a',
      ],
    );
    const members = input.facts.members.map((each) => ({
      ...each,
      watchdogWaitMs: milliseconds(10_000),
    }));
    const { nodes } = forecastFailover({ ...input, facts: { ...input.facts, members } });
    t.equal(nodes[0]?.estimate?.powerLossMs, 3000 + 15_000 + failingMs + 10_000, device);
  }
  t.end();
});

void t.test('a replacement node is set up before it leaves standby', (t) => {
  const lines = [
    PDU,
    'node 2: b attributes standby=on holdfast-unprepared=true',
    'primitive web ocf:holdfast:dummy',
  ];
  const { causes } = forecastFailover(settledCluster(['a', 'b'], lines));
  t.equal(causes[0]?.fix, 'crm setup node b && crm node online b');
  t.end();
});

void t.test('a pair is not ready while its primary still reports a degraded copy', (t) => {
  const input = settledCluster(
    ['a', 'b'],
    [
      PDU,
      'node 1: a attributes master-web=20',
      'node 2: b attributes master-web=10',
      'primitive web ocf:holdfast:dummy',
      'clone both web meta promotable=true',
    ],
  );
  const warnings = [{ ...warning, node: 'a', code: 'not-replicating' }];
  t.equal(forecastFailover(input).state, 'ready');
  t.equal(forecastFailover({ ...input, warnings }).state, 'not-ready');
  t.end();
});
