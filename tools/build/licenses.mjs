// Collects the licenses of the libraries included in a bundle.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Extracts `node_modules/NAME` or `…/node_modules/@SCOPE/NAME` from the path of a library file. */
const LIBRARY = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;

/** Returns the license texts. `sources` lists the bundled files, relative to `root`. */
export function licensesOf(sources, root) {
  const directories = new Set([...sources].flatMap((path) => LIBRARY.exec(path)?.[0] ?? []));
  return [...directories]
    .sort()
    .map((directory) => licenseOf(join(root, directory)))
    .join('\n');
}

function licenseOf(directory) {
  const read = (name) => readFileSync(join(directory, name), 'utf8').replaceAll('\r', '');
  const manifest = JSON.parse(read('package.json'));
  const names = readdirSync(directory);
  const file = names.find((name) => /^licen[cs]e/i.test(name));
  const inReadme = () =>
    (names.includes('README.md') ? /^# License\n([^#]*)/m : /$^/).exec(read('README.md'))?.[1];
  const author = typeof manifest.author === 'string' ? manifest.author : manifest.author?.name;
  const text = file === undefined ? (inReadme() ?? `Copyright ${author}`) : read(file);
  const license = manifest.license ?? manifest.licenses?.[0]?.type;
  return `${manifest.name} ${manifest.version} (${license})\n\n${text.trim()}\n`;
}
