/**
 * Runs an agent module as an OCF executable: `agent-module-main.js FILE ACTION`. Every action thus starts with no
 * in-memory state, as after a daemon restart.
 */
import { pathToFileURL } from 'node:url';
import { type Agent, OCF } from '@holdfast/agent';
import { runAgent } from '@holdfast/agent/process';
import { provideAgentLibrary } from './agent-library.ts';

const [file = ''] = process.argv.splice(2, 1);

provideAgentLibrary();
const module: unknown = await import(pathToFileURL(file).href);
const agent = Object.values(module ?? {}).find(isResourceAgent);
if (agent === undefined) {
  process.stderr.write(
    `ocf-exit-reason:${file} does not export a resource agent: add export const agent = defineAgent({…})\n`,
  );
  process.exitCode = OCF.error;
} else if (agent.definitionFaults?.length) {
  // The daemon would also refuse to run this agent.
  for (const fault of agent.definitionFaults) process.stderr.write(`ocf-exit-reason:${fault}\n`);
  process.exitCode = OCF.notConfigured;
} else process.exitCode = await runAgent(agent);

function isResourceAgent(value: unknown): value is Agent {
  return (
    typeof value === 'object' && value !== null && 'kind' in value && value.kind === 'resource'
  );
}
