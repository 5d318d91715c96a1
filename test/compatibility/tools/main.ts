/** Entry point of `npm run compare:tools`, which compares the commands that change the CIB with Pacemaker's. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import type { ProgramOptions } from '@holdfast/base/options';
import { COUNT, runTool, SEED } from '@holdfast/harness/command.js';
import { caseOf } from './calls.ts';
import { compareOutcomes, type Comparison, verdictOf } from './judge.ts';
import { knownDifference } from './known.ts';
import { cachedReference, runHoldfast, runReference } from './programs.ts';

const USAGE = `npm run compare:tools -- [options]

  --count N     the number of calls (default: 2000)
  --seed S      the seed of the first call (default: 1)
  --show TEXT   also print the calls whose verdict contains TEXT
  --keep DIR    save the CIB of each printed call in DIR
  --cache DIR   save Pacemaker's results in DIR, and reuse them

The exit code is 1 if Pacemaker is not installed, or if a call has a silent difference
that docs/reference/compatibility.md does not list.
`;
const KINDS = {
  '--count': COUNT,
  '--seed': SEED,
  '--show': 'text',
  '--keep': 'text',
  '--cache': 'text',
} as const;
type Options = ProgramOptions<keyof typeof KINDS>;

const SILENT = 'silent difference';

function describe({ program, words, environment, ours, theirs }: Comparison): string {
  const variables = Object.entries(environment).map(([name, value]) => `${name}=${value} `);
  const side = ({ code, stderr, changes }: Comparison['ours']): string =>
    `exit ${code} [${changes.join('; ')}] ${stderr.trim().replaceAll('\n', ' ')}`;
  return `${variables.join('')}${shellLine(program, ...words)}\n  Pacemaker: ${side(theirs)}\n  Holdfast: ${side(ours)}\n`;
}

function compareOne(seed: number, directory: string, options: Options): string {
  const [cache, keep] = [options.text('--cache'), options.text('--keep')];
  const given = caseOf(seed);
  const theirs =
    cache === undefined ? runReference(given, directory) : cachedReference(given, directory, cache);
  const comparison = compareOutcomes(given, runHoldfast(given, theirs.nowMs), theirs);
  const verdict = verdictOf(comparison) ?? knownDifference(comparison) ?? SILENT;
  if (verdict === SILENT || verdict.includes(options.text('--show') ?? SILENT)) {
    process.stdout.write(`${verdict} (--count 1 --seed ${seed}): ${describe(comparison)}`);
    if (keep !== undefined) writeFileSync(join(keep, `${seed}.xml`), given.cib);
  }
  return verdict;
}

function compareAll(directory: string, options: Options): boolean {
  const run = (word: string) =>
    runReference({ ...caseOf(1), program: 'cibadmin', words: [word], environment: {} }, directory);
  const { stdout: version } = run('--version');
  if (version.includes('Holdfast') || run('--bump').code !== 0) {
    process.stderr.write(
      'Nothing was compared: Pacemaker 2.1.5 or later is not installed; run npm run setup:peers.\n',
    );
    return false;
  }
  for (const path of [options.text('--cache'), options.text('--keep')])
    if (path !== undefined) mkdirSync(path, { recursive: true });
  const [count, first] = [options.number('--count') ?? 2000, options.number('--seed') ?? 1];
  const verdicts = Array.from({ length: count }, (_, index) =>
    compareOne(first + index, directory, options),
  );
  process.stdout.write(`${count} calls compared with ${version.split('\n')[0] ?? ''}:\n`);
  for (const verdict of [...new Set([...verdicts, SILENT])].sort())
    process.stdout.write(`${verdicts.filter((each) => each === verdict).length} × ${verdict}\n`);
  return !verdicts.includes(SILENT);
}

await runTool(USAGE, KINDS, (options) => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-compare-'));
  try {
    return Promise.resolve(compareAll(directory, options));
  } finally {
    rmSync(directory, { recursive: true });
  }
});
