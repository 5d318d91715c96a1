// Locates the checkout and its npm workspaces. Imports only Node.js modules, because it runs before `npm ci`.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = resolve(fileURLToPath(import.meta.url), '../../..');

export const readJson = (path) => JSON.parse(readFileSync(join(ROOT, path), 'utf8'));

/** Returns the directory of each workspace, relative to the root. */
export function workspaceDirectories() {
  const expand = (pattern) => {
    if (!pattern.endsWith('/*')) return [pattern];
    const parent = pattern.slice(0, -2);
    return readdirSync(join(ROOT, parent)).map((name) => `${parent}/${name}`);
  };
  return readJson('package.json')
    .workspaces.flatMap(expand)
    .filter((directory) => existsSync(join(ROOT, directory, 'package.json')))
    .sort();
}

/** Returns true if the workspace is part of the product, and false if it is a development tool. */
export const isProduct = (directory) => /^(packages|agents)\//.test(directory);
