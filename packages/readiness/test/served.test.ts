import { matchScreen } from '@holdfast/base/test/screens.js';
import { findingText } from '@holdfast/findings';
import {
  type ServiceCheckFacts,
  clientLinkFindings,
  serviceCheckFindings,
} from '@holdfast/findings/producers';
import t from 'tap';
import { forecastFailover } from '@holdfast/readiness';
import type { ServiceCheckRecord } from '@holdfast/recovery';
import { readClusterStatus } from '@holdfast/status';
import { settledCluster } from './support/settled.ts';

/** Returns the codes of the causes and unproven steps that concern links and checks. */
function codes(
  meta: string,
  checks: Partial<ServiceCheckFacts> = {},
  ...lines: readonly string[]
): readonly string[] {
  const input = settledCluster(
    ['a', 'b'],
    [
      'property stonith-enabled=false',
      'primitive ip ocf:holdfast:address params ip=192.0.2.10 op monitor interval=10s',
      'primitive web systemd:nginx op monitor interval=10s',
      `group site ip web meta priority=0 ${meta}`,
      ...lines,
    ],
  );
  const { causes, unproven = [] } = forecastFailover({
    ...input,
    checks: { records: [], rehearsed: [], ...checks },
  });
  return [...causes, ...unproven]
    .map(({ code }) => code)
    .filter((code) => /link|check|service/.test(code));
}

const CHECKED = 'follow-link=true service-check=80';
const rehearsed = ['web'];
const UNEVENTFUL = { recoveries: 0, backoffs: 0, expiredMs: 0, startLimitMs: null, notices: [] };

void t.test('a failover is proven only with a followed link and a rehearsed check', (t) => {
  t.same(codes(''), ['link-not-followed', 'no-service-check']);
  t.same(codes('follow-link=false harmless-warnings=no-service-check'), []);
  t.same(codes('follow-link=true', { rehearsed: ['site'] }), []);
  t.same(codes(CHECKED), ['check-not-rehearsed']);
  t.same(codes(CHECKED, { rehearsed }), []);
  t.end();
});

void t.test('a check that passes without the last member needs a rehearsal too', (t) => {
  const lines = [
    'primitive api systemd:api op monitor interval=10s',
    'primitive mail systemd:mail op monitor interval=10s meta target-role=Stopped',
    'group office api mail meta service-check=81',
  ];
  const passing = { ...UNEVENTFUL, isPassing: true, failure: null, clientFailure: null };
  const records = [{ node: 'a', resource: 'api', ...passing }];
  t.same(codes(CHECKED, { rehearsed }, ...lines), []);
  t.same(codes(CHECKED, { rehearsed, records }, ...lines), ['check-not-rehearsed']);
  t.end();
});

void t.test('failed checks and dead links are causes', (t) => {
  const quiet = {
    node: 'b',
    resource: 'web',
    isPassing: false,
    ...UNEVENTFUL,
    failure: null,
    clientFailure: null,
  };
  const [failed, passing] = [
    { ...quiet, failure: 'refused' },
    { ...quiet, node: 'a', isPassing: true },
  ];
  t.same(codes(CHECKED, { rehearsed, records: [failed] }), ['check-failed']);
  t.same(codes(CHECKED, { rehearsed, records: [failed, passing] }), []);
  t.same(
    codes(CHECKED, { rehearsed, records: [{ ...quiet, clientFailure: 'refused' }, passing] }),
    ['service-unreachable'],
  );
  const [a, b] = ['node 1: a attributes "#link-ip=down"', 'node 2: b attributes "#link-ip=down"'];
  t.same(codes(CHECKED, { rehearsed }, a, b), ['client-link-down', 'standby-link-down']);
  t.end();
});

void t.test('a start, a refusal and a certificate are reported as what they are', (t) => {
  const { cib, now } = settledCluster(
    ['a'],
    ['property stonith-enabled=false', 'primitive web systemd:nginx meta service-check=80'],
  );
  const record = { ...UNEVENTFUL, node: 'a', resource: 'web', failure: null, clientFailure: null };
  const findings = (changes: Partial<ServiceCheckRecord>) =>
    serviceCheckFindings(readClusterStatus(cib, now), {
      records: [{ ...record, isPassing: true, ...changes }],
      rehearsed,
    }).map(({ impact, text }) => `${impact}: ${text}`);
  t.same(findings({ isPassing: false, failure: 'refused', startLimitMs: 300_000 }), [
    'down: nginx.service is starting on a, and has 5 min to pass its service check: port 80: refused',
  ]);
  t.same(findings({ notices: [{ code: 'check-refused', message: 'HTTP status 401' }] }), [
    'attention: web is running, but refuses its service check: HTTP status 401',
  ]);
  t.same(findings({ notices: [{ code: 'service-certificate', message: 'it expires' }] }), [
    'attention: web: it expires',
  ]);
  t.end();
});

void t.test('a failover is not ready while another host uses the address', (t) => {
  const input = settledCluster(
    ['a', 'b'],
    ['property stonith-enabled=false', 'primitive ip ocf:holdfast:address params ip=192.0.2.10'],
  );
  const message = '192.0.2.10 is in use by 02:00:00:00:00:09';
  const warnings = [{ node: 'a', resource: 'ip', code: 'address-conflict', message, sinceMs: 0 }];
  t.same(forecastFailover(input).causes, []);
  t.match(forecastFailover({ ...input, warnings }).causes, [
    { code: 'agent-warning', text: `ip on a reports: ${message}` },
  ]);
  t.end();
});

void t.test('nodes that cannot reach each other are reported with the evidence', (t) => {
  const failing = { ...UNEVENTFUL, node: 'b', resource: 'web', isPassing: false, failure: null };
  const findings = (node: string, value: string, clientFailure: string | null, meta = '') => {
    const { cib, now } = settledCluster(
      ['a', 'b'],
      [
        'property stonith-enabled=false',
        'primitive ip ocf:holdfast:address params ip=192.0.2.10',
        'primitive web systemd:nginx',
        `group site ip web meta ${CHECKED} ${meta}`,
      ],
    );
    const found = readClusterStatus(cib, now);
    const attributes = found.nodeByName.get(node)?.attributes as Map<string, string>;
    attributes
      .set('#link-ip', value.includes('gateway') ? 'up' : 'down')
      .set('#separated-ip', value);
    const records = [{ ...failing, clientFailure }];
    return [
      ...clientLinkFindings(found),
      ...serviceCheckFindings(found, { records, rehearsed }),
    ].map(({ impact, text }) => `${impact}: ${text}`);
  };
  t.same(findings('a', '192.0.2.254', null), [
    'down: a has no link for ip (the gateway 192.0.2.254 responds to b, but not to a), so clients cannot reach it',
  ]);
  t.same(findings('b', '192.0.2.254', 'timeout'), [
    'no-failover: b has no link for ip (the gateway 192.0.2.254 responds to a, but not to b)',
  ]);
  for (const failure of [null, 'timeout'])
    t.matchOnly(findings('b', 'no-gateway', failure), [
      /^no-failover: b cannot reach a .* no gateway responds/,
    ]);
  t.same(findings('b', 'has-gateway', null), [], 'isolated ports are not a fault');
  t.matchOnly(findings('b', 'has-gateway', 'timeout'), [
    /^no-failover: .* does not tell them apart/,
  ]);
  t.matchOnly(findings('b', 'no-gateway', 'timeout', 'harmless-warnings=service-unreachable'), [
    /b cannot use site over the client network/,
  ]);
  t.end();
});

void t.test('an address that another host has taken is given as the cause', (t) => {
  const { cib, now } = settledCluster(
    ['a', 'b'],
    [
      'property stonith-enabled=false',
      'node 1: a attributes "#hold-ip=address-conflict"',
      'primitive ip ocf:holdfast:address params ip=192.0.2.10',
      'primitive web systemd:nginx',
      `group site ip web meta ${CHECKED}`,
    ],
  );
  const record = { ...UNEVENTFUL, node: 'b', resource: 'web', isPassing: false, failure: null };
  const records = [{ ...record, clientFailure: 'connection refused' }];
  const findings = serviceCheckFindings(readClusterStatus(cib, now), { records, rehearsed });
  matchScreen(t, 'taken-address', findings.map((each) => `${findingText(each)}\n`).join(''));
  t.end();
});

for (const code of ['guest-local-disk', 'slot-sync'])
  void t.test(`a failover is not ready while it would lose state (${code})`, (t) => {
    const warnings = [{ resource: 'till', node: 'a', code, message: 'vdb', sinceMs: 0 }];
    const causes = (meta: string): unknown => {
      const input = settledCluster(
        ['a', 'b'],
        ['property stonith-enabled=false', `primitive till ocf:holdfast:dummy ${meta}`],
      );
      return forecastFailover({ ...input, warnings }).causes;
    };
    t.match(causes(''), [{ text: 'till on a reports: vdb' }]);
    t.same(causes(`meta harmless-warnings=${code}`), []);
    t.end();
  });
