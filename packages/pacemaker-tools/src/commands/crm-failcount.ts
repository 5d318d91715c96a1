/** `crm_failcount`: the fail count of a resource on a node (C4.8.8). */
import { formatScore, parseDurationLeniently, score } from '@holdfast/base';
import { type Cib, parseCibScore } from '@holdfast/cib';
import { ask, type ToolCall } from '../call.ts';
import { cibFileOf, readToolCib } from '../cib/source.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { findKnownNode, targetNodeName } from '../nodes.ts';
import type { ToolOptions } from '../options.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';
import { transientNames, transientValue } from '../attributes/transient.ts';

const OPTIONS = {
  query: { spelled: '-G --query --get-value', help: 'show the fail count' },
  delete: { spelled: '-D --delete --delete-attr', help: 'clear the failures' },
  resource: { spelled: '-r --resource --resource-id', value: 'RESOURCE', help: 'resource name' },
  operation: { spelled: '-n --operation', value: 'NAME', help: 'limit to this operation' },
  interval: {
    spelled: '-I --interval',
    value: 'TIME',
    help: 'limit to the operation with this interval',
  },
  node: { spelled: '-N --node -U --uname', value: 'NODE', help: 'default: this node' },
  quiet: { spelled: '-q --quiet -Q', help: 'print only the number' },
} as const;

export const crmFailcount = defineTool({
  summary: "query or clear a resource's fail count",
  options: OPTIONS,
  *run(call, options) {
    const resource = options.text('resource');
    const command = options.last('query', 'delete');
    if (resource === undefined) return toolFailure(call, CRM_EXIT.usage, 'resource name required');
    if (command === undefined)
      return toolFailure(call, CRM_EXIT.usage, 'specify --query or --delete');
    const read = yield* readToolCib(call);
    if (!read.ok) return read.fault;
    const target = targetNodeName(call, options.text('node'));
    const node = findKnownNode(read.value.cib, target);
    if (node === undefined) return toolFailure(call, CRM_EXIT.noSuch, `unknown node ${target}`);
    if (command === 'query') {
      const name = `fail-count-${resource}${operationKey(options)}`;
      const count = failures(read.value.cib, node.name, name);
      return toolSuccess(
        options.has('quiet') ? `${count}\n` : `scope=status  name=${name} value=${count}\n`,
      );
    }
    if (cibFileOf(call) !== undefined)
      return toolFailure(
        call,
        CRM_EXIT.unsupported,
        'CIB_file or CIB_shadow is set, but failures can be cleared only in the live cluster',
      );
    const forget = { resource, node: node.name, onlyFailed: true, user: call.user };
    const answer = yield* ask('resource.cleanup', { ...forget, ...operationOf(options) });
    return answer.ok ? toolSuccess('') : refusal(call, answer.fault);
  },
});

function refusal(
  call: ToolCall,
  fault: Parameters<typeof toolExitCodeOfFault>[0],
): ReturnType<typeof toolFailure> {
  return toolFailure(call, toolExitCodeOfFault(fault), fault.message);
}

type Operation = { readonly operation?: string; readonly intervalMs?: number };

function operationOf(options: ToolOptions<keyof typeof OPTIONS>): Operation {
  const operation = options.text('operation');
  if (operation === undefined) return {};
  return { operation, intervalMs: parseDurationLeniently(options.text('interval')) ?? 0 };
}

/** Returns the operation suffix, such as `#monitor_10000`, or an empty string for all operations. */
function operationKey(options: ToolOptions<keyof typeof OPTIONS>): string {
  const { operation, intervalMs = 0 } = operationOf(options);
  return operation === undefined ? '' : `#${operation}_${intervalMs}`;
}

/** Returns the fail count. If `name` does not specify an operation, returns the sum over all operations. */
function failures(cib: Cib, node: string, name: string): string {
  const isMeant = (each: string): boolean => each === name || each.startsWith(`${name}#`);
  const counts = transientNames(cib)
    .filter(isMeant)
    .map((each) => parseCibScore(transientValue(cib, node, each) ?? '0') ?? 0);
  return formatScore(score(counts.reduce<number>((sum, count) => sum + count, 0)));
}
