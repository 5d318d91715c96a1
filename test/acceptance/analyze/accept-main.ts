/** Entry point of `npm run accept -- analyze`. Compares cells of the matrix of `crm analyze` with real daemons. */
import type { ProgramOptions } from '@holdfast/base/options';
import { runTool } from '@holdfast/harness/command.js';
import { missingNamespaces } from '@holdfast/harness/namespaces.js';
import { CELLS } from './cells.ts';
import { compareCell, describeObservation } from './compare.ts';

const USAGE = `npm run accept -- analyze [--row N]

  --row N  compare only this cell, from 1 to ${CELLS.length}

The exit code is 1 if a verdict or a fenced node differs, or if a recovery time differs by more than 5 s.
`;

const KINDS = { '--row': { from: 1, to: CELLS.length } } as const;

async function compareAll(options: ProgramOptions<keyof typeof KINDS>): Promise<boolean> {
  const missing = missingNamespaces();
  if (missing !== undefined) {
    process.stdout.write(`nothing was compared: ${missing}\n`);
    return false;
  }
  const chosen = [...CELLS.entries()].filter(
    ([index]) => (options.number('--row') ?? index + 1) === index + 1,
  );
  let agreed = 0;
  for (const [index, cell] of chosen) {
    const { predicted, real, isAgreed } = await compareCell(cell);
    agreed += Number(isAgreed);
    process.stdout
      .write(`${String(index + 1).padStart(3)}  ${isAgreed ? 'agrees ' : 'DIFFERS'}  ${cell.name}, ${cell.row}
       predicted: ${describeObservation(predicted)}
       real:      ${describeObservation(real)}
`);
  }
  process.stdout.write(`\n${agreed} of ${chosen.length} cells agree\n`);
  return agreed === chosen.length;
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => process.exit(1));
await runTool(USAGE, KINDS, compareAll);
