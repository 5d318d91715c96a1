// Lists the bundled components in the CycloneDX format.
import { join } from 'node:path';
import { digest, run } from '../packages/files.mjs';
import { fetchRuntime } from '../runtime.mjs';
import { readJson } from '../workspaces.mjs';

/** The keys of `process.versions` that are not libraries. */
const NOT_LIBRARIES = ['node', 'modules', 'napi', 'cldr', 'tz', 'unicode'];

function npmComponent(type, { name, version, license }) {
  const purl = `pkg:npm/${name.replace('@', '%40')}@${version}`;
  return { type, 'bom-ref': purl, name, version, purl, licenses: [{ expression: license }] };
}

/** Returns the libraries that are compiled into Node.js, as it reports them. */
function runtimeLibraries() {
  const { folder } = fetchRuntime(process.arch === 'x64' ? 'amd64' : process.arch);
  const versions = run(join(folder, 'bin/node'), ['--print', 'JSON.stringify(process.versions)']);
  return Object.entries(JSON.parse(versions))
    .filter(([name, version]) => version !== '' && !NOT_LIBRARIES.includes(name))
    .map(([name, version]) => ({ type: 'library', name, version }));
}

function runtimeComponent(architecture, components) {
  const { version, folder } = fetchRuntime(architecture);
  const purl = `pkg:generic/node@${version}?arch=${architecture}`;
  return {
    type: 'platform',
    'bom-ref': purl,
    name: 'node',
    version,
    description: `Node.js for ${architecture}, in the package holdfast-runtime`,
    purl,
    cpe: `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`,
    licenses: [{ expression: 'MIT' }],
    hashes: [{ alg: 'SHA-256', content: digest('sha256', join(folder, 'bin/node')) }],
    components,
  };
}

/**
 * Returns the document for the bundle in `build`, whose libraries are those that the bundler has read.
 *
 * @param {string[]} architectures
 */
export function listComponents(architectures) {
  const product = npmComponent('application', readJson('package.json'));
  const libraries = readJson('build/libraries.json').map((each) => npmComponent('library', each));
  const inRuntime = runtimeLibraries();
  const components = [
    // npm can install the same version of a library in several directories.
    ...new Map(libraries.map((library) => [library.purl, library])).values(),
    ...architectures.map((architecture) => runtimeComponent(architecture, inRuntime)),
  ];
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: { component: product },
    components,
    dependencies: [{ ref: product.purl, dependsOn: components.map(({ purl }) => purl) }],
  };
}
