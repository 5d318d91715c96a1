/**
 * Applies one mutation in memory to the program that Node.js runs:
 *
 *     HOLDFAST_MUTATION=NAME node --import ./tools/simulator/dist/mutants/register.js PROGRAM
 *
 * `HOLDFAST_MUTATIONS_DIRECTORY` selects another directory than `tools/simulator/mutations`.
 * Node.js also runs this module in each worker thread that inherits `execArgv` and `env`, which is the default.
 * If the mutation cannot be applied, the program does not start and the exit code is 78 (`EX_CONFIG`), so that a
 * caller does not mistake the failure for a detected bug.
 */
import { writeSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { type MutatedModules, substituteModulesEverywhere } from './loader.ts';
import { loadMutations, mutatedSources } from './mutation.ts';

const EXIT_CONFIGURATION_ERROR = 78;

function mutatedModules(name: string): MutatedModules {
  const mutation = loadMutations(process.env['HOLDFAST_MUTATIONS_DIRECTORY']).find(
    (each) => each.name === name,
  );
  if (mutation === undefined)
    throw new Error(
      `there is no mutation named "${name}"; set HOLDFAST_MUTATION to a name from tools/simulator/mutations`,
    );
  return new Map(
    [...mutatedSources(mutation)].map(([path, source]) => [pathToFileURL(path).href, source]),
  );
}

try {
  substituteModulesEverywhere(mutatedModules(process.env['HOLDFAST_MUTATION'] ?? ''));
} catch (error) {
  writeSync(2, `${error instanceof Error ? error.message : String(error)}\n`);
  process.exit(EXIT_CONFIGURATION_ERROR);
}
