/** Generates an agent's user documentation in Markdown from the same definition as its metadata. */
import type { Agent } from './agent.ts';
import { type ActionFacts, parameterDescription } from './metadata.ts';
import type { ParameterSpec } from './parameters.ts';

export function agentDocumentation(agent: Agent): string {
  const { name, provider, shortdesc, longdesc, version } = agent;
  const parameters = Object.entries(agent.parameters);
  const lines = [
    `# ocf:${provider}:${name}`,
    '',
    `${shortdesc} (version ${version}).`,
    '',
    longdesc,
    '',
    '## Parameters',
    '',
    ...(parameters.length === 0
      ? ['None.']
      : [
          '| name | value | meaning |',
          '| --- | --- | --- |',
          ...parameters.map(([each, spec]) => parameterRow(each, spec)),
        ]),
    '',
    '## Example',
    '',
    '```',
    ...example(agent),
    '```',
  ];
  return `${lines.join('\n')}\n`;
}

function parameterRow(name: string, spec: ParameterSpec): string {
  const traits = [
    spec.type === 'string' && spec.values !== undefined ? spec.values.join(', ') : spec.type,
    ...(spec.required === true ? ['**required**'] : []),
    ...(spec.default === undefined ? [] : [`default \`${spec.default}\``]),
    ...(spec.unique === true ? ['unique per resource'] : []),
    ...(spec.uniqueGroup === undefined
      ? []
      : [`unique per resource in combination with the rest of \`${spec.uniqueGroup}\``]),
    ...(spec.reloadable === true ? ['can be changed without a restart'] : []),
  ];
  return `| \`${name}\` | ${cell(traits.join('; '))} | ${cell(parameterDescription(spec))} |`;
}

function cell(text: string): string {
  return text.replaceAll('|', String.raw`\|`).replaceAll('\n', ' ');
}

/** Returns an example in `crm configure` syntax, with every required parameter and recommended operation. */
function example({ name, provider, parameters, actions }: Agent): readonly string[] {
  const required = Object.entries(parameters).filter(([, spec]) => spec.required === true);
  const words = required.map(([each]) => `${each}=…`).join(' ');
  const hasAction = (name: string): boolean => actions.some((each) => each.name === name);
  const notify = hasAction('notify') ? ' notify=true' : '';
  const lines = [
    `primitive my-${name} ocf:${provider}:${name}`,
    ...(words === '' ? [] : [`  params ${words}`]),
    ...actions.filter(isAdvised).map(operation),
  ];
  const joined = lines.map((line, index) => (index < lines.length - 1 ? `${line} \\` : line));
  return hasAction('promote')
    ? [...joined, `clone my-${name}-clone my-${name} meta promotable=true${notify}`]
    : joined;
}

function isAdvised({ name, interval }: ActionFacts): boolean {
  return name === 'start' || name === 'stop' || interval !== undefined;
}

function operation({ name, timeout, interval, role, depth }: ActionFacts): string {
  const words = [
    ...(interval === undefined ? [] : [`interval=${interval}`]),
    ...(timeout === undefined ? [] : [`timeout=${timeout}`]),
    ...(role === undefined ? [] : [`role=${role}`]),
    ...(depth === undefined ? [] : [`OCF_CHECK_LEVEL=${depth}`]),
  ];
  return `  op ${name} ${words.join(' ')}`;
}
