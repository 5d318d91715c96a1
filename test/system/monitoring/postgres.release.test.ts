/** Tests metrics, health checks and readiness on a PostgreSQL pair, with a real Prometheus and a real HAProxy. */
import { spawn } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import {
  MACHINE_NAMES,
  machineAddress,
  type Machines,
  otherMachine,
  withMachines,
} from '@holdfast/harness/machines.js';
import { stopProcess } from '@holdfast/harness/processes.js';
import t from 'tap';
import { DATA, FaultedPair, WAIT } from '../../acceptance/postgres/pair.ts';

const RULES = join(import.meta.dirname, '../../../../packaging/monitoring/alerts.yml');
const TOKEN = 'the-token-of-this-test';
const PATH = '/health/resource/db/promoted';
/** The machines share the host's /etc, which the test must not change. */
const PRIVATE_ETC = 'cp -a /etc /run/etc && mount --bind /run/etc /etc';
const skip = missing({
  root: true,
  packages: ['iproute2', 'postgresql', 'prometheus', 'haproxy', 'curl'],
});
const [ONE, TWO] = MACHINE_NAMES.map(machineAddress);

const HAPROXY = `defaults
  timeout connect 1s
  timeout client 10s
  timeout server 10s
listen primary
  bind 127.0.0.1:5000
  option httpchk GET ${PATH}
  default-server check port 9664 check-ssl verify none inter 500ms fall 2 rise 1 on-marked-down shutdown-sessions
  server haone ${ONE}:5432
  server hatwo ${TWO}:5432
`;

const PROMETHEUS = `global: { scrape_interval: 2s, evaluation_interval: 2s }
rule_files: [${RULES}]
scrape_configs:
  - job_name: holdfast
    scheme: https
    tls_config: { insecure_skip_verify: true }
    authorization: { credentials: ${TOKEN} }
    static_configs: [{ targets: ['${ONE}:9664', '${TWO}:9664'] }]
`;

/** Asks A, B and A again, so that a handover between two requests is not mistaken for two primaries. */
const WATCH = `ask() { curl -ks -m 1 -o /dev/null -w '%{http_code} ' https://$1:9664${PATH}; }
while :; do echo "$(ask ${ONE}; ask ${TWO}; ask ${ONE})" >>answers; sleep 0.1; done`;

function startOutside(
  { enterOutside }: Machines,
  directory: string,
  command: string,
): () => Promise<unknown> {
  const [program, ...args] = [...enterOutside, 'sh', '-c', `cd ${directory}\n${command}`];
  const child = spawn(program, args, { stdio: 'ignore' });
  return () => stopProcess(child, 'SIGTERM');
}

async function untilOutput(
  read: () => Promise<{ readonly said: string }>,
  pattern: RegExp,
): Promise<void> {
  const check = async (): Promise<unknown> => {
    const { said } = await read();
    return pattern.test(said) || said;
  };
  await eventually(`the output matches ${pattern.source}`, check, { ...WAIT, intervalMs: 1000 });
}

async function exercise(machines: Machines, pair: FaultedPair): Promise<void> {
  const untilPrimary = (name: (typeof MACHINE_NAMES)[number]): Promise<void> => {
    const sql = 'select host(inet_server_addr()), pg_is_in_recovery()';
    const psql = `PGPASSWORD=of-a-test timeout 5 ${pair.bindir}/psql -h 127.0.0.1 -p 5000 -U postgres -Atc '${sql}'`;
    return untilOutput(() => machines.runOutside(psql), new RegExp(`^${machineAddress(name)}\\|f`));
  };
  const untilVerdict = (pattern: RegExp): Promise<void> =>
    untilOutput(() => machines.run('haone', 'crm status'), pattern);
  const prometheus = (path: string) => () =>
    machines.runOutside(`curl -sg '127.0.0.1:9090/api/v1/${path}'`);
  const first = await pair.recover();
  const second = otherMachine(first);
  await untilPrimary(first);
  await untilOutput(prometheus('query?query=sum(holdfast_failover_ready)'), /"4"\]/);
  await untilOutput(
    prometheus('query?query=holdfast_replica_lag_bytes'),
    new RegExp(`"node":"${second}","resource":"db"`),
  );
  const metrics = `curl -ks https://${ONE}:9664/metrics`;
  t.match(await machines.runOutside(`${metrics} -w '%{http_code}'`), { said: /401$/ });
  const lint = await machines.runOutside(
    `${metrics} -H 'Authorization: Bearer ${TOKEN}' | promtool check metrics 2>&1`,
  );
  t.same(
    lint.said.split('\n').filter((line) => /^(?!ha_cluster_)./.test(line)),
    [],
    'promtool objects only to names of the exporter',
  );

  const hba = `${DATA}/pg_hba.conf`;
  await machines.must(first, `sed -i '1i host replication all all reject' ${hba}`);
  await pair.sql(
    first,
    'select pg_reload_conf(), pg_terminate_backend(pid) from pg_stat_replication',
  );
  await untilVerdict(/Failover: NOT ready: db on \w+ reports: .*(standby|replicat|connect)/);
  await machines.must(first, `sed -i '/ reject$/d' ${hba}`);
  await pair.sql(first, 'select pg_reload_conf()');
  await pair.recover();

  await machines.must(
    first,
    `crm --wait resource move databases ${second} && crm resource clear databases`,
  );
  await untilPrimary(second);
  await pair.recover();
  await untilVerdict(/Failover: ready/);

  await machines.cutPower(second);
  await untilPrimary(first);
  await untilOutput(
    prometheus('query?query=ALERTS{alertstate="firing"}'),
    new RegExp(`HoldfastNodeOffline[^}]*"node":"${second}"`),
  );
}

void t.test(
  'HAProxy follows the primary, and Prometheus reports a power cut',
  { skip },
  async (t) => {
    const directory = t.testdir();
    writeFileSync(join(directory, 'haproxy.cfg'), HAPROXY);
    writeFileSync(join(directory, 'prometheus.yml'), PROMETHEUS);
    const newest = Math.max(...readdirSync('/usr/lib/postgresql').map(Number));
    await withMachines(
      async (machines) => {
        const pair = new FaultedPair(machines, `/usr/lib/postgresql/${newest}/bin`);
        const stops: (() => Promise<unknown>)[] = [() => pair.close()];
        try {
          await pair.setUp();
          for (const name of MACHINE_NAMES)
            await machines.must(
              name,
              `${PRIVATE_ETC} && useradd --system -U holdfast-web &&
          install -d /etc/holdfast-web && echo ${TOKEN} >/etc/holdfast-web/metrics-token &&
          crm web enable --metrics-address ${machineAddress(name)}`,
            );
          const commands = [
            'exec /usr/sbin/haproxy -db -f haproxy.cfg',
            'exec prometheus --config.file=prometheus.yml --storage.tsdb.path=data --web.listen-address=127.0.0.1:9090',
            WATCH,
          ];
          stops.push(...commands.map((command) => startOutside(machines, directory, command)));
          await exercise(machines, pair);
        } finally {
          await Promise.all(stops.map((stop) => stop()));
        }
      },
      { tokenMs: 3000, srvMegabytes: 600 },
    );
    const answers = new Set(readFileSync(join(directory, 'answers'), 'utf8').split('\n'));
    t.ok(answers.has('200 503 200 ') && answers.has('503 200 503 '), 'each node was the primary');
    t.notOk(answers.has('200 200 200 '), 'the nodes never both respond with 200');
  },
);
