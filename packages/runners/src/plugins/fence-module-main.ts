/**
 * Runs a module as a fence executable with this installation's agent library: `fence-module-main.js FILE NAME`. The
 * module may run its agent or only export it. Exit code 0 confirms fencing, so a module that does neither must fail.
 */
import { pathToFileURL } from 'node:url';
import { errorMessage, type FenceAgent } from '@holdfast/agent';
import { hasRunFenceAgent, runFenceAgent } from '@holdfast/agent/process';
import { provideAgentLibrary } from './agent-library.ts';

const [file = '', name = ''] = process.argv.splice(2, 2);

// An executable may check that it is the main program. A plugin is only imported, as in the daemon.
if (!/\.m?[jt]s$/.test(file)) process.argv[1] = file;
process.exitCode = 1;
provideAgentLibrary();
try {
  const module: unknown = await import(pathToFileURL(file).href);
  if (!hasRunFenceAgent()) await runFenceAgent(exportedAgent(module));
} catch (cause) {
  process.stderr.write(`${file}: ${errorMessage(cause)}\n`);
  process.exitCode = 1;
}

function exportedAgent(module: unknown): FenceAgent {
  const agents = Object.values(module ?? {}).filter(isFenceAgent);
  const agent = agents.find((each) => name === '' || each.name === name);
  if (agent === undefined)
    throw new Error('no fence agent is exported; add export const agent = defineFenceAgent({…})');
  if (agent.definitionFaults?.length) throw new Error(agent.definitionFaults.join('; '));
  return agent;
}

function isFenceAgent(value: unknown): value is FenceAgent {
  return typeof value === 'object' && value !== null && 'kind' in value && value.kind === 'fence';
}
