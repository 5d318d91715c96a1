/** `corosync-cfgtool`: shows the state of the links, and reloads corosync.conf. */
import type { ConfNode, CorosyncConf } from '@holdfast/corosync-conf';
import type { ClusterStatus } from '@holdfast/ipc';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import type { ToolOptions } from '../options.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';

const OPTIONS = {
  status: { spelled: '-s', help: 'show the state of each link' },
  brief: { spelled: '-b', help: 'with -s: one character for each node (3: connected, n: local)' },
  only: {
    spelled: '-i',
    value: 'LINK',
    help: 'with -s: only the link with this number or address',
  },
  nodes: { spelled: '-n', help: 'show the reachable nodes and their links' },
  addresses: { spelled: '-a', value: 'NODEID', help: "show a node's addresses" },
  reload: { spelled: '-R', help: 'reload corosync.conf on all members' },
  reopen: { spelled: '-L', refusal: 'send SIGHUP to holdfastd, as its logrotate file does' },
  kill: { spelled: '-k', value: 'NODEID', refusal: 'use "crm node fence"' },
  halt: { spelled: '-H', refusal: 'use "crm cluster stop"' },
  force: { spelled: '--force', refusal: 'use "crm --force cluster stop"' },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

type Ring = { readonly conf: CorosyncConf; readonly status: ClusterStatus };

export const corosyncCfgtool = defineTool({
  summary: 'show the state of the links, and reload corosync.conf',
  options: OPTIONS,
  *run(call, options) {
    const command = options.last('status', 'nodes', 'addresses', 'reload');
    if (command === undefined) return toolFailure(call, CRM_EXIT.usage, 'specify -s, -n, -a or -R');
    if (command === 'reload') return yield* reload(call);
    const status = yield* ask('cluster.status', {});
    if (!status.ok)
      return toolFailure(call, toolExitCodeOfFault(status.fault), status.fault.message);
    const ring = { conf: yield* ask('conf.read', {}), status: status.value };
    if (command === 'addresses') return addressesOf(call, ring, options.text('addresses') ?? '');
    const lines = command === 'nodes' ? nodeLines(ring) : linkLines(ring, options);
    if (lines === undefined)
      return toolFailure(call, CRM_EXIT.error, `there is no link ${options.text('only') ?? ''}`);
    const title = `Local node ID ${status.value.nodeId}, transport knet`;
    return toolSuccess([title, ...lines, ''].join('\n'));
  },
});

function* reload(call: ToolCall): ToolSteps<ToolResult> {
  const answer = yield* ask('corosync.reload', { dry: false, user: call.user });
  if (!answer.ok) return toolFailure(call, CRM_EXIT.error, answer.fault.message);
  const stderr = answer.value.changes
    .filter(({ effect }) => effect === 'restart')
    .map(({ key }) => `${call.program}: the change of ${key} requires a restart of holdfastd\n`)
    .join('');
  return { ...toolSuccess('Reloading corosync.conf...\nDone\n'), stderr };
}

function addressesOf(call: ToolCall, { conf }: Ring, id: string): ToolResult {
  const node = conf.nodes.find((each) => each.id === Number(id));
  if (node !== undefined) return toolSuccess(`${node.addresses.join(' ')}\n`);
  return toolFailure(call, CRM_EXIT.error, `no node has the ID ${id}`);
}

function isConnected({ status }: Ring, { name }: ConfNode, link: number): boolean {
  const { links, members } = status.ring;
  const found = links.find((each) => each.node === name && each.link === link);
  // With a transport that has no link monitoring, membership is the only evidence.
  return found === undefined ? members.includes(name) : found.state === 'up';
}

/** Returns this node's address on each link. */
function localLinks({ conf, status }: Ring): readonly (readonly [link: number, address: string])[] {
  const addresses = conf.nodes.find(({ id }) => id === status.nodeId)?.addresses ?? [];
  return [...addresses.entries()];
}

const LINK_STATES = { localhost: 'n', connected: '3', disconnected: '1' } as const;

/** Returns undefined if `-i` names no link. */
function linkLines(ring: Ring, options: Options): readonly string[] | undefined {
  const only = options.text('only');
  const links = localLinks(ring).filter(
    ([link, address]) => only === undefined || only === address || only === String(link),
  );
  if (links.length === 0) return undefined;
  const nodes = [...ring.conf.nodes].sort((a, b) => a.id - b.id);
  return links.flatMap(([link, address]) => {
    const stateOf = (node: ConfNode): keyof typeof LINK_STATES => {
      if (node.id === ring.status.nodeId) return 'localhost';
      return isConnected(ring, node, link) ? 'connected' : 'disconnected';
    };
    const states = options.has('brief')
      ? [`\tstatus\t= ${nodes.map((node) => LINK_STATES[stateOf(node)]).join('')}`]
      : [
          '\tstatus:',
          ...nodes.map((node) => `\t\tnodeid: ${String(node.id).padStart(10)}:\t${stateOf(node)}`),
        ];
    return [`LINK ID ${link} udp`, `\taddr\t= ${address}`, ...states];
  });
}

function nodeLines(ring: Ring): readonly string[] {
  const links = localLinks(ring);
  return ring.conf.nodes
    .filter(({ id }) => id !== ring.status.nodeId)
    .filter((node) => links.some(([link]) => isConnected(ring, node, link)))
    .flatMap((node) => [
      `nodeid: ${node.id} reachable`,
      ...links.map(([link, address]) => {
        const state = isConnected(ring, node, link) ? 'enabled connected' : 'enabled';
        return `   LINK: ${link} udp (${address}->${node.addresses[link] ?? ''}) ${state}`;
      }),
      '',
    ]);
}
