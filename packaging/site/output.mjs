// Writes the site. Only the files that an earlier build has listed are deleted, so a CNAME or .git beside them stays.
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

const MANIFEST = '.holdfast-site';

/**
 * Throws unless the directory is absent, empty or an earlier site.
 * @param {string} out
 */
export function checkOutputDirectory(out) {
  if (!existsSync(out)) return;
  if (!statSync(out).isDirectory())
    throw new Error(`${out} is not a directory; choose another --out`);
  if (readdirSync(out).length > 0 && !existsSync(join(out, MANIFEST)))
    throw new Error(`${out} is not empty and is not an earlier site; choose another --out`);
}

/**
 * @param {string} out
 * @param {Map<string, string | Buffer>} files
 */
export function writeSite(out, files) {
  const manifest = join(out, MANIFEST);
  const listed = existsSync(manifest) ? readFileSync(manifest, 'utf8').split('\n') : [];
  const earlier = listed.filter((name) => name !== '' && !name.split('/').includes('..'));
  for (const name of earlier) rmSync(join(out, name), { force: true });
  mkdirSync(out, { recursive: true });
  writeFileSync(manifest, [...files.keys(), ''].join('\n'));
  for (const [name, content] of files) {
    mkdirSync(dirname(join(out, name)), { recursive: true });
    writeFileSync(join(out, name), content);
  }
}
