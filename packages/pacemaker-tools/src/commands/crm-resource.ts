/** `crm_resource`: shows, changes and moves resources (C5.8.2, C5.8.3). */
import { crmResourceValidateAgent, parameterOverrides } from '../agent-validation.ts';
import type { ToolCall, ToolResult } from '../call.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { LIST_OPTIONS_OPTIONS, listOptions } from '../option-metadata.ts';
import type { ToolOptions } from '../options.ts';
import {
  crmResourceListAgents,
  crmResourceListProviders,
  crmResourceListStandards,
  crmResourceShowMetadata,
} from '../resource/agents.ts';
import { crmResourceConstraints, crmResourceStack } from '../resource/constraints.ts';
import { crmResourceDirectRun } from '../resource/direct-run.ts';
import { crmResourceCleanup, crmResourceFail, crmResourceRefresh } from '../resource/failures.ts';
import { crmResourceBan, crmResourceClear, crmResourceMove } from '../resource/locations.ts';
import {
  crmResourceDeleteParameter,
  crmResourceGetParameter,
  crmResourceSetParameter,
} from '../resource/parameters.ts';
import {
  crmResourceListAllOperations,
  crmResourceListOperations,
  crmResourceListRaw,
  crmResourceList,
  crmResourceLocate,
  crmResourceQueryRawXml,
  crmResourceQueryXml,
  crmResourceWhy,
} from '../resource/show.ts';
import { crmResourceDelete } from '../resource/remove.ts';
import { crmResourceRestart } from '../resource/restart.ts';
import { CRM_RESOURCE_SETTINGS, type CrmResourceVerb } from '../resource/verb.ts';
import { crmResourceWait } from '../resource/wait.ts';
import { defineTool, toolFailure } from '../tool.ts';

const VERB_OPTIONS = {
  list: { spelled: '-L --list', help: 'list all resources and where they run (default)' },
  raw: { spelled: '-l --list-raw', help: 'list the ID of every instance' },
  operations: { spelled: '-O --list-operations', help: 'list the operations of active resources' },
  allOperations: {
    spelled: '-o --list-all-operations',
    help: 'list the operations of all resources',
  },
  locate: { spelled: '-W --locate', help: 'show where the resource is running' },
  xml: { spelled: '-q --query-xml', help: "show the resource's XML configuration" },
  rawXml: { spelled: '-w --query-xml-raw', help: 'the same, without expanding templates' },
  get: { spelled: '-g --get-parameter', value: 'NAME', help: 'show a parameter' },
  set: {
    spelled: '-p --set-parameter',
    value: 'NAME',
    help: 'set a parameter to --parameter-value',
  },
  delete: { spelled: '-d --delete-parameter', value: 'NAME', help: 'delete a parameter' },
  remove: { spelled: '-D --delete', help: 'delete the resource; requires --resource-type' },
  why: { spelled: '-Y --why', help: 'show whether the resource is running, and why not' },
  move: {
    spelled: '-M --move',
    help: 'move the resource to --node, or away from its current node',
  },
  ban: { spelled: '-B --ban', help: 'ban the resource from --node, or from its current node' },
  clear: { spelled: '-U --clear', help: 'undo --move and --ban' },
  cleanup: { spelled: '-C --cleanup', help: "clear the resource's failures and probe it again" },
  refresh: { spelled: '-R --refresh', help: 'probe the resource again, even if it has not failed' },
  fail: { spelled: '-F --fail', help: 'recover the resource as if it had failed on --node' },
  constraints: { spelled: '-a --constraints', help: 'show location and colocation constraints' },
  stack: { spelled: '-A --stack', help: 'like --constraints, but follow colocations recursively' },
  forceStart: {
    spelled: '--force-start',
    help: 'start the resource on this node, bypassing the cluster',
  },
  forceStop: { spelled: '--force-stop', help: 'stop the resource on this node' },
  forceCheck: {
    spelled: '--force-check',
    value: '[LEVEL]',
    help: 'run a monitor operation on this node',
  },
  forcePromote: { spelled: '--force-promote', help: 'promote the resource on this node' },
  forceDemote: { spelled: '--force-demote', help: 'demote the resource on this node' },
  validate: {
    spelled: '--validate',
    value: '[LEVEL]',
    help: 'validate the parameters with the agent',
  },
  wait: { spelled: '--wait', help: 'wait until the cluster is idle' },
  restart: { spelled: '--restart', help: 'restart the resource and wait for completion' },
  standards: { spelled: '--list-standards', help: 'list agent standards' },
  providers: { spelled: '--list-ocf-providers', help: 'list OCF providers' },
  alternatives: {
    spelled: '--list-ocf-alternatives',
    value: 'AGENT',
    help: 'list the providers of this agent',
  },
  agents: {
    spelled: '--list-agents',
    value: 'CLASS[:PROVIDER]',
    help: 'list the agents installed on this node',
  },
  metadata: { spelled: '--show-metadata', value: 'AGENT', help: "show an agent's metadata" },
} as const;

const VERBS: Readonly<Record<keyof typeof VERB_OPTIONS, CrmResourceVerb>> = {
  list: crmResourceList,
  raw: crmResourceListRaw,
  operations: crmResourceListOperations,
  allOperations: crmResourceListAllOperations,
  locate: crmResourceLocate,
  xml: crmResourceQueryXml,
  rawXml: crmResourceQueryRawXml,
  get: crmResourceGetParameter,
  set: crmResourceSetParameter,
  delete: crmResourceDeleteParameter,
  remove: crmResourceDelete,
  why: crmResourceWhy,
  move: crmResourceMove,
  ban: crmResourceBan,
  clear: crmResourceClear,
  cleanup: crmResourceCleanup,
  refresh: crmResourceRefresh,
  fail: crmResourceFail,
  constraints: crmResourceConstraints,
  stack: crmResourceStack,
  forceStart: crmResourceDirectRun('force-start', 'start'),
  forceStop: crmResourceDirectRun('force-stop', 'stop'),
  forceCheck: crmResourceDirectRun('force-check', 'monitor'),
  forcePromote: crmResourceDirectRun('force-promote', 'promote'),
  forceDemote: crmResourceDirectRun('force-demote', 'demote'),
  validate: crmResourceDirectRun('validate', 'validate-all'),
  wait: crmResourceWait,
  restart: crmResourceRestart,
  standards: crmResourceListStandards,
  providers: crmResourceListProviders,
  alternatives: crmResourceListProviders,
  agents: crmResourceListAgents,
  metadata: crmResourceShowMetadata,
};

/** The options that describe an agent and its parameters for `--validate`, instead of a configured resource. */
const AGENT_OPTIONS = {
  class: { spelled: '--class', value: 'CLASS', help: "for --validate: the agent's class" },
  provider: {
    spelled: '--provider',
    value: 'PROVIDER',
    help: "for --validate: the agent's provider",
  },
  agent: { spelled: '--agent', value: 'AGENT', help: "for --validate: the agent's name" },
  option: { spelled: '--option', value: 'NAME=VALUE', help: 'for --validate --agent: a parameter' },
} as const;

const OPTIONS = {
  ...VERB_OPTIONS,
  listOptions: {
    spelled: '--list-options',
    value: 'primitive|fencing',
    help: 'list the meta-attributes, or the parameters of all fence devices',
  },
  ...LIST_OPTIONS_OPTIONS,
  ...CRM_RESOURCE_SETTINGS,
  ...AGENT_OPTIONS,
  digests: {
    spelled: '--digests',
    refusal: 'use "crm configure simulate" to see whether a parameter change restarts a resource',
  },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;
type Verb = keyof typeof VERBS;

const verbNames = Object.keys(VERBS) as Verb[];

/** Queries that have no XML format. */
const TEXT_ONLY: ReadonlySet<Verb> = new Set([
  'raw',
  'operations',
  'allOperations',
  'why',
  'constraints',
  'stack',
]);

const verbOf = (options: Options): Verb | 'listOptions' =>
  options.last(...verbNames, 'listOptions') ?? 'list';

const namesAgent = (options: Options): boolean =>
  options.last('class', 'provider', 'agent', 'option') !== undefined;

export const crmResource = defineTool({
  summary: 'query and manage cluster resources',
  options: OPTIONS,
  isLocal: (options) => namesAgent(options) && verbOf(options) === 'validate',
  // These two commands apply the timeout themselves.
  timeLimit: (options) =>
    ['wait', 'restart'].includes(verbOf(options)) ? undefined : options.text('timeout'),
  *run(call, options) {
    const verb = verbOf(options);
    if (verb === 'listOptions') return listOptions(call, options, ['primitive', 'fencing']);
    const fault = wrongUse(call, options, verb);
    if (fault !== undefined) return fault;
    if (namesAgent(options)) return yield* crmResourceValidateAgent(call, options);
    return yield* VERBS[verb]({ call, options }, options.text(verb));
  },
});

function wrongArgument(options: Options, verb: Verb): string | undefined {
  // An override that follows an option with an optional level is parsed as that level.
  const level = verb === 'forceCheck' || verb === 'validate' ? options.text(verb) : undefined;
  if (level !== undefined && /\D/.test(level))
    return `the check level must be a number, not ${level}; put parameter overrides after --`;
  const [name] = Object.keys(parameterOverrides(options.words));
  const runsAgent = verb === 'validate' || verb.startsWith('force');
  return name === undefined || runsAgent
    ? undefined
    : `${name} can be overridden only with --validate, --force-start and similar commands`;
}

/** Commands that choose a node or act on everything if `--node` or `--resource` is absent. */
const WIDENING: ReadonlySet<Verb> = new Set([
  'move',
  'ban',
  'clear',
  'cleanup',
  'refresh',
  'restart',
]);

/** Warns about ignored arguments. Returns an error if ignoring one could affect another node or resource. */
function strayArgument(call: ToolCall, options: Options, verb: Verb): string | undefined {
  if (options.has('expired') && verb !== 'clear') call.warn?.('--expired applies only to --clear');
  const word = options.words.find((each) => !/^[^=]+=/.test(each));
  if (word === undefined) return undefined;
  if (word !== '' && WIDENING.has(verb) && !(options.has('node') && options.has('resource')))
    return `unexpected argument "${word}"; specify a node with --node, and a resource with --resource`;
  call.warn?.(`ignoring the unexpected argument "${word}"`);
  return undefined;
}

function wrongUse(call: ToolCall, options: Options, verb: Verb): ToolResult | undefined {
  const argument = wrongArgument(options, verb) ?? strayArgument(call, options, verb);
  if (argument !== undefined) return toolFailure(call, CRM_EXIT.usage, argument);
  if (namesAgent(options) && (verb !== 'validate' || options.has('resource'))) {
    const sentence =
      '--class, --provider, --agent and --option require --validate without --resource';
    return toolFailure(call, CRM_EXIT.usage, sentence);
  }
  if (options.text('output') !== 'xml' || !TEXT_ONLY.has(verb)) return undefined;
  const sentence = '--output-as=xml is not supported with this command';
  return toolFailure(call, CRM_EXIT.unsupported, sentence);
}
