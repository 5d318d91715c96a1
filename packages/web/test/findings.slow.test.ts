/** Passes every code through every output. The impact determines whether an output reports it. */
import { readFileSync } from 'node:fs';
import { openCrmOutputs } from '@holdfast/crm/test/support/finding-outputs.js';
import { READY } from '@holdfast/crm/test/support/fake-findings.js';
import { serviceVerdict } from '@holdfast/crm-status/test/support/short-status.js';
import {
  FINDING_CODES,
  type FindingCode,
  type FindingImpact,
  findingRule,
  newFinding,
} from '@holdfast/findings';
import type { Finding } from '@holdfast/ipc';
import { formatMetrics, newMetricTotals } from '@holdfast/metrics';
import { forecastFailover } from '@holdfast/readiness';
import { settledCluster } from '@holdfast/readiness/test/support/settled.js';
import t from 'tap';
import { heartbeatVerdict } from '#src/heartbeat/message.js';

const read = (path: string): string =>
  readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
const [, RULE = ''] =
  /alert: HoldfastFinding\s+expr: holdfast_finding\{impact=~"(.*?)"/.exec(
    read('packaging/monitoring/alerts.yml'),
  ) ?? [];
const PAGE = read('docs/reference/findings.md');
const PAIR = settledCluster(
  ['a', 'b'],
  [
    'primitive pdu stonith:fence-pdu params pcmk_host_list="a b" pcmk_delay_base=a:15s',
    'primitive db ocf:holdfast:dummy',
  ],
);

const verdictOf = (findings: readonly Finding[], failover: typeof READY) =>
  serviceVerdict([{ name: 'db', state: 'serving' }], { findings, failover, now: new Date(0) });

const ALARM = 'simple health heartbeat rule recipe';
const EXPECTED: Readonly<Record<FindingImpact, string>> = {
  down: `critical ${ALARM} readiness status banner`,
  unsafe: `critical ${ALARM} readiness`,
  'no-failover': `warning ${ALARM} readiness`,
  attention: `warning ${ALARM}`,
  minor: 'ok simple',
  unproven: 'neutral',
  advice: 'ok',
};

/** Scripts for 0.4.0 depend on these results. */
const EXCEPTIONS: Partial<Record<FindingCode, string>> = {
  unencrypted: 'warning health heartbeat rule recipe',
  'weak-cipher': 'warning health heartbeat rule recipe',
  'fencing-disabled': 'warning health heartbeat rule recipe',
  'replication-lag': 'ok simple health',
  'fencing-untested': 'neutral health',
  'fencing-test-old': 'ok health',
  'rejected-datagrams': 'ok health',
};

void t.test('every code reaches the outputs of its impact', async (t) => {
  const crmOutputs = await openCrmOutputs(t);
  const reactions = async (finding: Finding): Promise<string> => {
    const findings = [finding];
    const { simple, status, health, recipe } = await crmOutputs(findings);
    const scrape = {
      findings,
      status: undefined,
      failover: undefined,
      devices: undefined,
      tookMs: 0,
    };
    const [metrics, heartbeat] = [
      formatMetrics(scrape, newMetricTotals()),
      heartbeatVerdict(scrape),
    ];
    const banner = verdictOf(findings, READY);
    const seen = {
      simple: simple.startsWith('CLUSTER WARN'),
      health: health.code === 1,
      heartbeat: !heartbeat.ok && heartbeat.causes.includes(finding.code),
      rule: new RegExp(`^holdfast_finding.*impact="(${RULE})"`, 'm').test(metrics),
      recipe: recipe.includes(finding.text),
      readiness: forecastFailover({ ...PAIR, reported: findings }).state === 'not-ready',
      status: status.startsWith(
        `Cluster Summary:\n  * Services: NOT being served: ${finding.text}`,
      ),
      banner: banner.text.startsWith('DOWN'),
      'text-leaves-the-site': JSON.stringify([heartbeat, metrics]).includes(finding.text),
      'not-in-health': !health.out.includes(finding.text),
      'not-in-metrics': !metrics.includes(`code="${finding.code}"`),
      'not-in-the-manual': !PAGE.includes(`| \`${finding.code}\``),
    };
    return [banner.level, ...Object.entries(seen).flatMap(([name, is]) => (is ? [name] : []))].join(
      ' ',
    );
  };
  for (const code of Object.keys(FINDING_CODES) as FindingCode[]) {
    const finding = newFinding(code, 'a text with a parameter', { subject: 'db' });
    t.equal(await reactions(finding), EXCEPTIONS[code] ?? EXPECTED[finding.impact], code);
    if (findingRule(code).isAcceptable === true)
      t.equal(await reactions({ ...finding, isAccepted: true }), 'ok', `${code}, accepted`);
  }
});

void t.test('without findings, the banner is green only if failover is not in doubt', (t) => {
  const forecasts = [
    {},
    { state: 'not-applicable' },
    { isProven: false },
    { state: 'unknown' },
  ] as const;
  t.same(
    forecasts.map((each) => verdictOf([], { ...READY, ...each }).level),
    ['ok', 'ok', 'neutral', 'neutral'],
  );
  t.end();
});
