// Implements `npm run accept`, `bench`, `fuzz` and `score`. Usage: node tools/run.mjs GROUP [NAME [OPTION …]]
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from './build/workspaces.mjs';
import { PROGRAM_GROUPS } from './programs.mjs';

const [group, name, ...args] = process.argv.slice(2);
const { summary, programs } = PROGRAM_GROUPS[group];

const width = Math.max(...Object.keys(programs).map(({ length }) => length)) + 2;
const usage = `Usage: npm run ${group} -- NAME [OPTION …]

${summary}

${Object.entries(programs)
  .map(([each, [, description]]) => `  ${each.padEnd(width)}${description}`)
  .join('\n')}

To list the options of one of them, run: npm run ${group} -- NAME --help
`;

if (name === undefined || name === '--help' || name === '-h') {
  process.stdout.write(usage);
} else if (!Object.hasOwn(programs, name)) {
  process.stderr.write(`Unknown name "${name}".\n\n${usage}`);
  process.exitCode = 2;
} else {
  const setup = [join(ROOT, 'tools/build/setup.mjs'), '--quiet'];
  if (spawnSync(process.execPath, setup, { stdio: 'inherit' }).status !== 0) process.exit(1);
  // The program runs in this process, so that it receives signals directly and can stop what it has started.
  const path = join(ROOT, programs[name][0]);
  process.argv = [process.execPath, path, ...args];
  await import(pathToFileURL(path).href);
}
