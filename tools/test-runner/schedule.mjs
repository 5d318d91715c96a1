// Decides which test files share a process.
import { availableParallelism } from 'node:os';
import { install } from '../build/install.mjs';
import { durationOf } from './durations.mjs';
import { testEnvironment, withBundle } from './environment.mjs';
import { isUnitSuite } from './files.mjs';
import { runQueue } from './queue.mjs';
import { print } from './report.mjs';
import { runFiles } from './run-files.mjs';

/** Runs the files, and calls `onResult` for each. */
export async function runTests(files, onResult) {
  // `npm test` has installed only the packages of the unit suite.
  if (files.some(({ suite }) => suite !== 'unit')) await install('all', print);
  const environment = testEnvironment();
  const jobOf = (own, env) => ({ ...totalDuration(own), run: () => runFiles(own, env, onResult) });
  const shares = unitShares(files.filter(({ suite }) => isUnitSuite(suite)));
  const unitJobs = shares.map((share) => jobOf(share, environment));
  const others = files.filter(({ suite }) => !isUnitSuite(suite));
  if (others.length === 0) return runQueue(unitJobs, Infinity);
  const bundled = withBundle(environment);
  return runQueue([...unitJobs, ...others.map((file) => jobOf([file], bundled))]);
}

function totalDuration(files) {
  const durations = files.map(({ source, suite }) => durationOf(source, suite));
  const sum = (field) => durations.reduce((total, each) => total + each[field], 0);
  return { seconds: sum('seconds'), cpuSeconds: sum('cpuSeconds') };
}

/**
 * Divides the packages evenly among one worker for each core. Loading and compiling tap and the product costs more than
 * most files take to run.
 */
function unitShares(files) {
  const byDuration = (a, b) => totalDuration(a).seconds - totalDuration(b).seconds;
  const packages = [...new Set(files.map(({ owner }) => owner))].map((name) =>
    files.filter(({ owner }) => owner === name),
  );
  const shares = Array.from(
    { length: Math.min(availableParallelism(), packages.length) },
    () => [],
  );
  for (const own of packages.sort(byDuration).reverse()) shares.sort(byDuration)[0].push(...own);
  return shares;
}
