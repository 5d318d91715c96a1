/** Passes simulated states of a pair through the shell, the dashboard, the heartbeat and the metrics. */
import { ok, type Result } from '@holdfast/base';
import { changeChild, statusToXml } from '@holdfast/cib';
import { shellFor } from '@holdfast/crm/test/support/crm.js';
import { fakeDaemon } from '@holdfast/crm/test/support/fake-daemon.js';
import { READY } from '@holdfast/crm/test/support/fake-findings.js';
import { type Client, connect, type MethodName, type RpcFault } from '@holdfast/ipc';
import { formatMetrics, newMetricTotals } from '@holdfast/metrics';
import { forecastFailover } from '@holdfast/readiness';
import { after, cibElementOf, settledCluster } from '@holdfast/readiness/test/support/settled.js';
import * as fc from 'fast-check';
import t from 'tap';
import { clusterView } from '#src/dashboard/views/cluster.js';
import { heartbeatVerdict } from '#src/heartbeat/message.js';
import { metricsSource } from '#src/metrics/source.js';

const NODES = ['haone', 'hatwo'];
const FENCE =
  'primitive pdu stonith:fence-pdu params pcmk_host_list="haone hatwo" pcmk_delay_base=haone:15s';

const STATE = fc.record({
  services: fc.array(fc.constantFrom('wanted', 'wanted', 'stopped', 'banned'), { maxLength: 3 }),
  standby: fc.subarray(NODES),
  isPeerOff: fc.boolean(),
  isProven: fc.boolean(),
});

function configurationOf({
  services,
  standby,
}: typeof STATE extends fc.Arbitrary<infer T> ? T : never) {
  return [
    ...NODES.map(
      (node, at) =>
        `node ${at + 1}: ${node}${standby.includes(node) ? ' attributes standby=on' : ''}`,
    ),
    FENCE,
    ...services.flatMap((kind, at) => [
      `primitive s${at} ocf:holdfast:dummy op monitor interval=10s${kind === 'stopped' ? ' meta target-role=Stopped' : ''}`,
      ...(kind === 'banned'
        ? NODES.map((node) => `location l${at}${node} s${at} -inf: ${node}`)
        : []),
    ]),
  ];
}

const WORDS = {
  down: /^DOWN: /,
  'no-failover': /^NO FAILOVER: /,
  attention: /^ATTENTION: /,
  stopped: /^All services are stopped/,
  unconfigured: /^No service/,
  unknown: /^Running\. /,
  unproven: /^OK\..* not proven/,
  ok: /^OK\.(?!.* not proven)/,
};

void t.test('every interface gives the same verdict', async (t) => {
  const daemon = await fakeDaemon(t);
  const connection = await connect(daemon.path, 30_000);
  t.teardown(() => {
    connection.close();
  });
  let revision = '';
  // The fake daemon has neither revisions nor sessions.
  const call = async (method: MethodName, params: never): Promise<Result<unknown, RpcFault>> => {
    if (method === 'cluster.watch') return ok({ revision });
    if (method !== 'session.call') return connection.call(method, params);
    const inner: { method: MethodName; params: never } = params;
    const answer = await call(inner.method, inner.params);
    return answer.ok ? ok({ result: answer.value }) : answer;
  };
  const client = { ...connection, call } as Client;
  const terminal = await shellFor(daemon, false, '/nonexistent');
  const crm = async (line: string): Promise<string> => {
    terminal.said.out = '';
    await terminal.run(line);
    return terminal.said.out || terminal.said.err;
  };
  const caller = { client, root: '/nonexistent', user: 'root' };
  const seen = new Set<string>();
  const agrees = fc.property(STATE, async (state) => {
    const lines = configurationOf(state);
    const off = state.isPeerOff ? [{ kind: 'node', node: 'hatwo', to: 'down' } as const] : [];
    const input = settledCluster(NODES, lines, off);
    const cib = after(input.cib, []);
    daemon.cib = changeChild(cibElementOf(lines), 'status', () => statusToXml(cib.status));
    const { state: readiness, nodes, causes, unproven = [] } = forecastFailover({ ...input, cib });
    daemon.failover = {
      ...{ ...READY, state: readiness, nodes, isProven: state.isProven },
      causes: causes.map((each) => ({ ...each, by: null, sinceMs: 0 })),
      unproven: state.isProven ? [] : unproven,
    };
    revision += '.';
    const shell = (await crm('status services')).replace(/\s+/g, ' ');
    const view = await clusterView(caller, { revision });
    const scrape = await metricsSource(client).scrape();
    const heartbeat = heartbeatVerdict(scrape);
    const metrics = formatMetrics(scrape, newMetricTotals());
    if (!view.ok) throw new Error(view.fault.message);
    const { state: word = 'unknown', text } = view.value.overview.verdict;
    seen.add(word);
    t.match(text, WORDS[word as keyof typeof WORDS]);
    t.match(shell, text);
    t.same(
      [heartbeat.verdict, /^holdfast_verdict\{verdict="(.*)"\} 1$/m.exec(metrics)?.[1]],
      [word, word],
    );
    t.equal(heartbeat.ok, !['down', 'no-failover', 'attention'].includes(word));

    const hasNode = NODES.slice(0, state.isPeerOff ? 1 : 2).some(
      (node) => !state.standby.includes(node),
    );
    const count = (kind: string): number => state.services.filter((each) => each === kind).length;
    const isDown = count('banned') > 0 || (count('wanted') > 0 && !hasNode);
    const [, served = ''] = /Services: (.*)/.exec(await crm('status')) ?? [];
    t.same([word === 'down', served.startsWith('NOT')], [isDown, isDown]);
    t.equal(served === 'being served', !isDown && count('wanted') > 0 && count('stopped') === 0);
    t.equal(heartbeat.stopped.length, count('stopped'));
    if (word === 'ok' || word === 'unproven') t.equal(/stopped/.test(text), count('stopped') > 0);
    return t.passing();
  });
  const quiet = { standby: [], isPeerOff: false, isProven: true };
  const examples = [[], ['stopped'], ['wanted', 'stopped']].map((services) => [
    { ...quiet, services },
  ]);
  await fc.assert(agrees, {
    numRuns: 60,
    seed: 1,
    endOnFailure: true,
    examples: examples as never,
  });
  t.ok(seen.size >= 6, `many verdicts have occurred: ${[...seen].join(' ')}`);
});
