// Builds the manual as a static site. See README.md in this directory.
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { installSeparately } from '../../tools/build/install-separately.mjs';
import { checkOutputDirectory, writeSite } from './output.mjs';

const ROOT = resolve(import.meta.dirname, '../..');
const installDependencies = () => installSeparately('the site generator', import.meta.dirname);

const USAGE = `usage: npm run site -- [--out DIR] [--source DIR] [--install-only]

Build the manual as a static site with offline search, and check its links.

  --out DIR        Write the site to DIR (default: dist/site). DIR must be empty or hold an earlier site.
  --source DIR     Read the manual from another checkout.
  --install-only   Install the generator, so that a later build needs no network.`;

function readOptions() {
  try {
    const { values } = parseArgs({
      options: {
        out: { type: 'string' },
        source: { type: 'string' },
        'install-only': { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
      },
    });
    if (values.out === '' || values.source === '') throw new Error('DIR must not be empty');
    return values;
  } catch (cause) {
    console.error(`${cause.message}\n\n${USAGE}`);
    process.exit(64);
  }
}

/**
 * @param {string} source
 * @param {string} out
 */
async function build(source, out) {
  checkOutputDirectory(out);
  installDependencies();
  // These modules import the packages that have just been installed.
  const { renderSite } = await import('./render.mjs');
  const { checkLinks } = await import('./check-links.mjs');

  console.log('Rendering the manual …');
  const files = await renderSite(source);
  console.log(`Checking the links of ${files.size} files …`);
  const { count, problems } = checkLinks(files);
  if (problems.length > 0)
    throw new Error(`the site was not written; correct these links:\n  ${problems.join('\n  ')}`);
  writeSite(out, files);
  console.log(`All ${count} links within the site resolve. Open ${join(out, 'index.html')}`);
}

const options = readOptions();
try {
  if (options.help) console.log(USAGE);
  else if (options['install-only']) installDependencies();
  else
    await build(resolve(options.source ?? ROOT), resolve(options.out ?? join(ROOT, 'dist/site')));
} catch (cause) {
  console.error(`site: ${cause.message}`);
  process.exitCode = 1;
}
