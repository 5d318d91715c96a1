/** Generates XML metadata for OCF resource agents and for fence agents from the same description. */
import type { ParameterSpec, ParameterSpecs } from './parameters.ts';

export type ActionFacts = {
  readonly name: string;
  /** The timeout as written in the definition, such as `20s`, or undefined if the action takes negligible time. */
  readonly timeout?: string | undefined;
  readonly interval?: string | undefined;
  readonly role?: string | undefined;
  readonly depth?: number | undefined;
  readonly onTarget?: boolean | undefined;
  readonly automatic?: boolean | undefined;
};

export type Facts = {
  readonly name: string;
  readonly version: string;
  readonly shortdesc: string;
  readonly longdesc: string;
  readonly parameters: ParameterSpecs;
  readonly actions: readonly ActionFacts[];
};

/** Returns metadata in the format of the OCF resource agent API 1.1. */
export function resourceAgentMetadata(facts: Facts): string {
  return document(facts, [
    `<resource-agent name="${attribute(facts.name)}" version="${attribute(facts.version)}">`,
    '  <version>1.1</version>',
    `  <longdesc lang="en">${text(facts.longdesc)}</longdesc>`,
    `  <shortdesc lang="en">${text(facts.shortdesc)}</shortdesc>`,
    ...parameters(facts.parameters, resourceParameter),
  ]);
}

/** Returns metadata in the fence agent format, which lists command-line options along with the stdin parameters. */
export function fenceAgentMetadata(facts: Facts): string {
  return document(facts, [
    `<resource-agent name="${attribute(facts.name)}" shortdesc="${attribute(facts.shortdesc)}">`,
    `  <longdesc>${text(facts.longdesc)}</longdesc>`,
    ...parameters(facts.parameters, fenceParameter),
  ]);
}

function document(facts: Facts, head: readonly string[]): string {
  const lines = [
    '<?xml version="1.0"?>',
    ...head,
    '  <actions>',
    ...facts.actions.map(action),
    '  </actions>',
    '</resource-agent>',
  ];
  return `${lines.join('\n')}\n`;
}

function parameters(
  specs: ParameterSpecs,
  one: (name: string, spec: ParameterSpec) => readonly string[],
): readonly string[] {
  const lines = Object.entries(specs).flatMap(([name, spec]) => one(name, spec));
  return ['  <parameters>', ...lines, '  </parameters>'];
}

function resourceParameter(name: string, spec: ParameterSpec): readonly string[] {
  const marks = [
    ` required="${flag(spec.required)}"`,
    uniqueMarks(name, spec),
    spec.reloadable === true ? ' reloadable="1"' : '',
    spec.isPrivate === true ? ' private="1"' : '',
  ];
  return [
    `    <parameter name="${attribute(name)}"${marks.join('')}>`,
    `      <longdesc lang="en">${text(parameterDescription(spec))}</longdesc>`,
    `      <shortdesc lang="en">${text(spec.shortdesc)}</shortdesc>`,
    ...content(spec, { duration: 'time' }),
    '    </parameter>',
  ];
}

function uniqueMarks(name: string, { unique, uniqueGroup }: ParameterSpec): string {
  if (uniqueGroup !== undefined) return ` unique-group="${attribute(uniqueGroup)}"`;
  return unique === true ? ` unique="1" unique-group="${attribute(name)}"` : '';
}

/**
 * Returns a parameter's description with its range and unit appended, because the OCF standard has no fields for
 * them.
 */
export function parameterDescription(spec: ParameterSpec): string {
  const description = spec.longdesc ?? spec.shortdesc;
  if (spec.type !== 'integer') return description;
  const { minimum, maximum, unit } = spec;
  const range = [
    ...(minimum === undefined ? [] : [`from ${minimum}`]),
    ...(maximum === undefined ? [] : [`to ${maximum}`]),
    ...(unit === undefined ? [] : [`in ${unit}`]),
  ].join(' ');
  if (range === '') return description;
  const sentence = `${range.charAt(0).toUpperCase()}${range.slice(1)}.`;
  return `${description}${/[.!?]$/.test(description) ? '' : '.'} ${sentence}`;
}

function fenceParameter(name: string, spec: ParameterSpec): readonly string[] {
  const lines = [
    `    <parameter name="${attribute(name)}" unique="0" required="${flag(spec.required)}">`,
    `      <getopt mixed="--${attribute(name.replaceAll('_', '-'))}=[value]"/>`,
    ...content(spec, { duration: 'second' }),
    `      <shortdesc lang="en">${text(spec.shortdesc)}</shortdesc>`,
    '    </parameter>',
  ];
  for (const alias of spec.aliases ?? []) {
    lines.push(
      `    <parameter name="${attribute(alias)}" unique="0" required="0" deprecated="1" obsoletes="${attribute(name)}">`,
      `      <getopt mixed="--${attribute(name.replaceAll('_', '-'))}=[value]"/>`,
      ...content(spec, { duration: 'second' }),
      `      <shortdesc lang="en">${text(spec.shortdesc)}</shortdesc>`,
      '    </parameter>',
    );
  }
  return lines;
}

function content(spec: ParameterSpec, words: { readonly duration: string }): readonly string[] {
  const initial = spec.default === undefined ? '' : ` default="${attribute(String(spec.default))}"`;
  if (spec.type === 'string' && spec.values !== undefined) {
    const options = spec.values.map((value) => `        <option value="${attribute(value)}"/>`);
    return [`      <content type="select"${initial}>`, ...options, '      </content>'];
  }
  const type = spec.type === 'duration' ? words.duration : spec.type;
  return [`      <content type="${type}"${initial}/>`];
}

function action(facts: ActionFacts): string {
  const { name, timeout, interval, role, depth, onTarget, automatic } = facts;
  const marks = [
    timeout === undefined ? '' : ` timeout="${attribute(timeout)}"`,
    interval === undefined ? '' : ` interval="${attribute(interval)}"`,
    role === undefined ? '' : ` role="${attribute(role)}"`,
    depth === undefined ? '' : ` depth="${depth}"`,
    onTarget === undefined ? '' : ` on_target="${flag(onTarget)}"`,
    automatic === undefined ? '' : ` automatic="${flag(automatic)}"`,
  ];
  return `    <action name="${attribute(name)}"${marks.join('')}/>`;
}

function flag(value: boolean | undefined): string {
  return value === true ? '1' : '0';
}

function text(value: string): string {
  return value.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

function attribute(value: string): string {
  return text(value).replaceAll('"', '&quot;').replaceAll('\n', '&#10;');
}
