/**
 * Tests the rules and the queries of both Grafana dashboards with 200 generated pairs. Their series are edited copies
 * of a real node's, so all sites have the same cluster and node names. One more pair is real and uses the heartbeat.
 */
import { isDeepStrictEqual } from 'node:util';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import t from 'tap';
import { monitoringFile, serveHttp, startPrometheus, startPushgateway } from './prometheus.ts';
import { startWebPair } from './web-pair.ts';

/** Returns the response of a node, or undefined if it does not respond. */
type Edit = (text: string, node: string) => string | undefined;
type Dashboard = { panels: { title: string; targets: { expr: string }[] }[] };

const set = (text: string, series: string, value: number): string =>
  text.replace(new RegExp(`^(\\w+_${series}(?:\\{.*\\})?) \\S+$`, 'gm'), `$1 ${value}`);
const verdict = (text: string, name: string): string =>
  set(set(text, 'verdict', 0), `verdict\\{verdict="${name}"\\}`, 1);
const MORE_SERIES = `
holdfast_rehearsal_success 1
holdfast_rehearsal_timestamp_seconds 1700000000
holdfast_rehearsal_outage_seconds 2
holdfast_drbd_in_sync{resource="r0"} 1
holdfast_diverged_bytes{resource="r0"} 0
`;
const OBSTACLE = 'holdfast_failover_obstacle{code="standby",subject="hatwo"} 1\n';
const finding = (code: string, impact: string): string =>
  `holdfast_finding{code="${code}",impact="${impact}"} 1\n`;

/** Each kind of site has a state, the alerts that must fire, and the edit that produces it. */
const KINDS: Readonly<Record<string, readonly [number, string, Edit]>> = {
  proven: [0, '', (text) => text],
  empty: [1, '', (text) => verdict(text, 'not-applicable')],
  unproven: [2, 'FailoverNotProven', (text) => verdict(text, 'unproven')],
  // Nodes with 0.6.0 have only holdfast_failover_verdict.
  old: [
    2,
    'FailoverNotProven',
    (text) => verdict(text, 'unproven').replace(/^.*holdfast_verdict.*\n/gm, ''),
  ],
  silent: [3, '', (text) => text.replace(/^.*holdfast_(failover_)?verdict.*\n/gm, '')],
  unknown: [3, 'FailoverUnknown', (text) => verdict(text, 'unknown')],
  half: [3, 'NodeUnreachable', (text, node) => (node === 'haone' ? text : undefined)],
  rehearsed: [4, 'RehearsalFailed', (text) => set(text, 'rehearsal_success', 0)],
  full: [4, 'Finding', (text) => text + finding('resource-warning', 'attention')],
  stalled: [7, 'Finding', (text) => text + finding('commits-blocked', 'down')],
  unready: [
    5,
    'FailoverNotReady',
    (text) => set(verdict(text, 'not-ready'), 'failover_ready', 0) + OBSTACLE,
  ],
  blocked: [6, 'WaitingForHuman', (text) => set(text, 'waiting_for_human', 1)],
  down: [7, 'ResourceDown', (text) => set(text, 'resource_down', 1)],
  inquorate: [7, 'NoQuorum', (text) => set(text, 'quorate', 0)],
  stopped: [7, 'Down', () => 'holdfast_up 0\n'],
  dark: [8, 'SiteDark', () => undefined],
};
const SITES = Array.from({ length: 16 }, (_, index) =>
  Object.entries(KINDS).map(([kind, [state, alert, edit]]) => ({
    site: `${kind}-${index}`,
    state,
    alert,
    edit,
  })),
)
  .flat()
  .slice(0, 200);
const REAL_SITE = 'Zürich/1';
const WAIT = { timeoutMs: 120_000, intervalMs: 1000 };
const skip = missing({ packages: ['prometheus', 'prometheus-pushgateway'] });

void t.test('a fleet is ranked with the worst site first', { skip }, async (t) => {
  const pair = await startWebPair(t, clusterFor(t));
  const real = (await pair[0].until('/metrics', /verdict="unproven"\} 1/)).slice('200 '.length);
  const healthy =
    set(verdict(real, 'proven'), 'proof_timestamp_seconds', Date.now() / 1000) + MORE_SERIES;
  const address = await serveHttp(t, ({ url = '' }, response) => {
    const [, name, node = ''] = url.split('/');
    const text = SITES.find(({ site }) => site === name)?.edit(healthy, node);
    if (text === undefined) response.destroy();
    else response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4' }).end(text);
  });
  const gateway = await startPushgateway(t);
  for (const { node } of pair)
    t.match(
      await node.crm(
        `web heartbeat http://${gateway} --format pushgateway --site ${REAL_SITE} --interval 3s`,
      ),
      { code: 0 },
    );
  const targets = SITES.flatMap(({ site }) =>
    ['haone', 'hatwo'].map((instance) => ({
      targets: [address],
      labels: { site, instance, __metrics_path__: `/${site}/${instance}` },
    })),
  );
  const query = await startPrometheus(t, [
    { job_name: 'holdfast', static_configs: targets },
    { job_name: 'pushgateway', honor_labels: true, static_configs: [{ targets: [gateway] }] },
  ]);
  const until = async (selector: string, expected: readonly string[]): Promise<void> => {
    const expression = `holdfast:site_state{${selector}} or group by (site, alertname) (ALERTS{${selector}})`;
    await eventually(
      expression,
      async () => {
        const found = (await query(expression)).map(
          ({ metric, value }) => `${metric['site'] ?? ''} ${metric['alertname'] ?? value[1]}`,
        );
        return isDeepStrictEqual(found.sort(), expected.toSorted()) || found.join();
      },
      WAIT,
    );
    t.pass(`the states and alerts of ${selector}`);
  };
  const untilReal = (...expected: readonly string[]): Promise<void> =>
    until(
      `site="${REAL_SITE}"`,
      expected.map((each) => `${REAL_SITE} ${each}`),
    );
  await until(
    `site!="${REAL_SITE}"`,
    SITES.flatMap(({ site, state, alert }) => [
      `${site} ${state}`,
      ...(alert === '' ? [] : [`${site} Holdfast${alert}`]),
    ]),
  );
  await untilReal('2', 'HoldfastFailoverNotProven', 'HoldfastFencingUntested');

  const panels = ['grafana.json', 'grafana-fleet.json'].flatMap(
    (file) => (JSON.parse(monitoringFile(file)) as Dashboard).panels,
  );
  for (const { title, targets: queries } of panels)
    for (const { expr } of queries) {
      const series = await query(
        expr.replaceAll('$site', 'unready-0').replaceAll('$instance', 'haone'),
      );
      t.ok(series.length > 0, `${title} has data`);
      if (expr.includes('$instance')) t.ok(series.length < 10, `${title} shows only one site`);
    }
  const ranking = await query(
    panels.find(({ title }) => title.includes('worst'))?.targets[0]?.expr ?? '',
  );
  t.same(
    ranking.map(({ value }) => Number(value[1])),
    [2, ...SITES.map(({ state }) => state)].sort((a, b) => b - a),
  );

  for (const { node } of pair) await node.crm('web disable');
  await untilReal('8', 'HoldfastSiteDark');
  const group = `http://${gateway}/metrics/job/holdfast/site@base64/${Buffer.from(REAL_SITE).toString('base64url')}`;
  for (const { node } of pair) await fetch(`${group}/instance/${node.name}`, { method: 'DELETE' });
  await eventually(
    'the rules have run without the pushed series',
    async () => (await query('push_time_seconds offset 10s')).length === 0,
    WAIT,
  );
  await untilReal('8', 'HoldfastSiteDark');
});
