/** `crmadmin`: shows which node is the DC and whether a node's controller responds (C5.8.4). */
import type { Cib } from '@holdfast/cib';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { readToolCib } from '../cib-source.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { findKnownNode, type KnownNode } from '../nodes.ts';
import type { ToolOptions } from '../options.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';

const OPTIONS = {
  status: { spelled: '-S --status', value: 'NODE', help: "a node's controller" },
  dc: { spelled: '-D --dc_lookup', help: 'show which node is the DC' },
  nodes: { spelled: '-N --nodes', value: '[TYPE]', help: 'list all nodes with their IDs' },
  pacemakerd: { spelled: '-P --pacemakerd', help: 'show the status of the local daemon' },
  timeout: { spelled: '-t --timeout', value: 'TIME', help: 'ignored; the response is immediate' },
  export: { spelled: '-B --bash-export', help: 'with --nodes: print shell export commands' },
  ipcName: { spelled: '-i --ipc-name', value: 'NAME' },
  quiet: { spelled: '-q --quiet', help: 'print only the result' },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

export const crmadmin = defineTool({
  summary: "query the cluster's controllers",
  options: OPTIONS,
  *run(call, options) {
    const command = options.last('status', 'dc', 'nodes', 'pacemakerd');
    if (command === undefined)
      return toolFailure(call, CRM_EXIT.usage, 'specify a query, such as crmadmin --dc_lookup');
    const read = yield* readToolCib(call);
    if (!read.ok) return read.fault;
    const { cib } = read.value;
    switch (command) {
      case 'dc':
        return dcResult(call, options, cib);
      case 'nodes':
        return toolSuccess(nodesText(options, cib));
      case 'pacemakerd':
        return toolSuccess(
          options.has('quiet') ? 'running\n' : "Status of pacemakerd: 'running'\n",
        );
      case 'status':
        return yield* controllerStatus(call, options, cib);
    }
  },
});

function dcResult(call: ToolCall, options: Options, { dc }: Cib): ToolResult {
  if (dc === undefined) return toolFailure(call, CRM_EXIT.noDc, 'the cluster currently has no DC');
  return toolSuccess(options.has('quiet') ? `${dc}\n` : `Designated Controller is: ${dc}\n`);
}

function nodesText(options: Options, { configuration }: Cib): string {
  const type = options.text('nodes') ?? 'cluster,guest,remote,all';
  const line = ({ id, name }: KnownNode, kind: string): string => {
    if (options.has('export')) return `export ${name}=${id}\n`;
    return options.has('quiet') ? `${name}\n` : `${kind} node: ${name} (${id})\n`;
  };
  const lines = configuration.nodes
    .map((node) => ({ node, kind: node.kind === 'remote' ? 'remote' : 'cluster' }))
    .filter(({ kind }) => type.includes(kind) || type.includes('all'))
    .map(({ node, kind }) => line(node, kind));
  return lines.join('');
}

const STATES: Readonly<Record<string, string>> = {
  idle: 'S_IDLE',
  scheduling: 'S_POLICY_ENGINE',
  transition: 'S_TRANSITION_ENGINE',
  joining: 'S_INTEGRATION',
  waiting: 'S_PENDING',
};

/** Shows the state of a node's controller. DRBD's handlers expect the line to end in `: ok`. */
function* controllerStatus(call: ToolCall, options: Options, cib: Cib): ToolSteps<ToolResult> {
  const name = options.text('status') ?? '';
  const node = findKnownNode(cib, name);
  const state = cib.status.nodes.find((each) => each.name === node?.name);
  if (node === undefined || state?.inCluster !== true || state.daemonOnline !== true)
    return toolFailure(call, CRM_EXIT.timeout, `the controller on ${name} is not responding`);
  let word = 'S_NOT_DC';
  if (node.name === cib.dc) {
    const answer = yield* ask('cluster.status', {});
    if (!answer.ok)
      return toolFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
    word = STATES[answer.value.controller] ?? 'S_IDLE';
  }
  return toolSuccess(
    options.has('quiet') ? `${word}\n` : `Controller on ${node.name} in state ${word}: ok\n`,
  );
}
