/**
 * Entry point of `npm run accept -- ring`. Injects faults under load into real processes in network namespaces, and
 * prints a table of results. Exits with 1 if a row fails, or with 64 for an invalid option.
 */
import type { ProgramOptions } from '@holdfast/base/options';
import { missingPacketFilter } from '@holdfast/harness/namespaces.js';
import { runTool } from '@holdfast/harness/command.js';
import { acceptRow, type Result } from './accept.ts';
import { ROWS } from './rows.ts';

const USAGE = `npm run accept -- ring [--row NAME] [--short] [--json]

  --row NAME  run only this row: ${ROWS.map(({ name }) => name).join(', ')}
  --short     run the short form that the system tests use
  --json      print a JSON object as the last line
`;

function say(text: string): void {
  process.stdout.write(`${text}\n`);
}

function sayResult({ name, measured, heard, silenceMs, faults }: Result): void {
  const verdict = faults.length === 0 ? 'held' : 'MISSED';
  const counts = `${heard} deliveries, longest silence ${Math.round(silenceMs)} ms`;
  say(`${name.padEnd(18)} ${verdict.padEnd(7)} ${measured}; ${counts}`);
  for (const fault of faults.slice(0, 5)) say(`${''.padEnd(26)} ${fault}`);
}

const KINDS = {
  '--row': { oneOf: ROWS.map(({ name }) => name) },
  '--short': 'flag',
  '--json': 'flag',
} as const;

async function acceptAll(words: ProgramOptions<keyof typeof KINDS>): Promise<boolean> {
  const [wanted, isShort] = [words.text('--row'), words.has('--short')];
  const missing = missingPacketFilter();
  if (missing !== undefined) {
    say(`nothing was tried: ${missing}`);
    return false;
  }
  const results: Result[] = [];
  for (const row of ROWS) {
    if (wanted === undefined ? isShort && !row.isShort : row.name !== wanted) continue;
    const result = await acceptRow(row, isShort);
    sayResult(result);
    results.push(result);
  }
  const held = results.filter(({ faults }) => faults.length === 0).length;
  say(`${held} of ${results.length} rows held`);
  if (words.has('--json')) say(JSON.stringify({ held, rows: results }));
  return held === results.length;
}

// Calling `process.exit` runs the handlers that remove the namespaces.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => process.exit(1));
await runTool(USAGE, KINDS, acceptAll);
