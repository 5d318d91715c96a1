/** Entry point of `npm run bench -- commands`. Measures `crm` commands in a small and in a large cluster. */
import { runTool } from '@holdfast/harness/command.js';
import {
  bootPair,
  missingSystemdHosts,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { CHECK_HELP, type Findings, runBenchmark } from '../check.ts';
import { recordedRatios } from '../recorded.ts';
import { median } from '../runtime/figures.ts';
import { BATCH_SIZE, decryptRing, setUpDatabase, startUnits, untilReady } from './cluster.ts';
import { type Cost, cpuMsOfCalls, openCostMeter } from './cost.ts';

const USAGE = `npm run bench -- commands [--check] [--quick]

  --check  ${CHECK_HELP}
  --quick  measure only the rows that have a target
`;

const HEALTH_SECONDS_MAX = 3;
const HEALTH_RUNS = 3;
const STATUS_RUNS = 11;
/** With the database, its address and the first unit, these are the 100 resources that the preflight tests cover. */
const BATCH = { prefix: 'batch', count: 47 };
const REST = { prefix: 'rest', count: 50 };

type Meter = Awaited<ReturnType<typeof openCostMeter>>;

function costText({ cpuSeconds, seconds }: Cost): string {
  return `${cpuSeconds.toFixed(2)} s of CPU time in ${seconds.toFixed(1)} s`;
}

/** These commands have no target. A real patch would mostly measure the moves of the services. */
async function reportCommands(hosts: SystemdHosts, meter: Meter, services: number): Promise<void> {
  const report = async (command: string, options = ''): Promise<void> => {
    const cost = await meter(`${command} ${options}`);
    console.log(`${services} services, ${command}: ${costText(cost)}`);
    await untilReady(hosts);
  };
  await report('crm cluster patch --dry-run', '-- true');
  await report('crm postgres set', `max_connections=${100 + services}`);
  await report('crm postgres restart', '--yes');
  await report('crm cluster init fence', hosts.one.pduOptions);
  await decryptRing(hosts);
  await report('crm cluster encrypt');
}

async function measureHealth(meter: Meter): Promise<number> {
  const seconds: number[] = [];
  while (seconds.length < HEALTH_RUNS) {
    const cost = await meter('crm cluster health');
    console.log(`100 services, crm cluster health: ${costText(cost)}`);
    seconds.push(cost.cpuSeconds);
  }
  return median(seconds) / HEALTH_SECONDS_MAX;
}

/** With `TZ`, the launcher leaves the command to the shell. */
async function measureStatus({ one, all }: SystemdHosts): Promise<number> {
  for (const { name } of all)
    await one.must(`crm --wait configure location not-on-${name} first1 -inf: ${name}`);
  await one.until('sleep 1; TZ=UTC crm status', /NOT ready(?!.*recalculated)[^]*What Is Wrong/);
  const shell = median(await cpuMsOfCalls(one, 'TZ=UTC crm status', STATUS_RUNS));
  const calls = await cpuMsOfCalls(one, 'crm status', STATUS_RUNS);
  const [first, usual, ofShell] = [calls[0], median(calls), shell].map((ms) => ms?.toFixed(0));
  console.log(
    `100 services, crm status in an outage: ${usual} ms of CPU time (first call: ${first} ms; the shell: ${ofShell} ms)`,
  );
  return median(calls) / shell;
}

async function measure(isQuick: boolean): Promise<Findings> {
  const hosts = await bootPair();
  try {
    await setUpDatabase(hosts);
    await startUnits(hosts, 'one', { prefix: 'first', count: 1 });
    if (!isQuick) await reportCommands(hosts, await openCostMeter(hosts), 2);
    const reloads = await startUnits(hosts, 'one', BATCH);
    // One more reload installs the start guards.
    const batches = Math.ceil(BATCH.count / BATCH_SIZE) + 1;
    console.log(
      `starting ${BATCH.count} units: ${reloads} reloads of systemd for ${batches} batches`,
    );
    await startUnits(hosts, 'two', REST);
    const meter = await openCostMeter(hosts);
    const health = await measureHealth(meter);
    if (!isQuick) await reportCommands(hosts, meter, 100);
    return { ratios: { reloads: reloads / batches, health, status: await measureStatus(hosts) } };
  } finally {
    await hosts.close();
  }
}

await runTool(USAGE, { '--check': 'flag', '--quick': 'flag' }, async (options) => {
  const reason = missingSystemdHosts(['postgresql']);
  if (reason !== false) {
    process.stderr.write(`nothing was measured: the benchmark ${reason}\n`);
    return false;
  }
  const check = { recorded: recordedRatios('commands'), isCheck: options.has('--check') };
  const { isPassed } = await runBenchmark(check, (suspects) =>
    measure(options.has('--quick') || suspects !== undefined),
  );
  return isPassed;
});
