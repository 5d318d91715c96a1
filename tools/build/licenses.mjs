// Collects the licenses of the libraries included in a bundle.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Extracts `node_modules/NAME` or `…/node_modules/@SCOPE/NAME` from the path of a library file. */
const LIBRARY = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;

/** Returns the license texts. `sources` lists the bundled files, relative to `root`. */
export function licensesOf(sources, root) {
  const directories = new Set([...sources].flatMap((path) => LIBRARY.exec(path)?.[0] ?? []));
  return [...directories]
    .sort()
    .map((directory) => licenseOf(join(root, directory), root))
    .join('\n');
}

/** Throws if no complete text is found. `packaging/licenses` has the texts that libraries omit from their packages. */
function licenseOf(directory, root) {
  const read = (...path) =>
    existsSync(join(...path)) ? readFileSync(join(...path), 'utf8').replaceAll('\r', '') : '';
  const { name, version, license, licenses } = JSON.parse(read(directory, 'package.json'));
  const files = readdirSync(directory).filter((file) => /^(licen[cs]e|copying|notice)/i.test(file));
  const supplement = `packaging/licenses/${name}.txt`;
  const text = [
    files
      .sort()
      .map((file) => read(directory, file))
      .join('\n'),
    /^# License\n([^#]*)/m.exec(read(directory, 'README.md'))?.[1] ?? '',
    read(root, supplement),
  ].find((each) => /warrant/i.test(each) && /liab(le|ility)/i.test(each));
  if (text === undefined)
    throw new Error(`${name} ${version} has no complete license text; add it as ${supplement}`);
  return `${name} ${version} (${license ?? licenses?.[0]?.type})\n\n${text.trim()}\n`;
}
