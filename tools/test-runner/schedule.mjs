// Decides which test files share a process, and how many processes run at the same time.
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { ROOT } from '../build/workspaces.mjs';
import { canIsolateTests, runFiles } from './run-files.mjs';

/** Seconds of real time and of CPU time for each slow file. They affect only the order of a run. */
const DURATIONS_FILE = join(ROOT, 'tools/test-runner/durations.json');
const DURATIONS = JSON.parse(readFileSync(DURATIONS_FILE, 'utf8'));
const RECORDED_SECONDS_MIN = 1;
const DEFAULT_DURATION = { unit: [0.2, 0.2], system: [10, 6], release: [600, 600] };

/**
 * System tests run daemons whose timeouts are real. They keep part of the CPU free, and no test
 * counts for less than a minimum, because even one that mostly waits has bursts of work.
 */
const SYSTEM_CPU_SHARE = 0.8;
const SYSTEM_LOAD_MIN = 0.25;

/** Runs the files, longest first, and calls `onResult` for each. */
export async function runTests(files, onResult) {
  const home = mkdtempSync(join(tmpdir(), 'holdfast-test-config-'));
  const cores = availableParallelism();
  const of = (suite) => files.filter((file) => file.suite === suite);
  try {
    const environment = cleanEnvironment(home);
    const run = (extra) => (job) => runFiles(job.files, { ...environment, ...extra }, onResult);
    await runJobs(unitJobs(of('unit')), cores, run({}));
    // Without namespaces, two tests could use the same address and port.
    const capacity = canIsolateTests() ? cores * SYSTEM_CPU_SHARE : 0;
    const withBundle = run({ HOLDFAST_TEST_BUNDLE: join(ROOT, 'build') });
    await runJobs(of('system').map(singleFileJob), capacity, withBundle);
    await runJobs(of('release').map(singleFileJob), capacity, withBundle);
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}

/** Returns an environment that isolates the tests from the user's own cluster and preferences. */
function cleanEnvironment(configDirectory) {
  const kept = Object.entries(process.env).filter(
    ([name]) => !/^(CIB_|OCF_|PCMK_|HOLDFAST_(ROOT|SOCKET)$|EDITOR$|VISUAL$)/.test(name),
  );
  const { NODE_EXTRA_CA_CERTS: certificates, ...others } = Object.fromEntries(kept);
  const forNpm = certificatesForNpm(certificates, configDirectory);
  return { ...forNpm, ...others, XDG_CONFIG_HOME: configDirectory };
}

/** Node.js parses the extra certificates at every start, which can triple its startup time. Only npm needs them. */
function certificatesForNpm(extraFile, directory) {
  if (extraFile === undefined || !existsSync(extraFile)) return {};
  const path = join(directory, 'certificates.pem');
  writeFileSync(path, [...rootCertificates, readFileSync(extraFile, 'utf8')].join('\n'));
  return { npm_config_cafile: path };
}

function durationOf({ source, suite }) {
  const [seconds, cpuSeconds] = DURATIONS[source] ?? DEFAULT_DURATION[suite];
  return { seconds, cpuSeconds };
}

/** One job for each package: loading tap and the package costs more than most files take to run. */
function unitJobs(files) {
  const owners = [...new Set(files.map(({ owner }) => owner))];
  return owners
    .map((name) => files.filter(({ owner }) => owner === name))
    .map((own) => ({
      files: own,
      seconds: own.reduce((sum, file) => sum + durationOf(file).seconds, 0),
      load: 1,
    }));
}

function singleFileJob(file) {
  const { seconds, cpuSeconds } = durationOf(file);
  return { files: [file], seconds, load: Math.max(SYSTEM_LOAD_MIN, cpuSeconds / seconds) };
}

/** Runs the jobs, always starting the longest one that keeps the total load, in cores, within `capacity`. */
async function runJobs(jobs, capacity, run) {
  const waiting = jobs.toSorted((a, b) => b.seconds - a.seconds);
  const active = new Map();
  while (waiting.length + active.size > 0) {
    const used = [...active.keys()].reduce((sum, { load }) => sum + load, 0);
    const index = waiting.findIndex(({ load }) => active.size === 0 || used + load <= capacity);
    if (index === -1) {
      await Promise.race(active.values());
    } else {
      const [job] = waiting.splice(index, 1);
      active.set(
        job,
        run(job).then(() => active.delete(job)),
      );
    }
  }
}

/** Stores the durations of these results, and removes those of files that no longer exist. */
export function recordDurations(results, allFiles) {
  const seconds = (ms) => Math.round(ms / 100) / 10;
  const measured = results.map(({ file, wallMs, cpuMs }) => [
    file.source,
    [Math.max(0.1, seconds(wallMs)), seconds(cpuMs)],
  ]);
  const durations = { ...DURATIONS, ...Object.fromEntries(measured) };
  const lines = allFiles
    .filter(({ source }) => durations[source] !== undefined)
    .filter(({ source, suite }) => suite !== 'unit' || durations[source][0] >= RECORDED_SECONDS_MIN)
    .map(({ source }) => `  "${source}": [${durations[source].join(', ')}]`);
  writeFileSync(DURATIONS_FILE, `{\n${lines.join(',\n')}\n}\n`);
}
