/** `attrd_updater`: transient attributes (C5.7). */
import { fail, ok, parseDurationLeniently, type Result } from '@holdfast/base';
import { newXmlElement } from '@holdfast/cib';
import type { RpcFault } from '@holdfast/ipc';
import { ATTRIBUTE_WAIT_OPTION } from '../attributes/scope.ts';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { findKnownNode, targetNodeName } from '../nodes.ts';
import type { ToolOptions } from '../options.ts';
import { OUTPUT_OPTIONS } from '../output.ts';
import { xmlResult } from '../pacemaker-result.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';
import { changeTransient } from '../attributes/transient.ts';

const OPTIONS = {
  name: { spelled: '-n --name', value: 'NAME', help: 'attribute name' },
  pattern: { spelled: '-P --pattern', value: 'REGEX', help: 'select all matching attributes' },
  update: { spelled: '-U --update -v', value: 'VALUE', help: 'set the value' },
  updateBoth: { spelled: '-B --update-both', value: 'VALUE', help: 'set the value and its delay' },
  updateDelay: { spelled: '-Y --update-delay', help: 'set only the delay' },
  query: { spelled: '-Q --query', help: 'show the value (default)' },
  delete: { spelled: '-D --delete', help: 'remove the value' },
  refresh: { spelled: '-R --refresh', help: 'apply all values now, ignoring their delay' },
  delay: {
    spelled: '-d --delay',
    value: 'TIME',
    help: 'apply a value only after it has been stable for this long',
  },
  node: { spelled: '-N --node', value: 'NODE', help: 'default: this node' },
  all: { spelled: '-A --all', help: 'show the values of all nodes' },
  private: { spelled: '-p --private', help: 'do not write the attribute to the CIB' },
  utilization: { spelled: '-z --utilization', help: "a node's capacity" },
  set: {
    spelled: '-s --set',
    value: 'SET',
    help: 'accepted; all transient attributes of a node are in one set',
  },
  lifetime: {
    spelled: '-l --lifetime -S --section',
    value: 'LIFETIME',
    help: 'the attribute is always transient, as in Pacemaker',
  },
  wait: ATTRIBUTE_WAIT_OPTION,
  quiet: { spelled: '-q --quiet', help: 'a change always prints nothing' },
  ...OUTPUT_OPTIONS,
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

const COMMANDS = ['update', 'updateBoth', 'updateDelay', 'query', 'delete', 'refresh'] as const;

export const attrdUpdater = defineTool({
  summary: 'query and change transient node attributes',
  options: OPTIONS,
  *run(call, options) {
    const command = options.last(...COMMANDS) ?? 'query';
    if (command === 'refresh') {
      const answer = yield* ask('attribute.refresh', { user: call.user });
      return answer.ok ? toolSuccess('') : refused(call, answer.fault);
    }
    const name = options.text('name');
    if (name === undefined && (command === 'query' || !options.has('pattern')))
      return toolFailure(call, CRM_EXIT.usage, 'specify the attribute with --name NAME');
    const node = yield* nodeOf(call, options);
    if (!node.ok) return node.fault;
    if (command === 'query') return yield* query(call, options, name ?? '', node.value);
    return yield* change(call, options, command, node.value);
  },
});

function refused(call: ToolCall, fault: RpcFault): ToolResult {
  return toolFailure(call, toolExitCodeOfFault(fault), fault.message);
}

/**
 * Returns the target node's name as it is known to the cluster. The CIB is consulted only if the target is not the
 * local node.
 */
function* nodeOf(call: ToolCall, options: Options): ToolSteps<Result<string, ToolResult>> {
  const target = targetNodeName(call, options.text('node'));
  if (target === call.node.name) return ok(target);
  const read = yield* ask('cib.read', {});
  if (!read.ok) return fail(refused(call, read.fault));
  const node = findKnownNode(read.value.cib, target);
  return node === undefined
    ? fail(toolFailure(call, CRM_EXIT.noSuch, `unknown node ${target}`))
    : ok(node.name);
}

/** Prints one line per node (C5.7.2). */
function* query(
  call: ToolCall,
  options: Options,
  name: string,
  node: string,
): ToolSteps<ToolResult> {
  const answer = yield* ask('attribute.query', { name });
  if (!answer.ok) return refused(call, answer.fault);
  const [found] = answer.value.attributes;
  if (found === undefined) {
    const words = `Could not query value of ${name}: attribute does not exist`;
    return toolFailure(call, CRM_EXIT.configuration, words);
  }
  const { values } = found;
  const shown = options.has('all') ? Object.entries(values) : [[node, values[node] ?? ''] as const];
  if (options.text('output') === 'xml')
    return xmlResult(
      call,
      shown.map(([host, value]) => newXmlElement('attribute', { name, value, host })),
    );
  return toolSuccess(
    shown.map(([host, value]) => `name="${name}" host="${host}" value="${value}"\n`).join(''),
  );
}

function* change(
  call: ToolCall,
  options: Options,
  command: 'update' | 'updateBoth' | 'updateDelay' | 'delete',
  node: string,
): ToolSteps<ToolResult> {
  const name = options.text('name');
  const pattern = options.text('pattern');
  const delay = options.text('delay');
  const delayMs = parseDurationLeniently(delay);
  if (delay !== undefined && delayMs === undefined)
    return toolFailure(call, CRM_EXIT.usage, `--delay ${delay}: expected a duration, such as 5s`);
  if (command === 'updateDelay' && delayMs === undefined)
    return toolFailure(call, CRM_EXIT.usage, 'specify the delay with --delay TIME');
  const value = command === 'delete' ? null : options.text(command);
  return yield* changeTransient(call, {
    ...(pattern === undefined ? { name: name ?? '' } : { pattern }),
    node,
    ...(value === undefined ? {} : { value }),
    ...(delayMs === undefined ? {} : { delayMs, delaysNewOnly: command === 'update' }),
    ...(options.has('private') ? { isPrivate: true } : {}),
    ...(options.has('utilization') ? { isUtilization: true } : {}),
  });
}
