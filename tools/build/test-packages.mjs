// Selects the part of the lock file that `npm test` needs. Imports only Node.js modules, because it runs before `npm ci`.
//
// npm can only omit all development packages or none. It cannot omit the dependencies of tap either, most of which
// belong to its command and its plugin builder. The test runner uses neither.
import { readJson } from './workspaces.mjs';

/** The packages that unit tests and their runner import, in addition to those of the product. */
const IMPORTED = ['tap', 'fast-check', 'acorn', 'acorn-walk', 'typescript'];
/** The dependencies of those packages that are never loaded. */
const OMITTED = ['@tapjs/run', '@isaacs/ts-node-temp-fork-for-pr-2009', 'tshy', 'react-dom'];

/** Returns the path in the lock file at which the package in `from` finds `name`. */
function locate(packages, from, name) {
  const path = `${from}/node_modules/${name}`.replace(/^\//, '');
  if (path in packages) return path;
  if (from === '') throw new Error(`package-lock.json lacks ${name}`);
  return locate(packages, from.slice(0, Math.max(0, from.lastIndexOf('/node_modules/'))), name);
}

/** Returns the required dependencies and peers of an entry in the lock file, except the omitted ones. */
function dependenciesOf({ dependencies, peerDependencies, peerDependenciesMeta = {} }) {
  const isNeeded = ([name]) => !OMITTED.includes(name) && !peerDependenciesMeta[name]?.optional;
  return Object.fromEntries(
    Object.entries({ ...peerDependencies, ...dependencies }).filter(isNeeded),
  );
}

/** Returns a lock file with those packages, in the versions and at the paths of the checkout's lock file. */
export function testLockFile() {
  const { lockfileVersion, packages } = readJson('package-lock.json');
  const versions = IMPORTED.map((name) => [name, packages[locate(packages, '', name)].version]);
  const selected = new Map([['', { dependencies: Object.fromEntries(versions) }]]);
  // A map also iterates over the entries that are added during the iteration.
  for (const [from, entry] of selected)
    for (const name of Object.keys(entry.dependencies)) {
      const path = locate(packages, from, name);
      const { version, integrity } = packages[path];
      selected.set(path, { version, integrity, dependencies: dependenciesOf(packages[path]) });
    }
  return { lockfileVersion, packages: Object.fromEntries(selected) };
}
