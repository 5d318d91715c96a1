// Builds the files that the dashboard sends to browsers.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { ROOT } from './workspaces.mjs';

const SOURCES = join(ROOT, 'packages/web/browser/src');

/** Writes the assets to `outdir`, and returns the files that went into them. */
export async function buildWebAssets(outdir) {
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: ['app.tsx', 'app.css', 'index.html', 'icon.svg'].map((name) =>
      join(SOURCES, name),
    ),
    outdir,
    loader: { '.html': 'copy', '.svg': 'copy' },
    bundle: true,
    minify: true,
    format: 'esm',
    target: 'es2022',
    logLevel: 'silent',
    metafile: true,
  });
  return Object.keys(metafile.inputs);
}

/** Updates the assets of the checkout if a source is newer. */
export async function writeWebAssets() {
  const outdir = join(ROOT, 'packages/web/browser/dist/assets');
  const builtAt = statSync(join(outdir, 'app.js'), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const isNewer = (name) => statSync(join(SOURCES, name)).mtimeMs >= builtAt;
  if (readdirSync(SOURCES, { recursive: true }).some(isNewer)) await buildWebAssets(outdir);
}
