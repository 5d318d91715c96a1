// Generates the reference of the bundled agents from their definitions.
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../workspaces.mjs';
import { code, escape, page, table } from './markdown.mjs';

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
  const link = ({ fullName: name }) => `[${code(name)}](#${name.replace(/[:/]/g, '')})`;
  return page([
    '# Bundled agents',
    '`crm ra info AGENT` shows the same information, and also works for the OCF and fence agents of other packages. To add your own, see [writing a resource agent](writing-agents.md).',
    table(
      ['agent', 'purpose'],
      agents.map((agent) => [link(agent), escape(agent.shortdesc)]),
    ),
    ...agents.flatMap(agentBlocks),
  ]);
}

/** @param {{ name: string, provider?: string }} agent */
function fullName({ name, provider }) {
  return provider === undefined ? `stonith:${name}` : `ocf:${provider}:${name}`;
}

/** @param {{ fullName: string, longdesc?: string, parameters: import('@holdfast/agent').ParameterSpecs }} agent */
function agentBlocks({ fullName: title, longdesc = '', parameters }) {
  const rows = Object.entries(parameters).map(([name, spec]) => [
    [name, ...(spec.aliases ?? [])].map(code).join(', '),
    spec.values?.map(code).join(', ') ?? spec.type,
    spec.required ? 'required' : code(spec.default),
    escape(`${spec.shortdesc}. ${spec.longdesc ?? ''}`.trim()),
  ]);
  const head = ['parameter', 'type', 'default', 'description'];
  return [`## ${title}`, escape(longdesc), rows.length === 0 ? '' : table(head, rows)];
}
