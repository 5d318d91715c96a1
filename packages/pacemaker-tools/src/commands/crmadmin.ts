/** `crmadmin`: shows which node is the DC and whether a node's controller responds (C5.8.4). */
import { type Cib, newXmlElement, type XmlElement } from '@holdfast/cib';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { readToolCib } from '../cib/source.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { pacemakerdElement } from '../monitor/xml.ts';
import { findKnownNode } from '../nodes.ts';
import type { ToolOptions } from '../options.ts';
import { OUTPUT_OPTIONS } from '../output.ts';
import { xmlResult } from '../pacemaker-result.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';

const OPTIONS = {
  status: { spelled: '-S --status', value: 'NODE', help: "a node's controller" },
  dc: { spelled: '-D --dc_lookup', help: 'show which node is the DC' },
  nodes: { spelled: '-N --nodes', value: '[TYPE]', help: 'list all nodes with their IDs' },
  pacemakerd: { spelled: '-P --pacemakerd', help: 'show the status of the local daemon' },
  timeout: { spelled: '-t --timeout', value: 'TIME', help: 'stop waiting after this time' },
  export: { spelled: '-B --bash-export', help: 'with --nodes: print shell export commands' },
  ipcName: { spelled: '-i --ipc-name', value: 'NAME', help: 'accepted; connections need no name' },
  quiet: { spelled: '-q --quiet', help: 'print only the result' },
  ...OUTPUT_OPTIONS,
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

export const crmadmin = defineTool({
  summary: "query the cluster's controllers",
  options: OPTIONS,
  timeLimit: (options) => options.text('timeout'),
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
        return nodesResult(call, options, cib);
      case 'pacemakerd':
        return shown(call, options, {
          text: "Status of pacemakerd: 'running'",
          brief: 'running',
          xml: pacemakerdElement(new Date(call.nowMs)),
        });
      case 'status':
        return yield* controllerStatus(call, options, cib);
    }
  },
});

function dcResult(call: ToolCall, options: Options, { dc }: Cib): ToolResult {
  if (dc === undefined) return toolFailure(call, CRM_EXIT.noDc, 'the cluster currently has no DC');
  const xml = newXmlElement('dc', { node_name: dc });
  return shown(call, options, { text: `Designated Controller is: ${dc}`, brief: dc, xml });
}

/** One result in each format. */
type Formats = { readonly text: string; readonly brief: string; readonly xml: XmlElement };

function shown(call: ToolCall, options: Options, { text, brief, xml }: Formats): ToolResult {
  if (options.text('output') === 'xml') return xmlResult(call, [xml]);
  const lines = options.has('quiet') ? brief : text;
  return toolSuccess(lines === '' ? '' : `${lines}\n`);
}

function nodesResult(call: ToolCall, options: Options, { configuration }: Cib): ToolResult {
  const wanted = options.text('nodes') ?? 'all';
  const nodes = configuration.nodes
    .map(({ id, name, kind }) => ({ type: kind === 'remote' ? 'remote' : 'cluster', name, id }))
    .filter(({ type }) => wanted.includes(type) || wanted.includes('all'));
  const lines = (line: (node: (typeof nodes)[number]) => string): string =>
    nodes
      .map((node) => (options.has('export') ? `export ${node.name}=${node.id}` : line(node)))
      .join('\n');
  const elements = nodes.map((node) => newXmlElement('node', node));
  return shown(call, options, {
    text: lines(({ type, name, id }) => `${type} node: ${name} (${id})`),
    brief: lines(({ name }) => name),
    xml: newXmlElement('nodes', {}, elements),
  });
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
  return shown(call, options, {
    text: `Controller on ${node.name} in state ${word}: ok`,
    brief: word,
    xml: newXmlElement('crmd', { node_name: node.name, state: word, result: 'ok' }),
  });
}
