// Collects the libraries included in a bundle, and their licenses.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Extracts `node_modules/NAME` or `…/node_modules/@SCOPE/NAME` from the path of a library file. */
const LIBRARY = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;

const directoriesOf = (sources, root) =>
  [...new Set([...sources].flatMap((path) => LIBRARY.exec(path)?.[0] ?? []))]
    .sort()
    .map((directory) => join(root, directory));

/** @returns {{ name: string, version: string, license: string }} */
function describeLibrary(directory) {
  const manifest = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  const { name, version, license, licenses } = manifest;
  return { name, version, license: license ?? licenses?.[0]?.type };
}

/** Returns the name, version and license of each library. `sources` lists the bundled files, relative to `root`. */
export function librariesOf(sources, root) {
  return directoriesOf(sources, root).map(describeLibrary);
}

/** Returns the license texts of the same libraries. */
export function licensesOf(sources, root) {
  return directoriesOf(sources, root)
    .map((directory) => licenseOf(directory, root))
    .join('\n');
}

/** Throws if no complete text is found. `packaging/licenses` has the texts that libraries omit from their packages. */
function licenseOf(directory, root) {
  const read = (...path) =>
    existsSync(join(...path)) ? readFileSync(join(...path), 'utf8').replaceAll('\r', '') : '';
  const { name, version, license } = describeLibrary(directory);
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
  return `${name} ${version} (${license})\n\n${text.trim()}\n`;
}
