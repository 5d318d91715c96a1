/** Completion for the `configure` commands that define objects. */
import { CLUSTER_PROPERTIES, META_ATTRIBUTES, OP_ATTRIBUTES, type XmlElement } from '@holdfast/cib';
import type { ShellArgumentKind } from '../command-table.ts';
import { fetchAgentMetadata, resolveAgentType } from '../agents.ts';
import type { CrmShell } from '../shell.ts';
import {
  agentOfResource,
  completionCandidates,
  completionCib,
  type ShellCandidate,
} from './sources.ts';

/** The name before `=`, and the values that may follow it. */
type Pair = { readonly name: string; readonly help: string; readonly values: readonly string[] };

type OptionTable = readonly {
  readonly name: string;
  readonly type: string | readonly string[];
  readonly meaning: string;
}[];

const SECTIONS = ['params', 'meta', 'utilization', 'op'];
const OPERATION_PAIRS = pairsOfOptions(OP_ATTRIBUTES);
const META_PAIRS = pairsOfOptions(META_ATTRIBUTES);
const PROPERTY_PAIRS = pairsOfOptions(CLUSTER_PROPERTIES);

/** The `name=value` pairs that each of these commands accepts. */
const PAIRS: Readonly<Record<string, readonly Pair[]>> = {
  property: PROPERTY_PAIRS,
  rsc_defaults: META_PAIRS,
  op_defaults: OPERATION_PAIRS,
};

/** The argument kinds of the other commands, by position. The last kind repeats. */
const KINDS: Readonly<Record<string, readonly ShellArgumentKind[]>> = {
  colocation: ['text', 'text', 'resource'],
  order: ['text', 'text', 'resource'],
  rsc_ticket: ['text', 'text', 'resource'],
  monitor: ['resource', 'text'],
  tag: ['text', 'object'],
  fencing_topology: ['device'],
  node: ['node', 'text'],
};

/** Returns the candidates for the command in `words[0]`, or undefined if that command does not define an object. */
export async function completeObjectWords(
  shell: CrmShell,
  words: readonly string[],
  typed: string,
): Promise<readonly ShellCandidate[] | undefined> {
  const [command = '', ...rest] = words;
  const pairs = PAIRS[command];
  if (pairs !== undefined) return pairCandidates(pairs, rest, typed);
  const kinds = KINDS[command];
  if (kinds !== undefined)
    return completionCandidates(shell, kinds[rest.length] ?? kinds.at(-1) ?? 'text', typed);
  switch (command) {
    case 'primitive':
    case 'rsc_template':
      return completeResource(shell, rest, typed);
    case 'group':
    case 'clone':
    case 'ms':
      if (rest.length === 0) return [];
      if (rest.includes('meta')) return pairCandidates(META_PAIRS, rest, typed);
      return [...(await membersFor(shell, rest, typed)), { word: 'meta' }];
    case 'location':
      return completionCandidates(shell, locationKind(rest), typed);
    default:
      return undefined;
  }
}

/**
 * Returns the resources that are not yet on the command line, so the new resource and its existing members are
 * excluded.
 */
async function membersFor(
  shell: CrmShell,
  given: readonly string[],
  typed: string,
): Promise<readonly ShellCandidate[]> {
  const found = await completionCandidates(shell, 'resource', typed);
  return found.filter(({ word }) => !given.includes(word));
}

/** Returns the kind of the next argument in `ID RESOURCE SCORE: NODE`. */
function locationKind(given: readonly string[]): ShellArgumentKind {
  if (given.length === 1) return 'resource';
  return given.length > 2 && given.at(-1)?.endsWith(':') === true ? 'node' : 'text';
}

/** Completes `ID TYPE`, followed by sections of `name=value` pairs. */
async function completeResource(
  shell: CrmShell,
  [id, type, ...rest]: readonly string[],
  typed: string,
): Promise<readonly ShellCandidate[]> {
  if (id === undefined) return [];
  if (type === undefined) return completionCandidates(shell, 'agent', typed);
  const at = rest.findLastIndex((word) => SECTIONS.includes(word));
  const section = rest[at] ?? 'params';
  const given = rest.slice(at + 1);
  const sections = typed.includes('=') ? [] : SECTIONS.map((word) => ({ word }));
  switch (section) {
    case 'op':
      if (given.length === 0) return completionCandidates(shell, 'operation', typed);
      return [...pairCandidates(OPERATION_PAIRS, given, typed), ...sections];
    case 'meta':
      return [...pairCandidates(META_PAIRS, given, typed), ...sections];
    case 'params':
      return [...pairCandidates(await parametersOf(shell, type), given, typed), ...sections];
    default:
      return sections;
  }
}

async function parametersOf(shell: CrmShell, type: string): Promise<readonly Pair[]> {
  const agent = await agentNameOf(shell, type);
  const metadata = agent === undefined ? undefined : await fetchAgentMetadata(shell, agent);
  if (metadata?.ok !== true) return [];
  return metadata.value.parameters.map(({ name, isRequired, meaning, fallback, ...rest }) => ({
    name,
    help: `${isRequired ? '(required) ' : ''}${meaning}${fallback === undefined || fallback === '' ? '' : ` [${fallback}]`}`,
    values: rest.type === 'boolean' ? ['true', 'false'] : rest.choices,
  }));
}

async function agentNameOf(shell: CrmShell, type: string): Promise<string | undefined> {
  if (type.startsWith('@')) {
    const cib: XmlElement | undefined = await completionCib(shell);
    return cib === undefined ? undefined : agentOfResource(cib, type.slice(1));
  }
  return type.includes(':') ? type : resolveAgentType(shell, type);
}

function pairsOfOptions(table: OptionTable): readonly Pair[] {
  return table.map(({ name, type, meaning }) => ({
    name,
    help: meaning,
    values: valuesOfType(type),
  }));
}

function valuesOfType(type: string | readonly string[]): readonly string[] {
  if (typeof type !== 'string') return type;
  if (type === 'role') return ['Started', 'Stopped', 'Promoted', 'Unpromoted'];
  return type === 'boolean' ? ['true', 'false'] : [];
}

/** Returns the names that have not been used yet or, after `=`, the possible values. */
function pairCandidates(
  pairs: readonly Pair[],
  given: readonly string[],
  typed: string,
): readonly ShellCandidate[] {
  const [, name] = /^([^=]+)=/.exec(typed) ?? [];
  if (name !== undefined) {
    const pair = pairs.find((each) => each.name === name);
    return (pair?.values ?? []).map((value) => ({ word: `${name}=${value}` }));
  }
  return pairs
    .filter((each) => !given.some((word) => word.startsWith(`${each.name}=`)))
    .map((each) => ({ word: `${each.name}=`, help: each.help, isOpen: true }));
}
