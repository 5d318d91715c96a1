// The seconds of real time and of CPU time that each test file and step takes. They affect only scheduling.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../build/workspaces.mjs';
import { isUnitSuite } from './files.mjs';

const COMMITTED_FILE = join(ROOT, 'tools/test-runner/durations.json');
/** Every run stores its measurements here. They apply to the tests that have no committed entry. */
const LOCAL_FILE = join(ROOT, 'node_modules/.cache/holdfast-durations.json');
const DEFAULTS = {
  unit: [0.15, 0.15],
  slow: [4, 4],
  system: [10, 6],
  release: [300, 180],
  extended: [480, 300],
};
const COMMITTED_SECONDS_MIN = 0.5;

function readLocal() {
  try {
    return JSON.parse(readFileSync(LOCAL_FILE, 'utf8'));
  } catch {
    return {};
  }
}

const committed = JSON.parse(readFileSync(COMMITTED_FILE, 'utf8'));
const known = { ...readLocal(), ...committed };

/**
 * @param {string} name The path of a test file, or the name of a step.
 * @param {keyof typeof DEFAULTS} suite
 * @returns {{ seconds: number, cpuSeconds: number }}
 */
export function durationOf(name, suite) {
  // The unit tests are divided among the workers in the same way in every run.
  const [seconds, cpuSeconds] = (isUnitSuite(suite) ? committed : known)[name] ?? DEFAULTS[suite];
  return { seconds, cpuSeconds };
}

/**
 * @param {{ name: string, wallMs: number, cpuMs?: number }[]} measurements
 * @param {boolean} isCommitted Whether to update durations.json too.
 */
export function recordDurations(measurements, isCommitted) {
  const seconds = (ms) => Math.max(0.1, Math.round(ms / 100) / 10);
  const measured = Object.fromEntries(
    measurements.map(({ name, wallMs, cpuMs = wallMs }) => [
      name,
      [seconds(wallMs), seconds(cpuMs)],
    ]),
  );
  try {
    mkdirSync(dirname(LOCAL_FILE), { recursive: true });
    writeFileSync(LOCAL_FILE, JSON.stringify({ ...readLocal(), ...measured }));
  } catch {
    // The checkout may be read-only.
  }
  if (!isCommitted) return;
  const lines = Object.entries(Object.assign(committed, measured))
    .filter(([name]) => !/^\S+\.test\.ts$/.test(name) || existsSync(join(ROOT, name)))
    .filter(([, [elapsed]]) => elapsed >= COMMITTED_SECONDS_MIN)
    .map(([name, times]) => `  ${JSON.stringify(name)}: [${times.join(', ')}]`);
  writeFileSync(COMMITTED_FILE, `{\n${lines.sort().join(',\n')}\n}\n`);
}
