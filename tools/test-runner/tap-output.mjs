// Reads the TAP output of one test file.

/** The comment with which the worker ends the output of a file; the CPU time in ms follows. */
export const END_OF_FILE = 'holdfast-end-of-file';

/** Matches assertions, and tests that were skipped. The summary of a subtest has a time instead. */
const ASSERTION = /^ *(?:not )?ok \d+(?! - .*# time=).*$/gm;

/** Returns `{ passed, failed, skipped }`; `skipped` lists `{ name, reason }`. */
export function countAssertions(output) {
  const assertions = output.match(ASSERTION) ?? [];
  const skipped = assertions.filter((line) => / # SKIP\b/.test(line)).map(readSkip);
  const failed = assertions.filter((line) => /^ *not ok/.test(line)).length;
  // A test can fail without a failed assertion, for example by exceeding its plan.
  const hasFailedTest = /^ *(not ok \d|Bail out!)/m.test(output);
  return {
    passed: assertions.length - failed - skipped.length,
    failed: Math.max(failed, hasFailedTest ? 1 : 0),
    skipped,
  };
}

function readSkip(line) {
  const [, name = line, reason = ''] = /ok \d+ - (.*) # SKIP ?(.*)$/.exec(line) ?? [];
  return { name: name.replaceAll('\\#', '#'), reason: reason || 'no reason given' };
}

/** Returns the output without the assertions that passed. */
export function failureLines(output, linesMax) {
  const lines = output.split('\n').filter((line) => !/^ *(ok \d|1\.\.\d+$|$)/.test(line));
  // The name of a test matters only if something other than the next name follows it.
  const isName = (line = '# Subtest') => line.trimStart().startsWith('# Subtest');
  return lines
    .filter((line, index) => !isName(line) || !isName(lines[index + 1]))
    .slice(0, linesMax);
}
