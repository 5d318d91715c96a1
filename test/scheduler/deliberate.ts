/**
 * Recorded cases in which Holdfast deliberately deviates from Pacemaker. Each is listed by name and may differ only
 * as described here.
 */
import type { simulate } from '@holdfast/scheduler';

export type Outputs = ReturnType<typeof simulate>;

/**
 * A service on which a virtual machine depends stops only after the machine has migrated away, even if the ordering
 * between them is optional (B10.7.2 of docs/internals/spec/scheduler-b.md).
 */
const WAITS_FOR_MIGRATION: ReadonlySet<string> = new Set([
  'migrate-5',
  'migrate-stop',
  'migrate-stop-complex',
  'novell-252693',
]);

/** Returns true if the case is listed above, and only that ordering and the order of execution differ. */
export function differsDeliberately(name: string, expected: Outputs, actual: Outputs): boolean {
  return (
    WAITS_FOR_MIGRATION.has(name) &&
    withSortedExecution(expected.summary) === withSortedExecution(actual.summary) &&
    differsByWaitAlone(lines(actual.dot), lines(expected.dot))
  );
}

function withSortedExecution(summary: string): string {
  return summary
    .replaceAll(' ', '')
    .replace(/^ExecutingCluster.*(?=^Revised)/ms, (section) => section.split('\n').sort().join(''))
    .replaceAll('\n', '');
}

function differsByWaitAlone(ours: ReadonlySet<string>, theirs: ReadonlySet<string>): boolean {
  const added = [...ours].filter((line) => !theirs.has(line));
  const missing = [...theirs].filter((line) => !ours.has(line));
  return (
    added.length === missing.length &&
    added.every(
      (line) =>
        /_stop_0 [^"]*" -> "[^"]*_(stop|demote)_0/.test(line) &&
        missing.includes(line.replace('style = bold', 'style = dashed')),
    )
  );
}

function lines(dot: string): ReadonlySet<string> {
  return new Set(dot.split('\n').map((line) => line.trim()));
}
