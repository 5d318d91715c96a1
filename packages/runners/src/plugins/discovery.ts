/** Finds third-party agents in `/etc/holdfast/agents` and in installed npm packages. */
import { dirname, join } from 'node:path';
import { errorMessage } from '@holdfast/base';
import { listVisibleNames, readTextIfPresent, statIfPresent } from '../metadata/files.ts';

/** A module that exports agents. */
export type AgentModule = {
  readonly path: string;
  /** A string that changes whenever the file changes. Empty for built-in agents. */
  readonly version: string;
};

/** A file that cannot be used as an agent, with the reason. */
export type BrokenAgentModule = { readonly path: string; readonly reason: string };

export type FoundAgentModules = {
  readonly modules: readonly AgentModule[];
  readonly broken: readonly BrokenAgentModule[];
};

/** Relative to the node's root directory. */
const AGENTS_DIRECTORY = 'etc/holdfast/agents';
const MODULE = /\.(?:js|mjs|ts|mts)$/;
const DECLARED = `"holdfast": { "agents": ["agent.js"] }`;

/**
 * The directories that `npm install --global` uses: next to the running Node binary, and the distributions' standard
 * locations.
 */
const GLOBAL_PACKAGES: readonly string[] = [
  ...new Set([
    join(dirname(dirname(process.execPath)), 'lib/node_modules'),
    '/usr/local/lib/node_modules',
    '/usr/lib/node_modules',
  ]),
];

type Finding = { readonly modules: AgentModule[]; readonly broken: BrokenAgentModule[] };

export function agentModulesDirectory(root: string): string {
  return join(root, AGENTS_DIRECTORY);
}

export async function findAgentModules(root: string): Promise<FoundAgentModules> {
  const found: Finding = { modules: [], broken: [] };
  const directory = agentModulesDirectory(root);
  for (const name of await listVisibleNames(directory)) {
    const path = join(directory, name);
    if (name === 'node_modules') continue;
    if (MODULE.test(name) && !/\.d\.m?ts$/.test(name)) await addModule(found, path);
    else if ((await statIfPresent(path))?.isDirectory() === true)
      await addPackage(found, path, true);
  }
  for (const packages of [join(directory, 'node_modules'), ...GLOBAL_PACKAGES])
    for (const path of await packagesIn(packages)) await addPackage(found, path, false);
  return found;
}

/** Returns the modules that the package in `directory` declares. */
export async function findPackageAgentModules(directory: string): Promise<FoundAgentModules> {
  const found: Finding = { modules: [], broken: [] };
  await addPackage(found, directory, true);
  return found;
}

async function packagesIn(directory: string): Promise<readonly string[]> {
  const paths: string[] = [];
  for (const name of await listVisibleNames(directory)) {
    const path = join(directory, name);
    if (!name.startsWith('@')) paths.push(path);
    else for (const each of await listVisibleNames(path)) paths.push(join(path, each));
  }
  return paths;
}

/**
 * Adds the agents of a package. Most npm packages have none, but a package that was placed in the agents directory
 * must declare some.
 */
async function addPackage(
  found: Finding,
  directory: string,
  mustHaveAgents: boolean,
): Promise<void> {
  const path = join(directory, 'package.json');
  const text = await readTextIfPresent(path);
  if (!mustHaveAgents && text?.includes('"holdfast"') !== true) return;
  if (text === undefined) {
    found.broken.push({
      path: directory,
      reason: `an agent directory must contain a package.json with ${DECLARED}`,
    });
    return;
  }
  const declared = declaredAgents(text);
  if (typeof declared !== 'string')
    for (const each of declared)
      await addModule(found, join(directory, each), /"build"\s*:/.test(text));
  else if (mustHaveAgents || declared !== NOT_DECLARED)
    found.broken.push({ path, reason: declared });
}

const NOT_DECLARED = `it does not declare any agents: ${DECLARED} is missing`;

/** Returns the agent files as declared in package.json, or an error message. */
function declaredAgents(text: string): readonly string[] | string {
  let manifest: unknown;
  try {
    manifest = JSON.parse(text);
  } catch (cause) {
    return `it is not valid JSON: ${errorMessage(cause)}`;
  }
  const declared = memberOf(manifest, 'holdfast');
  const agents = memberOf(declared, 'agents');
  if (agents === undefined) return NOT_DECLARED;
  const isList = Array.isArray(agents) && agents.every((each) => typeof each === 'string');
  return isList ? agents : `"agents" must be a list of files, as in ${DECLARED}`;
}

function memberOf(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null
    ? (value as Readonly<Record<string, unknown>>)[name]
    : undefined;
}

/** Adds one module. `isBuilt` means that its package has a build script that creates it. */
async function addModule(
  { modules, broken }: Finding,
  path: string,
  isBuilt = false,
): Promise<void> {
  const stat = await statIfPresent(path);
  const hint = isBuilt ? '; run "npm run build" in the package directory to create it' : '';
  if (stat?.isFile() !== true) broken.push({ path, reason: `the file does not exist${hint}` });
  else modules.push({ path, version: `${stat.ino}-${stat.size}-${stat.mtimeMs}` });
}

/** Returns true if a module's path suggests that it defines an agent of this type. */
export function isModuleNamed(path: string, type: string): boolean {
  return path.split(/[/.]/).includes(type);
}
