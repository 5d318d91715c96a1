/** Formats benchmark results as tables. */
import type { FormationTime } from './crowd.ts';
import type { ComparisonRow, CorosyncComparison } from './figures.ts';
import type { BenchmarkSurvey } from './survey.ts';

function number(value: number): string {
  if (!Number.isFinite(value)) return '–';
  if (value >= 100) return Math.round(value).toLocaleString('en-US');
  return value.toFixed(value >= 10 ? 1 : 2);
}

/**
 * Aligns a table, sizing each column to its content. The first column is left-aligned and the others are
 * right-aligned.
 */
export function alignBenchmarkTable(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(...rows.map((row) => (row[column] ?? '').length)),
  );
  return rows
    .map((row) =>
      row
        .map((cell, column) =>
          column === 0 ? cell.padEnd(widths[column] ?? 0) : cell.padStart(widths[column] ?? 0),
        )
        .join('  ')
        .trimEnd(),
    )
    .join('\n');
}

export function comparisonTable({
  isSealed,
  rows,
  formedMs,
  memoryKb,
}: CorosyncComparison): string {
  const head = [
    isSealed ? 'encrypted, 2 nodes in namespaces' : 'unencrypted, 2 nodes in namespaces',
  ];
  const body = rows.map(comparisonRow);
  const more = [
    ['ring formation, ms', number(formedMs.ours), number(formedMs.theirs)],
    [
      'memory of both nodes, MB',
      number(memoryKb.ours / 1024),
      number(memoryKb.theirs / 1024),
      number(memoryKb.ours / memoryKb.theirs),
    ],
  ];
  return alignBenchmarkTable([[...head, 'Holdfast', 'Corosync', 'ratio'], ...body, ...more]);
}

function comparisonRow({ what, unit, ours, theirs, ratio }: ComparisonRow): readonly string[] {
  return [`${what}, ${unit}`, number(ours), number(theirs), number(ratio)];
}

export function formationTimeLines(times: readonly FormationTime[]): string {
  return times.map(({ what, ms }) => `${what}: ${number(ms)} ms`).join('\n');
}

export function benchmarkSurveyTable(surveys: readonly BenchmarkSurvey[]): string {
  const sizes = surveys[0]?.rates.map(({ size }) => size) ?? [];
  const head = ['Holdfast only, msg/s with one / all senders', ...sizes.map((size) => `${size} B`)];
  const rates = surveys.map((each) => [
    nameOf(each),
    ...each.rates.map(({ one, all }) => `${number(one)} / ${number(all)}`),
  ]);
  const more = [
    '',
    'formation ms',
    'MB',
    'rotation ms',
    'idle p50/p99/p99.9 µs',
    'loaded p50/p99/p99.9 µs',
  ];
  const others = surveys.map((each) => [
    nameOf(each),
    number(each.formedMs),
    number(each.memoryKb / 1024),
    number(each.rotationMs ?? NaN),
    three(each.idle.receiver),
    three(each.loaded.receiver),
  ]);
  return `${alignBenchmarkTable([head, ...rates])}\n\n${alignBenchmarkTable([more, ...others])}`;
}

function nameOf({ nodes, network, isSealed }: BenchmarkSurvey): string {
  return `${nodes} nodes, ${network}, ${isSealed ? 'encrypted' : 'unencrypted'}`;
}

function three({ p50, p99, p999 }: BenchmarkSurvey['idle']['sender']): string {
  return [p50, p99, p999].map(number).join(' / ');
}
