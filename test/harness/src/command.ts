/** Shared command-line handling for the programs in this directory: option parsing, help and exit codes. */
import {
  parseProgramOptions,
  type ProgramOptionKind,
  type ProgramOptions,
} from '@holdfast/base/options';

const EXIT_USAGE = 64;

/** Parses the command line and runs `work`, which returns true on success. */
export async function runTool<Option extends string>(
  usage: string,
  kinds: Readonly<Record<Option, ProgramOptionKind>>,
  work: (words: ProgramOptions<Option>) => boolean | Promise<boolean>,
): Promise<void> {
  // The reader may close the pipe early. Treat that as SIGTERM, so that programs with a cleanup handler run it.
  let hasReader = true;
  process.stdout.on('error', () => {
    if (hasReader && !process.emit('SIGTERM')) process.exit();
    hasReader = false;
  });
  const argv = process.argv.slice(2);
  if (argv.includes('--help')) {
    process.stdout.write(usage);
    return;
  }
  const read = parseProgramOptions(argv, kinds);
  if (read.ok) {
    process.exitCode = (await work(read.value)) ? 0 : 1;
    return;
  }
  process.stderr.write(`${read.fault}\n\n${usage}`);
  process.exitCode = EXIT_USAGE;
}

/** Any reasonable positive count. */
export const COUNT: ProgramOptionKind = { from: 1, to: 999_999_999 };
export const SEED: ProgramOptionKind = { from: 0, to: 999_999_999 };
