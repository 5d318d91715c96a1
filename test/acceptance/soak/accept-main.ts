/** `npm run accept -- soak`: runs the bundle on the packaged runtime under constant change, and watches it for leaks. */
import { execFileSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '@holdfast/base';
import { missing, ROOT } from '@holdfast/base/test/needs.js';
import { TestCluster } from '@holdfast/harness/cluster.js';
import { runTool } from '@holdfast/harness/command.js';
import { waitForMembers } from '@holdfast/harness/membership.js';
import type { TestNode } from '@holdfast/harness/node.js';
import { logIn } from '@holdfast/web/test/support/https.js';
import { ACTIVITIES, type Activity, runCrm, SOAK_CONFIGURATION, type SoakNode } from './churn.ts';
import { heapDirectory, judgeSamples, type Sample, sampleNode } from './measures.ts';

const MINUTES_DEFAULT = 90;
const SAMPLE_MS = 5000;
const SAMPLES_PER_LINE = 12;
const TOKEN_MS = 10_000;
/** A command may lose a race with another change, or time out on a busy host. */
const FAILED_SHARE_MAX = 0.02;

const USAGE = `npm run accept -- soak [--minutes N] [--json]

Runs a pair with moves, attribute updates, a crash loop, new resource names and vanishing clients.

  --minutes N  the duration (default: ${MINUTES_DEFAULT}); in a short run, the histories are still filling up
  --json       print a JSON object as the last line

The exit code is 1 if a process reaches 200 MB, or if its memory, its descriptor count or a state directory keeps growing.
`;

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Updates the bundle, and returns the directory with the packaged Node.js. */
async function prepareRuntime(): Promise<string> {
  execFileSync('npm', ['run', '--silent', 'prepare'], { cwd: ROOT, stdio: 'inherit' });
  const { fetchRuntime } = (await import(join(ROOT, 'tools/build/runtime.mjs'))) as {
    fetchRuntime: (architecture: string) => { folder: string };
  };
  return join(fetchRuntime(process.arch === 'x64' ? 'amd64' : process.arch).folder, 'bin');
}

function environmentOf(node: TestNode, runtime: string): NodeJS.ProcessEnv {
  return {
    ...process.env,
    PATH: `${runtime}:${process.env['PATH'] ?? ''}`,
    NODE_EXTRA_CA_CERTS: undefined,
    NODE_OPTIONS: `--import ${new URL('heap-probe.js', import.meta.url).href}`,
    SOAK_HEAPS: heapDirectory(node),
  };
}

/** Starts the web process until this process exits, and opens an event stream as a wall screen would. */
async function startWeb(node: TestNode, env: NodeJS.ProcessEnv): Promise<SoakNode> {
  const web = (line: string): string =>
    execFileSync(join(ROOT, 'build/sbin/crm'), ['--root', node.root, 'web', ...line.split(' ')], {
      env,
      encoding: 'utf8',
    });
  const port = randomInt(20_000, 30_000);
  web(`enable --port ${port} --metrics-port ${port + 1}`);
  process.prependListener('exit', () => web('disable'));
  const headers = await logIn(
    port,
    web('login --screen soak')
      .trim()
      .replace(/^.*[#=]/, ''),
  );
  const stream = {
    host: '127.0.0.1',
    port,
    path: '/api/events',
    headers,
    rejectUnauthorized: false,
  };
  get(stream, (response) => response.resume()).on('error', () => undefined);
  return { node, dashboardPort: port, metricsPort: port + 1, headers };
}

async function repeat(
  [name, { everyMs, run }]: readonly [string, Activity],
  nodes: readonly SoakNode[],
  until: number,
): Promise<{ name: string; rounds: number; failed: number }> {
  const count = { name, rounds: 0, failed: 0 };
  while (performance.now() < until)
    for (const node of nodes) {
      await sleep(everyMs);
      await run(node, count.rounds).catch((cause: unknown) => {
        count.failed += 1;
        print(`${name}: ${errorMessage(cause)}`);
      });
      count.rounds += 1;
    }
  return count;
}

async function sampleUntil({ nodes }: TestCluster, until: number): Promise<readonly Sample[]> {
  const samples: Sample[] = [];
  for (let count = 1; performance.now() < until; count += 1) {
    await sleep(SAMPLE_MS);
    const ended = nodes.find(({ daemon }) => (daemon.exitCode ?? daemon.signalCode) !== null);
    if (ended !== undefined)
      throw new Error(`${ended.name} has exited:\n${ended.log().slice(-2000)}`);
    const latest = nodes.flatMap(sampleNode);
    samples.push(...latest);
    if (count % SAMPLES_PER_LINE !== 0) continue;
    const largest = (wanted: Sample['measure']): string =>
      Math.max(...latest.map(({ measure, value }) => (measure === wanted ? value : 0))).toFixed(1);
    const left = Math.round((until - performance.now()) / 60_000);
    print(
      `${left} min left; largest process ${largest('peak resident, MB')} MB, largest heap ${largest('live heap, MB')} MB`,
    );
  }
  return samples;
}

async function soak(minutes: number, isJson: boolean): Promise<boolean> {
  const runtime = await prepareRuntime();
  const cluster = new TestCluster();
  cluster.writeConf(cluster.conf({ tokenMs: TOKEN_MS }));
  for (const node of cluster.nodes) {
    mkdirSync(heapDirectory(node));
    node.start({
      command: [join(ROOT, 'build/sbin/holdfastd')],
      env: environmentOf(node, runtime),
    });
  }
  for (const node of cluster.nodes) await waitForMembers(node, cluster.names);
  await runCrm(cluster.node('haone'), 'configure', SOAK_CONFIGURATION);
  const nodes = await Promise.all(
    cluster.nodes.map((node) => startWeb(node, environmentOf(node, runtime))),
  );
  const until = performance.now() + minutes * 60_000;
  const [samples, ...counts] = await Promise.all([
    sampleUntil(cluster, until),
    ...Object.entries(ACTIVITIES).map((activity) => repeat(activity, nodes, until)),
  ]);
  const crashes =
    cluster.nodes
      .map((node) => node.log())
      .join('')
      .split('"recover crashing').length - 1;
  const activities = [...counts, { name: 'crashes', rounds: crashes, failed: 0 }];
  const verdicts = judgeSamples(samples);
  print(`\n${'third of the run'.padStart(62)}   first  second    last`);
  for (const { subject, measure, thirds, isMet } of verdicts) {
    const figures = thirds.map((value) => value.toFixed(1).padStart(8)).join('');
    print(`${subject.padEnd(44)}${measure.padEnd(18)}${figures}  ${isMet ? 'ok' : 'FAILED'}`);
  }
  for (const { name, rounds, failed } of activities) print(`${name}: ${rounds}, ${failed} failed`);
  if (isJson) print(JSON.stringify({ minutes, verdicts, activities }));
  const isBusy = activities.every(
    ({ rounds, failed }) => rounds >= minutes && failed <= rounds * FAILED_SHARE_MAX,
  );
  return isBusy && verdicts.every(({ isMet }) => isMet);
}

for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
await runTool(USAGE, { '--minutes': { from: 1, to: 1440 }, '--json': 'flag' }, async (options) => {
  const reason = missing({ packages: ['resource-agents'] });
  if (reason === false)
    return soak(options.number('--minutes') ?? MINUTES_DEFAULT, options.has('--json'));
  process.stderr.write(`soak cannot run: ${reason}\n`);
  return false;
});
// The exit handlers stop the web processes and the daemons.
process.exit();
