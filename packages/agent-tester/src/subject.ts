/** Locates the agent under test and determines how to run it. */
import {
  accessSync,
  chmodSync,
  constants,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type AgentName, fail, ok, type Result, shellLine } from '@holdfast/base';
import { installedFolder, installedProgram } from '@holdfast/base/installation';

export type TestedAgent = {
  readonly path: string;
  readonly agent: AgentName;
  /** Whether the agent is a module, which defines its own name. */
  readonly isModule: boolean;
  /** The agent's source code, if it is a script. */
  readonly script: string | undefined;
};

const OCF_DIRECTORIES = ['/usr/lib/ocf/resource.d', installedFolder('agents/ocf')];
const MODULE = /\.m?[jt]s$/;
/**
 * A script that imports the library is a daemon plugin, even if it is executable. Other scripts may be standalone
 * programs.
 */
const USES_LIBRARY = /['"]@holdfast\/agent['"]/;
/** Larger files are assumed not to be handwritten scripts. */
const SCRIPT_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Locates an agent. `file` is a path or the name of an installed agent, such as `ocf:heartbeat:Dummy`. `directory` is
 * the directory for a module's wrapper script.
 */
export function findTestedAgent(file: string, directory: string): Result<TestedAgent, string> {
  const path = file.startsWith('ocf:') ? installedAgent(file) : resolve(file);
  if (path === undefined)
    return fail(
      `agent ${file} is not installed on this host: run crm ra list ocf to list the agents in a cluster`,
    );
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return fail(`file ${file} does not exist${installedHint(file)}`);
  if (!stat.isFile())
    return fail(
      `${file} is not a regular file: specify the agent's file, such as ${join(file, 'agent.ts')}`,
    );
  const text = readAgentText(path);
  const isScript = text.startsWith('#!');
  if (isAgentModule(path, text)) return ok(moduleAgent(path, directory));
  const agent = { class: 'ocf', provider: basename(dirname(path)), type: basename(path) };
  return ok({ path, agent, isModule: false, script: isScript ? text : undefined });
}

export function readAgentText(path: string): string {
  return statSync(path).size > SCRIPT_BYTES_MAX ? '' : readFileSync(path, 'latin1');
}

export function isAgentModule(path: string, text: string): boolean {
  const isProgram =
    text.startsWith('#!') &&
    isExecutable(path) &&
    !/\.m?ts$/.test(path) &&
    !USES_LIBRARY.test(text);
  return MODULE.test(path) && !isProgram;
}

/** Suggests the full name for short forms that other commands accept, such as `Dummy` and `heartbeat:Dummy`. */
function installedHint(file: string): string {
  const [type = '', provider = 'heartbeat'] = file.split(':').reverse();
  if (!/^[\w-]+$/.test(type) || installedAgent(`ocf:${provider}:${type}`) === undefined) return '';
  return `; did you mean ocf:${provider}:${type}?`;
}

function installedAgent(name: string): string | undefined {
  const [, provider = '', type = ''] = name.split(':');
  if (provider === '' || type === '') return undefined;
  return OCF_DIRECTORIES.map((directory) => join(directory, provider, type)).find((path) =>
    existsSync(path),
  );
}

export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Creates a one-line wrapper script that runs the module in its own process. */
function moduleAgent(path: string, directory: string): TestedAgent {
  const type = basename(path).replace(MODULE, '');
  const start = join(directory, type);
  const words = [process.execPath, fileURLToPath(installedProgram('agent-module')), path];
  mkdirSync(directory, { recursive: true });
  writeFileSync(start, `#!/bin/sh\nexec ${shellLine(...words)} "$@"\n`);
  chmodSync(start, 0o755);
  const agent = { class: 'ocf', provider: 'test', type };
  return { path: start, agent, isModule: true, script: undefined };
}
