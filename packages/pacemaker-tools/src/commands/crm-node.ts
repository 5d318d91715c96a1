/** `crm_node`: shows the local node's identity and the cluster membership (C5.8.1). */
import type { Cib } from '@holdfast/cib';
import type { ToolCall, ToolResult, ToolSteps } from '../call.ts';
import { readToolCib } from '../cib/source.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { findKnownNode, isCibMember, targetNodeName } from '../nodes.ts';
import type { ToolOptions } from '../options.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';

const OPTIONS = {
  id: { spelled: '-i --cluster-id', help: "show this node's ID" },
  list: { spelled: '-l --list', help: 'list all nodes and their membership state' },
  name: { spelled: '-n --name', help: "show this node's name" },
  partition: { spelled: '-p --partition', help: 'list the members of this partition' },
  quorum: { spelled: '-q --quorum', help: 'print 1 if quorate, otherwise 0' },
  nameForId: {
    spelled: '-N --name-for-id',
    value: 'ID',
    help: 'show the name of the node with this ID',
  },
  remove: {
    spelled: '-R --remove',
    value: 'NAME',
    help: 'remove a node that has left the cluster',
  },
  force: { spelled: '-f --force', help: 'required with --remove' },
  quiet: { spelled: '-Q --quiet', help: 'the output is always only the result' },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

export const crmNode = defineTool({
  summary: "show this node's name, the members and quorum",
  options: OPTIONS,
  *run(call, options) {
    const command = options.last(
      'id',
      'list',
      'name',
      'partition',
      'quorum',
      'nameForId',
      'remove',
    );
    if (command === undefined)
      return toolFailure(call, CRM_EXIT.usage, 'specify what to show, such as crm_node --name');
    const isNamed = command === 'name' && 'OCF_RESKEY_CRM_meta_on_node' in call.environment;
    if (call.unreachable !== undefined && !isNamed)
      return toolFailure(call, CRM_EXIT.disconnected, call.unreachable);
    if (command === 'name') return toolSuccess(`${targetNodeName(call, undefined)}\n`);
    if (command === 'id') return toolSuccess(`${call.node.id}\n`);
    const read = yield* readToolCib(call);
    if (!read.ok) return read.fault;
    return yield* answer(call, options, { command, cib: read.value.cib });
  },
});

/** Commands that need the CIB. */
type Command = 'list' | 'partition' | 'quorum' | 'nameForId' | 'remove';

function* answer(
  call: ToolCall,
  options: Options,
  { command, cib }: { readonly command: Command; readonly cib: Cib },
): ToolSteps<ToolResult> {
  switch (command) {
    case 'list':
      return toolSuccess(listText(cib));
    case 'partition':
      return toolSuccess(`${memberNames(cib).join(' ')} \n`);
    case 'quorum':
      return toolSuccess(cib.quorate ? '1\n' : '0\n');
    case 'remove':
      return removeNode(call, options, cib);
    case 'nameForId': {
      const id = options.text('nameForId');
      const node = cib.configuration.nodes.find((each) => each.id === id);
      if (node !== undefined) return toolSuccess(`${node.name}\n`);
      return { code: CRM_EXIT.noHost, stdout: '', stderr: 'Node is not known to cluster\n' };
    }
  }
}

function memberNames(cib: Cib): readonly string[] {
  const members = cib.configuration.nodes.filter(({ name }) => isCibMember(cib, name));
  return members.map(({ name }) => name);
}

function listText(cib: Cib): string {
  const lines = cib.configuration.nodes.map(
    ({ id, name }) => `${id} ${name} ${isCibMember(cib, name) ? 'member' : 'lost'}\n`,
  );
  return lines.join('');
}

/** Handles `--remove`. Nodes and their votes are defined by corosync.conf, so an unknown node needs no removal. */
function removeNode(call: ToolCall, options: Options, cib: Cib): ToolResult {
  const name = options.text('remove') ?? '';
  if (!options.has('force'))
    return toolFailure(call, CRM_EXIT.usage, `removing ${name} requires --force; nothing was done`);
  const known = findKnownNode(cib, name);
  if (known === undefined) return toolSuccess('');
  const way = `remove it from corosync.conf, then use crm node delete ${known.name}`;
  return toolFailure(call, CRM_EXIT.unsafe, `${known.name} is a node of this cluster: ${way}`);
}
