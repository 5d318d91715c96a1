/**
 * Validates a command before it is accepted, by checking names and values against the option tables and the agents'
 * metadata.
 */
import { fail, ok, type Result } from '@holdfast/base';
import {
  childElements,
  type CibOption,
  CLUSTER_PROPERTIES,
  expectedOptionValue,
  findOption,
  firstChild,
  newMaskedValues,
  META_ATTRIBUTES,
  OP_ATTRIBUTES,
  sameXml,
  withAttributes,
  type XmlElement,
} from '@holdfast/cib';
import {
  DEFAULT_PROPERTY_SET_IDS,
  everyResourceElement,
  findCrmObject,
  findResourceElement,
  nvpairsOf,
  type ParsedCrmObject,
  suggestShellWord,
} from '@holdfast/crm-language';
import { fetchAgentMetadata, resolveAgentType } from '../agents.ts';
import { cibNodeNames } from '../cib/change.ts';
import { checkResourceParameters, operationWarnings } from './parameters.ts';
import {
  callDaemonFromShell,
  type ConfigureDraft,
  type CrmShell,
  printShellWarning,
} from '../shell.ts';

/** Properties that the cluster sets itself. They are accepted because they appear in saved configurations. */
const CLUSTER_WRITTEN =
  /^(have-watchdog|dc-version|cluster-infrastructure|cluster-name|last-lrm-refresh|dc-uuid)$/;

/** A validation error. `id` is the ID of the object, or the keyword of an object that has none. */
export type ObjectFault = { readonly id: string; readonly text: string };

export function describeObjectFault({ id, text }: ObjectFault): string {
  return `${id}: ${text}`;
}

/** Returns the object with its agent name fully qualified, or all validation errors, one sentence each. */
export async function checkObject(
  shell: CrmShell,
  cib: XmlElement,
  parsed: ParsedCrmObject,
  words: readonly string[],
): Promise<Result<ParsedCrmObject, readonly ObjectFault[]>> {
  switch (parsed.kind) {
    case 'resource':
      return checkResource(shell, cib, parsed, words);
    case 'set':
      return verdict(parsed, checkProperties(parsed.section, parsed.element, shell));
    case 'constraint':
      return verdict(parsed, checkConstraint(shell, cib, parsed.element));
    case 'op':
      return verdict(parsed, checkOp(parsed.element, parsed.resource));
    case 'tag':
    case 'alert':
    case 'acl':
    case 'node':
    case 'topology':
    case 'xml':
      return verdict(parsed, maskedValues(cib, parsed));
  }
}

function verdict(
  parsed: ParsedCrmObject,
  faults: readonly ObjectFault[],
): Result<ParsedCrmObject, readonly ObjectFault[]> {
  const distinct = new Map(faults.map((fault) => [describeObjectFault(fault), fault]));
  return faults.length === 0 ? ok(parsed) : fail([...distinct.values()]);
}

async function checkResource(
  shell: CrmShell,
  cib: XmlElement,
  parsed: Extract<ParsedCrmObject, { kind: 'resource' }>,
  words: readonly string[],
): Promise<Result<ParsedCrmObject, readonly ObjectFault[]>> {
  const { element } = parsed;
  const id = element.attributes['id'] ?? '';
  const faults = [
    ...nvpairsOf(element, 'meta_attributes').flatMap((pair) => checkMeta(shell, id, pair)),
    ...maskedValues(cib, parsed),
    ...opsOf(element).flatMap((op) => checkOp(op, id)),
  ];
  if (element.name !== 'primitive' && element.name !== 'template') return verdict(parsed, faults);
  const isShort = words[2]?.includes(':') === false && !words[2].startsWith('@');
  const type = element.attributes['type'] ?? '';
  const named = isShort ? withAgent(element, await resolveAgentType(shell, type)) : element;
  const isLater = await postponesAgents(shell);
  const ofAgent = isLater ? [] : await checkAgent(shell, cib, named);
  return verdict({ ...parsed, element: named }, [...faults, ...ofAgent]);
}

/**
 * Returns true if agent checks are deferred until the commit. When a CIB file is edited without a daemon, agents must
 * be run locally, which is too slow to do for every command.
 */
async function postponesAgents(shell: CrmShell): Promise<boolean> {
  if (shell.cibFile === undefined || shell.client !== undefined) return false;
  const answer = await callDaemonFromShell(shell, 'agent.list', { class: 'ocf' });
  shell.hasUncheckedAgents ||= !answer.ok;
  return !answer.ok;
}

/** Runs the deferred agent checks for all changed resources, and returns the errors. */
export async function checkPostponedAgents(
  shell: CrmShell,
  { before, cib }: Pick<ConfigureDraft, 'before' | 'cib'>,
): Promise<readonly ObjectFault[]> {
  if (!shell.hasUncheckedAgents) return [];
  const changed = everyResourceElement(cib).filter((resource) => {
    const old = findResourceElement(before, resource.attributes['id'] ?? '');
    return /^(primitive|template)$/.test(resource.name) && !(old && sameXml(old, resource));
  });
  const faults = await Promise.all(changed.map((resource) => checkAgent(shell, cib, resource)));
  return faults.flat();
}

/** Checks that the resource's agent exists and accepts its parameters. */
async function checkAgent(
  shell: CrmShell,
  cib: XmlElement,
  resource: XmlElement,
): Promise<readonly ObjectFault[]> {
  const { id = '', template } = resource.attributes;
  const source = template === undefined ? resource : findCrmObject(cib, template);
  if (source === undefined || (template !== undefined && source.name !== 'template')) {
    return [{ id, text: `there is no template ${template ?? ''}` }];
  }
  const metadata = await fetchAgentMetadata(shell, agentNameOf(source));
  if (!metadata.ok) return [{ id, text: metadata.fault.message }];
  for (const text of operationWarnings(opsOf(resource), metadata.value))
    printShellWarning(shell, `${id}: ${text}`);
  return checkResourceParameters(
    resource,
    metadata.value,
    resource !== source || resource.name === 'template',
  ).map((text) => ({ id, text }));
}

export function agentNameOf({ attributes }: XmlElement): string {
  const { class: standard = '', provider, type = '' } = attributes;
  return provider === undefined ? `${standard}:${type}` : `${standard}:${provider}:${type}`;
}

function withAgent(element: XmlElement, agent: string): XmlElement {
  const [standard = '', provider = '', type = ''] = agent.split(':');
  return withAttributes(element, { class: standard, provider, type });
}

function opsOf(element: XmlElement): readonly XmlElement[] {
  const operations = firstChild(element, 'operations');
  return operations === undefined ? [] : childElements(operations, 'op');
}

/**
 * Checks a meta-attribute. An unknown name is an error if it resembles a known one. Otherwise it is assumed to be
 * user-defined and only produces a warning.
 */
function checkMeta(
  shell: CrmShell,
  id: string,
  { attributes }: XmlElement,
): readonly ObjectFault[] {
  const { name, value = '' } = attributes;
  if (name === undefined) return [];
  const option = findOption(META_ATTRIBUTES, name);
  if (option !== undefined) return wrongValue(id, name, value, option);
  const hint = suggestShellWord(
    name,
    META_ATTRIBUTES.map((each) => each.name),
  );
  if (hint !== '') return [{ id, text: `unknown meta-attribute ${name}.${hint}` }];
  printShellWarning(shell, `${id}: the cluster ignores the meta-attribute ${name}`);
  return [];
}

function wrongValue(
  id: string,
  name: string,
  value: string,
  option: CibOption,
): readonly ObjectFault[] {
  const expected = expectedOptionValue(option, value);
  return expected === undefined ? [] : [{ id, text: `${name}="${value}": expected ${expected}` }];
}

function checkOp(op: XmlElement, id: string): readonly ObjectFault[] {
  return Object.entries(op.attributes).flatMap(([name, value]) => {
    const option = name === 'id' ? undefined : findOption(OP_ATTRIBUTES, name);
    return option === undefined
      ? []
      : wrongValue(id, `op ${op.attributes['name'] ?? ''}: ${name}`, value, option);
  });
}

/**
 * Checks properties or defaults. Property sets other than the default one belong to agents or users and are not
 * checked.
 */
function checkProperties(
  section: 'crm_config' | 'rsc_defaults' | 'op_defaults',
  set: XmlElement,
  shell: CrmShell,
): readonly ObjectFault[] {
  const id = set.attributes['id'] ?? '';
  const pairs = childElements(set, 'nvpair');
  switch (section) {
    case 'rsc_defaults':
      return pairs.flatMap((pair) => checkMeta(shell, 'rsc_defaults', pair));
    case 'op_defaults':
      return pairs.flatMap(({ attributes }) =>
        checkNamed('op_defaults', attributes, [...OP_ATTRIBUTES, ...META_ATTRIBUTES]),
      );
    case 'crm_config':
      if (id !== DEFAULT_PROPERTY_SET_IDS.crm_config) return [];
      return pairs.flatMap(({ attributes }) =>
        checkNamed('property', attributes, CLUSTER_PROPERTIES),
      );
  }
}

function checkNamed(
  what: string,
  { name = '', value = '' }: Readonly<Record<string, string>>,
  table: readonly CibOption[],
): readonly ObjectFault[] {
  const option = findOption(table, name);
  if (option !== undefined) return wrongValue(what, name, value, option);
  if (CLUSTER_WRITTEN.test(name)) return [];
  const names = table.flatMap((each) => [each.name, ...each.aliases]);
  return [{ id: what, text: `unknown option ${name}.${suggestShellWord(name, names)}` }];
}

/**
 * Checks the node in a constraint. An unknown node only produces a warning because it may join later, but a name that
 * resembles an existing node is treated as a typo.
 */
function checkConstraint(
  shell: CrmShell,
  cib: XmlElement,
  constraint: XmlElement,
): readonly ObjectFault[] {
  const { node, id = '' } = constraint.attributes;
  const known = cibNodeNames(cib);
  if (node === undefined || known.includes(node)) return [];
  const hint = suggestShellWord(node, known);
  if (hint !== '') return [{ id, text: `there is no node ${node}.${hint}` }];
  printShellWarning(shell, `${id}: node ${node} does not exist yet`);
  return [];
}

/** Returns an error for each masked value copied from the output of `show`, because the mask is not the real secret. */
function maskedValues(cib: XmlElement, parsed: ParsedCrmObject): readonly ObjectFault[] {
  if (parsed.kind === 'topology') return [];
  return newMaskedValues(cib, parsed.element).map(({ attributes }) => ({
    id: parsed.element.attributes['id'] ?? '',
    text: `${attributes['name'] ?? 'the recipient'} contains the placeholder that "show" prints instead of the secret; use "save" to get the real value`,
  }));
}
