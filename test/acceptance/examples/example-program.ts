/**
 * Command-line runner for `npm run example:NAME`. Prints the client outage caused by each fault, and any lost writes.
 */
import { errorMessage } from '@holdfast/base';
import { runTool } from '@holdfast/harness/command.js';
import type { ExampleResult } from './measured-writes.ts';

export type Example = {
  /** Name of the example, such as `own-agent` in `npm run example:own-agent`. */
  readonly name: string;
  /** One-line description of the setup. */
  readonly about: string;
  /** The reason why the example cannot run on this host, or false if it can. */
  readonly missing: string | false;
  readonly run: (tell: (progress: string) => void) => Promise<ExampleResult>;
};

export async function runExample({ name, about, missing, run }: Example): Promise<void> {
  const usage = `npm run example:${name} -- [--json]

${about}.

  --json  print a JSON object as the last line

Exit code 1 where a write is lost, or something does not come back.
`;
  await runTool<'--json'>(usage, { '--json': 'flag' }, async (words) => {
    const program = `example:${name}`;
    if (missing !== false) {
      process.stderr.write(`${program} ${missing}\n`);
      return false;
    }
    process.stdout.write(`${about}.\n\n`);
    try {
      const result = await run((progress) => process.stderr.write(`  ${progress}\n`));
      process.stdout.write(formatExampleResult(result));
      if (words.has('--json')) process.stdout.write(`${JSON.stringify({ name, ...result })}\n`);
      return result.acknowledged > 0 && result.lost.length === 0;
    } catch (cause) {
      process.stderr.write(`${program}: ${errorMessage(cause)}\n`);
      return false;
    }
  });
}

export function formatExampleResult({ faults, acknowledged, lost }: ExampleResult): string {
  const width = Math.max(0, ...faults.map(({ fault }) => fault.length));
  const lines = faults.map(
    ({ fault, outageMs }) => `${fault.padEnd(width)}  ${(outageMs / 1000).toFixed(1)} s outage\n`,
  );
  const which = lost.length === 0 ? '' : `: ${lost.slice(0, 10).join(', ')}`;
  return `${lines.join('')}\n${lost.length} of ${acknowledged} acknowledged writes lost${which}\n`;
}
