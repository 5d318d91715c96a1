// Downloads the Node.js binary for holdfast-runtime from its npm package, verifies the checksum, and caches it.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './workspaces.mjs';

const MANIFEST = 'packaging/runtime.json';
const CACHE =
  process.env.HOLDFAST_RUNTIME_CACHE ?? join(ROOT, 'node_modules/.cache/holdfast-runtime');

/**
 * Returns the version and a directory that contains `bin/node` and `LICENSE`. `architecture` is a Debian architecture
 * name.
 */
export function fetchRuntime(architecture) {
  const { version, packages } = JSON.parse(readFileSync(join(ROOT, MANIFEST), 'utf8'));
  const wanted = packages[architecture];
  if (wanted === undefined)
    throw new Error(
      `no runtime is available for ${architecture}; the supported architectures are ${Object.keys(packages).join(' and ')}`,
    );
  const folder = join(CACHE, `${wanted.name}-${version}`);
  if (!existsSync(folder)) unpack(`${wanted.name}@${version}`, wanted.integrity, folder);
  return { version, folder };
}

function unpack(specifier, integrity, directory) {
  const fresh = `${directory}.new`;
  rmSync(fresh, { recursive: true, force: true });
  mkdirSync(fresh, { recursive: true });
  const told = execFileSync('npm', ['pack', specifier, '--json', '--pack-destination', fresh], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const archive = join(fresh, JSON.parse(told)[0].filename);
  const sum = `sha512-${createHash('sha512').update(readFileSync(archive)).digest('base64')}`;
  if (sum !== integrity)
    throw new Error(`${specifier}: the checksum is ${sum}, but ${MANIFEST} expects ${integrity}`);
  const wanted = ['package/bin/node', 'package/LICENSE'];
  execFileSync('tar', ['-xzf', archive, '-C', fresh, '--strip-components=1', ...wanted]);
  rmSync(archive);
  renameSync(fresh, directory);
}
