/** Clears failures and injects a simulated failure (C4.7, C4.8.6). */
import { fail, ok, parseDuration, type Result } from '@holdfast/base';
import { type ClusterNode, everyResourcePart, topAncestorOf } from '@holdfast/status';
import { ask, type ToolResult, type ToolSteps } from '../call.ts';
import { cibFileOf } from '../cib/source.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { toolFailure, toolSuccess } from '../tool.ts';
import { awaitCleanupProbes } from './probes.ts';
import { type CrmResourceChoice, readCrmResourceChoice, readCrmResourceInstances } from './read.ts';
import {
  crmResourceNotFound,
  crmResourceFailure,
  type CrmResourceCall,
  type CrmResourceVerb,
} from './verb.ts';

/** `--cleanup`: clears failures. Resources that have not failed are not probed again. */
export const crmResourceCleanup: CrmResourceVerb = function* (resourceCall) {
  const operation = operationOf(resourceCall);
  if (!operation.ok) return operation.fault;
  return yield* forget(resourceCall, { ...operation.value, onlyFailed: true });
};

/** `--refresh`: clears the entire history, so that the resource is probed on every node. */
export const crmResourceRefresh: CrmResourceVerb = function* (resourceCall) {
  const { call, options } = resourceCall;
  if (options.has('operation'))
    return toolFailure(
      call,
      CRM_EXIT.usage,
      '--operation is valid with --cleanup, not with --refresh',
    );
  return yield* forget(resourceCall, {});
};

type Extent = {
  readonly operation?: string;
  readonly intervalMs?: number;
  readonly onlyFailed?: boolean;
};

function operationOf({ call, options }: CrmResourceCall): Result<Extent, ToolResult> {
  const operation = options.text('operation');
  const interval = options.text('interval');
  if (operation === undefined) {
    if (interval === undefined) return ok({});
    return fail(toolFailure(call, CRM_EXIT.usage, '--interval requires --operation'));
  }
  const length = parseDuration(interval ?? '0');
  if (length.ok) return ok({ operation, intervalMs: length.value });
  const words = `--interval must be a duration such as 10s, not ${interval ?? ''}`;
  return fail(toolFailure(call, CRM_EXIT.usage, words));
}

function* forget(resourceCall: CrmResourceCall, extent: Extent): ToolSteps<ToolResult> {
  const { call } = resourceCall;
  if (cibFileOf(call) !== undefined)
    return toolFailure(
      call,
      CRM_EXIT.unsupported,
      'CIB_file or CIB_shadow is set, but failures can be cleared only in the live cluster',
    );
  const found = yield* readCrmResourceChoice(resourceCall);
  if (!found.ok) return found.fault;
  const node = findNode(resourceCall, found.value);
  if (!node.ok) return node.fault;
  const { name, read } = found.value;
  const names = cleanedPrimitives(resourceCall, found.value);
  for (const resource of name === undefined ? [undefined] : names) {
    const answer = yield* ask('resource.cleanup', {
      ...extent,
      ...(resource === undefined ? {} : { resource }),
      ...(node.value === undefined ? {} : { node: node.value.name }),
      user: call.user,
    });
    if (!answer.ok)
      return crmResourceFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
  }
  const probed = yield* awaitCleanupProbes({
    before: read.cib.status.nodes,
    resources: name === undefined ? undefined : names,
    node: node.value?.name,
    nowMs: call.nowMs,
  });
  if (!probed.ok)
    return crmResourceFailure(call, toolExitCodeOfFault(probed.fault), probed.fault.message);
  return toolSuccess(`${cleanedText(found.value, names, node.value)}${repliesText(probed.value)}`);
}

/** The failure of a part affects its whole group, clone or bundle, unless the command is forced. */
function cleanedPrimitives(
  { options }: CrmResourceCall,
  { instances }: CrmResourceChoice,
): readonly string[] {
  const meant = options.has('force') ? instances : instances.map(topAncestorOf);
  const primitives = everyResourcePart(meant).filter(({ variant }) => variant === 'primitive');
  return [...new Set(primitives.map(({ xmlId }) => xmlId))];
}

function findNode(
  { call, options }: CrmResourceCall,
  { cluster }: CrmResourceChoice,
): Result<ClusterNode | undefined, ToolResult> {
  const wanted = options.text('node');
  const node = wanted === undefined ? undefined : cluster.nodeByName.get(wanted.toLowerCase());
  return wanted !== undefined && node === undefined
    ? fail(crmResourceNotFound(call, 'Node', wanted))
    : ok(node);
}

function cleanedText(
  { cluster, name }: CrmResourceChoice,
  resources: readonly string[],
  node: ClusterNode | undefined,
): string {
  if (name === undefined) return `Cleaned up all resources on ${node?.name ?? 'all nodes'}\n`;
  const nodes = node === undefined ? cluster.nodes.filter(isMemberOnline) : [node];
  const lines = resources.flatMap((each) =>
    nodes.map((on) => `Cleaned up ${each} on ${on.name}\n`),
  );
  return lines.join('');
}

function isMemberOnline(node: { readonly kind: string; readonly isOnline: boolean }): boolean {
  return node.kind === 'member' && node.isOnline;
}

function repliesText(count: number): string {
  if (count === 0) return '';
  const replies = count === 1 ? '1 reply' : `${count} replies`;
  const lines = Array.from({ length: count }, (_, at) => (at === count - 1 ? ' (done)' : ''));
  return `Waiting for ${replies} from the controller\n${lines.map((end) => `... got reply${end}\n`).join('')}`;
}

/** `--fail`: recovers the resource as if a monitor operation had failed. */
export const crmResourceFail: CrmResourceVerb = function* (resourceCall) {
  const { call } = resourceCall;
  if (cibFileOf(call) !== undefined)
    return toolFailure(
      call,
      CRM_EXIT.unsupported,
      'CIB_file or CIB_shadow is set, but this command requires the live cluster',
    );
  const found = yield* readCrmResourceInstances(resourceCall);
  if (!found.ok) return found.fault;
  const { name, instances } = found.value;
  const [resource] = instances;
  const node = findNode(resourceCall, found.value);
  if (!node.ok) return node.fault;
  if (node.value === undefined)
    return toolFailure(call, CRM_EXIT.usage, 'specify the node, as in --fail -r web --node haone');
  if (resource?.variant !== 'primitive')
    return toolFailure(
      call,
      CRM_EXIT.usage,
      `${name} is not a primitive: specify which of its primitives should fail`,
    );
  const params = { resource: resource.xmlId, node: node.value.name, user: call.user };
  const answer = yield* ask('resource.fail', params);
  if (!answer.ok)
    return crmResourceFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
  return toolSuccess(repliesText(1));
};
