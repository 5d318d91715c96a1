// Reads the command lines of the test runner's programs.
import { parseArgs } from 'node:util';

/** Prints a usage error and exits. */
export function refuse(problem) {
  process.stderr.write(`${problem}\n`);
  process.exit(2);
}

/** Parses the options and patterns. If the command line is invalid, prints the error and `usage`, and exits. */
export function readArguments(options, usage) {
  try {
    return parseArgs({ allowPositionals: true, options });
  } catch (error) {
    return refuse(`${error.message.replace(/ To specify a positional.*/s, '')}\n\n${usage}`);
  }
}
