/** Implements `--check` for all benchmarks. */
import type { RecordedRatio, RecordedRatios } from './recorded.ts';

const TOLERANCE = 0.25;
const WORSE = `more than ${100 * TOLERANCE}% worse than recorded`;

export const CHECK_HELP = `exit with 1 on a safety violation, or if a ratio is twice in a row ${WORSE}`;

/** The results of one measurement, by the name of the figure. */
export type Findings = {
  /** A ratio is NaN if its measurement failed. Ratios for other sizes than the recorded ones must be left out. */
  readonly ratios: Readonly<Record<string, number>>;
  /** Descriptions of incorrect behavior. */
  readonly violations?: Readonly<Record<string, string>>;
};

type CheckOptions = {
  readonly recorded: RecordedRatios;
  readonly isCheck: boolean;
  readonly print?: (line: string) => void;
};

type Outcome<Run> = {
  readonly first: Run;
  /** A message for each figure that had a violation, or that was worse every time it was measured. */
  readonly problems: ReadonlyMap<string, string>;
  readonly isPassed: boolean;
};

/** Returns the worst ratio that is not a regression. */
export function ratioLimit({ ratio, isHigherBetter, target }: RecordedRatio): number {
  return target ?? ratio * (isHigherBetter ? 1 - TOLERANCE : 1 + TOLERANCE);
}

/**
 * Runs a benchmark and compares its ratios with the recorded ones. With `isCheck`, the figures that are worse are
 * passed to a second call of `measure`, which may omit the others. A violation in either call fails the check.
 */
export async function runBenchmark<Run extends Findings>(
  { recorded, isCheck, print = printLine }: CheckOptions,
  measure: (suspects?: readonly string[]) => Run | Promise<Run>,
): Promise<Outcome<Run>> {
  const compare = (figures: readonly string[], { ratios }: Findings): Map<string, string> => {
    const found = new Map<string, string>();
    for (const [figure, record] of recorded) {
      if (!figures.includes(figure)) continue;
      const ratio = ratios[figure] ?? NaN;
      const problem = ratioProblem(ratio, record);
      const line = `${figure}: ratio ${ratio.toFixed(3)}, recorded ${record.ratio.toFixed(3)}`;
      print(line);
      if (problem !== undefined) found.set(figure, `${line}: ${problem}`);
    }
    return found;
  };
  const first: Run = await measure();
  const compared = Object.keys(first.ratios).filter((figure) => recorded.has(figure));
  if (compared.length === 0) print('No ratio is recorded for these measurements and sizes.');
  let problems = compare(compared, first);
  let violations = Object.entries(first.violations ?? {});
  if (isCheck && problems.size > 0 && violations.length === 0) {
    const suspects = [...problems.keys()];
    print(`Measuring again: ${suspects.join('; ')}`);
    const second: Findings = await measure(suspects);
    problems = compare(suspects, second);
    violations = Object.entries(second.violations ?? {});
  }
  for (const [figure, text] of violations) problems.set(figure, `${figure}: VIOLATION: ${text}`);
  for (const message of problems.values()) print(message);
  const isPassed = !isCheck || problems.size === 0;
  if (isCheck) print(isPassed ? 'The check passed.' : 'The check FAILED.');
  return { first, problems, isPassed };
}

function ratioProblem(ratio: number, record: RecordedRatio): string | undefined {
  if (!Number.isFinite(ratio)) return 'the measurement failed';
  const limit = ratioLimit(record);
  if (record.isHigherBetter ? ratio >= limit : ratio <= limit) return undefined;
  return record.target === undefined ? WORSE : `the target is ${limit}`;
}

function printLine(line: string): void {
  process.stdout.write(`${line}\n`);
}
