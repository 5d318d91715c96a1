// Generates the reference of the bundled agents from their definitions.
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { ROOT } from '../workspaces.mjs';
import { code, escape, page, table } from './markdown.mjs';

const PARAMETER_HEAD = ['parameter', 'type', 'default', 'description'];

const hasRow = (rows, row) => rows.some((each) => isDeepStrictEqual(each, row));

export async function agentsPage() {
  const paths = readdirSync(join(ROOT, 'agents'))
    .map((name) => join(ROOT, 'agents', name, 'dist/index.js'))
    .filter((path) => existsSync(path));
  const modules = await Promise.all(paths.map((path) => import(path)));
  const agents = modules
    .flatMap(({ agent, externalAgent }) => [agent, externalAgent])
    .filter((agent) => agent !== undefined)
    .map((agent) => ({ ...agent, fullName: fullName(agent) }))
    .sort((a, b) => (a.fullName < b.fullName ? -1 : 1));
  const [fenceAgents, resourceAgents] = [true, false].map((isFenceAgent) =>
    agents.filter(({ provider }) => (provider === undefined) === isFenceAgent),
  );
  const common = parameterRows(fenceAgents[0]).filter((row) =>
    fenceAgents.every((agent) => hasRow(parameterRows(agent), row)),
  );
  const link = ({ fullName: name }) => `[${code(name)}](#${name.replace(/[:/]/g, '')})`;
  return page([
    '# Bundled agents',
    '`crm ra info AGENT` shows the same information, and also works for the OCF and fence agents of other packages. To add your own, see [writing a resource agent](writing-agents.md).',
    table(
      ['agent', 'purpose'],
      agents.map((agent) => [link(agent), escape(agent.shortdesc)]),
    ),
    ...resourceAgents.flatMap((agent) => agentBlocks(agent, [])),
    '## Parameters of all fence agents',
    'Each of the following agents accepts these parameters in addition to its own.',
    table(PARAMETER_HEAD, common),
    ...fenceAgents.flatMap((agent) => agentBlocks(agent, common)),
  ]);
}

/** @param {{ name: string, provider?: string }} agent */
function fullName({ name, provider }) {
  return provider === undefined ? `stonith:${name}` : `ocf:${provider}:${name}`;
}

/** @typedef {{ fullName: string, longdesc?: string, parameters: import('@holdfast/agent').ParameterSpecs }} Agent */

/** @param {Agent} agent */
function parameterRows({ parameters }) {
  return Object.entries(parameters).map(([name, spec]) => [
    [name, ...(spec.aliases ?? [])].map(code).join(', '),
    spec.values?.map(code).join(', ') ?? spec.type,
    spec.required ? 'required' : code(spec.default),
    escape(`${spec.shortdesc}. ${spec.longdesc ?? ''}`.trim()),
  ]);
}

/**
 * @param {Agent} agent
 * @param {string[][]} common The rows that an earlier table has.
 */
function agentBlocks(agent, common) {
  const rows = parameterRows(agent).filter((row) => !hasRow(common, row));
  const parameters = rows.length === 0 ? '' : table(PARAMETER_HEAD, rows);
  return [`## ${agent.fullName}`, escape(agent.longdesc ?? ''), parameters];
}
