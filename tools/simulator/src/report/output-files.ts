/** Writes the files that a batch produces. A file that cannot be written does not end the batch. */
import { accessSync, constants, existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, extname } from 'node:path';
import { errorMessage } from '@holdfast/base';

/** Returns the reason why the file cannot be written, if there is one. Creates nothing. */
export function whyNotWritable(file: string): string | undefined {
  let existing = file;
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing);
  const isDirectory = statSync(existing).isDirectory();
  if (file === '' || file.endsWith('/') || (existing === file && isDirectory))
    return 'this is a directory; specify a file';
  if (existing !== file && !isDirectory)
    return `${existing} is not a directory; specify another path`;
  try {
    accessSync(existing, constants.W_OK);
    return undefined;
  } catch {
    return `${existing} is not writable; specify another path`;
  }
}

/** Writes the file and creates its directory. On failure, prints the reason and returns false. */
export function writeOutput(file: string, text: string): boolean {
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
    return true;
  } catch (cause) {
    process.stderr.write(`cannot write ${file}: ${errorMessage(cause)}\n`);
    return false;
  }
}

/** Returns the path of the HTML page that belongs to a scenario file. */
export function pageBeside(file: string): string {
  return `${extname(file) === '.json' ? file.slice(0, -'.json'.length) : file}.html`;
}
