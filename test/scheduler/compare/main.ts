/**
 * Entry point of `npm run compare:scheduler`. Applies random operator changes and failures to recorded clusters, and
 * schedules them with both Holdfast and the installed `crm_simulate`. Differences are minimized and reported by kind.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { prng } from '@holdfast/base';
import type { ProgramOptions } from '@holdfast/base/options';
import { checkCases } from '@holdfast/base/test/third-party.js';
import { COUNT, runTool, SEED } from '@holdfast/harness/command.js';
import { type Base, examples, recorded, textOf, trustedLevels } from './bases.ts';
import { reasonOf } from './known.ts';
import type { Difference } from './judge.ts';
import { referenceVersion } from './reference.ts';
import { type Finding, type Report, runAll } from './run.ts';
import { askWhatIf } from './what-if.ts';

const USAGE = `npm run compare:scheduler -- [options]

  --runs N       the number of mutated clusters (default: 1000)
  --seed S       the seed of the first cluster (default: 1)
  --changes N    the maximum number of mutations per cluster (default: 4)
  --base NAME    mutate only this recorded cluster
  --small        mutate only the small examples
  --what-if      compare what-if simulations of unchanged clusters
  --quick        report differences without minimizing them
  --keep DIR     save the differing cases in DIR
  --json         print a JSON object instead of text

Without --small, HOLDFAST_PACEMAKER_CASES must name a Pacemaker checkout.
The exit code is 1 if nothing was compared, or if a difference is not of a known kind.
The differences that --what-if finds are only reported.
`;
const KINDS = {
  '--runs': COUNT,
  '--seed': SEED,
  '--changes': COUNT,
  '--base': 'text',
  '--small': 'flag',
  '--what-if': 'flag',
  '--quick': 'flag',
  '--keep': 'text',
  '--json': 'flag',
} as const;
type Choice = {
  readonly runs: number;
  readonly seed: number;
  readonly words: ProgramOptions<keyof typeof KINDS>;
  /** Version of the installed `crm_simulate`. */
  readonly version: string;
};

const ALL_REJECTED =
  'the installed crm_simulate rejects these clusters, or does not reproduce their recordings';

function nothingCompared(reason: string): false {
  process.stderr.write(`Nothing was compared: ${reason}.\n`);
  return false;
}

function tell(report: Report): void {
  const { runs, refused, same, known, findings } = report;
  const kinds = [...findings].sort((a, b) => b.count - a.count);
  for (const { count, kind, seed } of kinds) {
    process.stdout.write(`${count} × ${kind} (seed ${seed})\n`);
  }
  for (const [name, count] of known) {
    process.stdout.write(`known: ${count} × ${name} (${reasonOf(name)})\n`);
  }
  const judged = runs - refused;
  const explained = [...known.values()].reduce((sum, count) => sum + count, 0);
  process.stdout.write(
    `${runs} runs, ${refused} refused by the reference, ${judged} compared: ${same} alike, ` +
      `${explained} differ as versions do, ${judged - same - explained} differ ` +
      `(${((100 * (same + explained)) / Math.max(1, judged)).toFixed(2)} % agree)\n`,
  );
}

function tellOne(
  { kind, base, changes, differences, seed, smallest }: Finding,
  isWhole: boolean,
): void {
  tellLines(`${kind}\n  ${base}, seed ${seed}: ${changes.join('; ')}`, differences);
  if (isWhole) process.stdout.write(textOf(smallest).replace(/^/gm, '    '));
}

function tellLines(title: string, differences: readonly Difference[]): void {
  process.stdout.write(`\n${title}\n`);
  for (const { by, line } of differences.slice(0, 12)) {
    process.stdout.write(`  ${by === 'ours' ? '+ ours     ' : '- reference'} ${line}\n`);
  }
  if (differences.length > 12) process.stdout.write(`  … ${differences.length - 12} more\n`);
}

function keep(folder: string, findings: readonly Finding[]): void {
  mkdirSync(folder, { recursive: true });
  for (const { seed, smallest } of findings) {
    writeFileSync(join(folder, `${seed}.xml`), textOf(smallest));
  }
}

/** Compares the unchanged clusters under the what-if options that operators use. */
async function tellWhatIf(
  bases: readonly Base[],
  folder: string,
  choice: Choice,
): Promise<boolean> {
  const { runs } = choice;
  let [alike, refused] = [0, 0];
  for (let run = 0; run < runs; run += 1) {
    const seed = choice.seed + run;
    const base = bases[prng(seed).below(bases.length)];
    if (base === undefined) break;
    const levels = await trustedLevels(base, folder);
    const answer = await askWhatIf(base, seed, folder);
    const { words } = answer;
    const differences = answer.differences?.filter(({ level }) => levels.includes(level));
    if (differences === undefined || levels.length === 0) refused += 1;
    else if (differences.length === 0) alike += 1;
    else tellLines(`${base.name}, seed ${seed}: ${words}`, differences);
  }
  process.stdout.write(`${runs} questions, ${refused} refused, ${alike} answered alike\n`);
  return runs > refused || nothingCompared(ALL_REJECTED);
}

async function tellCompared(
  bases: readonly Base[],
  folder: string,
  { runs, seed, words, version }: Choice,
): Promise<boolean> {
  const [isJson, keptIn] = [words.has('--json'), words.text('--keep')];
  const report = await runAll({
    bases,
    folder,
    runs,
    seed,
    changesMax: words.number('--changes') ?? 4,
    isMinimised: !words.has('--quick'),
    onFinding: (finding) => {
      if (!isJson) tellOne(finding, keptIn === undefined);
    },
  });
  if (keptIn !== undefined) keep(keptIn, report.findings);
  if (isJson) {
    const known = Object.fromEntries(report.known);
    const findings = report.findings.map(({ smallest, ...rest }) => ({
      ...rest,
      input: textOf(smallest),
    }));
    process.stdout.write(`${JSON.stringify({ ...report, version, known, findings })}\n`);
  } else tell(report);
  if (report.runs === report.refused) return nothingCompared(ALL_REJECTED);
  return report.findings.length === 0;
}

async function compareAll(words: ProgramOptions<keyof typeof KINDS>): Promise<boolean> {
  if (!words.has('--small') && !checkCases('pacemaker')) return false;
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-compare-'));
  try {
    const version = await referenceVersion(folder);
    if (version === undefined)
      return nothingCompared('crm_simulate is not installed; run npm run setup:peers');
    const all = words.has('--small') ? examples() : recorded();
    const bases = all.filter(({ name }) => [undefined, name].includes(words.text('--base')));
    if (bases.length === 0)
      return nothingCompared(`no valid cluster matches "${words.text('--base') ?? '*'}"`);
    const [runs, seed] = [words.number('--runs') ?? 1000, words.number('--seed') ?? 1];
    const choice = { runs, seed, words, version };
    if (!words.has('--what-if')) return await tellCompared(bases, folder, choice);
    return await tellWhatIf(bases, folder, choice);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

await runTool(USAGE, KINDS, compareAll);
