/** `--force-start` and related options, which run the agent on this node regardless of the cluster's state (C5.8.3). */
import { instanceParameters } from '@holdfast/status';
import {
  agentActionResult,
  environmentParameters,
  parameterOverrides,
} from '../agent-validation.ts';
import { ask, type ToolCall, type ToolResult } from '../call.ts';
import { cibFileOf } from '../cib/source.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { toolFailure } from '../tool.ts';
import { type CrmResourceInstances, readCrmResourceInstances } from './read.ts';
import {
  type CrmResourceCall,
  crmResourceFailure,
  type CrmResourceVerb,
  isXmlWanted,
} from './verb.ts';

/** Operations that can corrupt data if the resource is also running elsewhere. */
const RISKY: ReadonlySet<string> = new Set(['start', 'promote']);

const NO_AGENT = { class: '', provider: '', type: '' };

/** Returns the handler for one of these options. `name` is the option name, such as `force-check`. */
export function crmResourceDirectRun(name: string, task: string): CrmResourceVerb {
  return function* (resourceCall, level) {
    const { call } = resourceCall;
    if (cibFileOf(call) !== undefined)
      return toolFailure(
        call,
        CRM_EXIT.unsupported,
        'CIB_file or CIB_shadow is set, but this command requires the live cluster',
      );
    const found = yield* readCrmResourceInstances(resourceCall);
    if (!found.ok) return found.fault;
    const refusal = refusalOf(resourceCall, task, found.value);
    if (refusal !== undefined) return refusal;
    const { xmlId: id = '', agent = NO_AGENT } = found.value.instances[0] ?? {};
    const depth = level ? { level: Number(level) } : {};
    const overrides = parameterOverrides(resourceCall.options.words);
    const all = { ...unconfiguredParameters(call, found.value), ...overrides };
    const extra = { ...depth, ...(Object.keys(all).length > 0 && { overrides: all }) };
    const answer = yield* ask('resource.run', { resource: id, task, ...extra, user: call.user });
    if (!answer.ok)
      return crmResourceFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
    const action = { action: name, agent, resource: id, overrides, end: answer.value };
    return agentActionResult(call, action, isXmlWanted(resourceCall));
  };
}

/** Returns an error if the resource is not a primitive or if running the agent would be unsafe. */
function refusalOf(
  { call, options }: CrmResourceCall,
  task: string,
  { name, instances }: CrmResourceInstances,
): ToolResult | undefined {
  const [resource] = instances;
  if (resource?.variant !== 'primitive') {
    const words = `${name} has no agent of its own: specify one of its primitives`;
    return crmResourceFailure(call, CRM_EXIT.unsupported, words);
  }
  if (!RISKY.has(task) || resource.number !== undefined || options.has('force')) return undefined;
  const elsewhere = resource.active.find((node) => node.name !== call.node.name);
  if (elsewhere === undefined) return undefined;
  const words = `${name} is active on ${elsewhere.name}: a second instance here may corrupt its data; stop it first, or use --force`;
  return crmResourceFailure(call, CRM_EXIT.unsafe, words);
}

/** Returns the parameters from the environment that the configuration does not set. */
function unconfiguredParameters(
  call: ToolCall,
  { cluster, instances: [resource] }: CrmResourceInstances,
): Readonly<Record<string, string>> {
  if (resource?.agent === undefined) return {};
  const configured = instanceParameters(
    cluster,
    resource,
    cluster.nodeByName.get(call.node.name.toLowerCase()),
  );
  const pairs = Object.entries(environmentParameters(call, resource.agent));
  return Object.fromEntries(pairs.filter(([name]) => !configured.has(name)));
}
