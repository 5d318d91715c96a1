/** `crm_resource`: shows, changes and moves resources (C5.8.2, C5.8.3). */
import { CRM_EXIT } from '../exit-codes.ts';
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
  rawXml: { spelled: '-w --query-xml-raw', help: 'same as --query-xml' },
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
  rawXml: crmResourceQueryXml,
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

const VALIDATE =
  'use "crm ra validate AGENT NAME=VALUE …" to validate parameters without a resource';

/**
 * Unsupported options. Each is rejected with a message that suggests an alternative, because silently ignoring the
 * option could be mistaken for success.
 */
const MISSING = {
  digests: {
    spelled: '--digests',
    instead: 'use "crm configure simulate" to see whether a parameter change restarts a resource',
  },
  class: { spelled: '--class', value: 'CLASS', instead: VALIDATE },
  agent: { spelled: '--agent', value: 'AGENT', instead: VALIDATE },
  provider: { spelled: '--provider', value: 'PROVIDER', instead: VALIDATE },
  option: { spelled: '--option', value: 'NAME=VALUE', instead: VALIDATE },
} as const;

const verbNames = Object.keys(VERBS) as (keyof typeof VERBS)[];
const missingNames = Object.keys(MISSING) as (keyof typeof MISSING)[];

export const crmResource = defineTool({
  summary: 'query and manage cluster resources',
  options: { ...VERB_OPTIONS, ...CRM_RESOURCE_SETTINGS, ...MISSING },
  *run(call, options) {
    const missing = missingNames.find((name) => options.has(name));
    if (missing !== undefined) {
      const { spelled, instead } = MISSING[missing];
      return toolFailure(call, CRM_EXIT.unsupported, `${spelled} is not supported: ${instead}`);
    }
    const verb = options.last(...verbNames) ?? 'list';
    if (options.text('output') === 'xml' && verb !== 'locate')
      return toolFailure(
        call,
        CRM_EXIT.unsupported,
        `--output-as=xml is not supported with this command`,
      );
    return yield* VERBS[verb]({ call, options }, options.text(verb));
  },
});
