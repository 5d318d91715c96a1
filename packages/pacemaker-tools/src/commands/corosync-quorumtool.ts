/** `corosync-quorumtool`: shows votes and members to administrators and to programs such as Galera. */
import type { ConfNode, CorosyncConf } from '@holdfast/corosync-conf';
import type { ClusterStatus } from '@holdfast/ipc';
import { statusTimeText } from '@holdfast/status';
import { ask, type ToolCall } from '../call.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import type { ToolOptions } from '../options.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';

const OPTIONS = {
  status: {
    spelled: '-s',
    help: 'show votes, quorum and members (default); exit code 2 without quorum',
  },
  list: { spelled: '-l', help: 'list only the members' },
  parsable: { spelled: '-p', help: 'include a column for the quorum device' },
  hexadecimal: { spelled: '-H', help: 'show node IDs in hexadecimal' },
  addresses: { spelled: '-i', help: 'show addresses instead of names' },
  order: { spelled: '-o', value: 'a|n|i', help: 'sort by address, name or ID' },
  all: { spelled: '-a', help: 'with -i: show the addresses of all links' },
  expected: { spelled: '-e', value: 'VOTES', help: 'set the expected votes' },
  votes: { spelled: '-v', value: 'VOTES' },
  node: { spelled: '-n', value: 'NODEID', qualifies: '-v' },
  monitor: { spelled: '-m', refusal: 'use "watch corosync-quorumtool"' },
  forget: { spelled: '-f' },
  version: { spelled: '-V --version', help: 'show the version' },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

const NOT_QUORATE = 2;

export const corosyncQuorumtool = defineTool({
  summary: 'show votes and quorum',
  options: OPTIONS,
  *run(call, options) {
    if (options.last('votes', 'forget') !== undefined)
      return toolFailure(
        call,
        CRM_EXIT.error,
        'votes are configured in corosync.conf; edit it, then use crm corosync reload',
      );
    const order = options.text('order') ?? 'a';
    if (!Object.hasOwn(SORT_KEYS, order))
      return toolFailure(call, CRM_EXIT.error, `-o must be a, n or i, not ${order}`);
    const expected = options.text('expected');
    if (expected !== undefined) {
      if (!/^[1-9]\d{0,5}$/.test(expected))
        return toolFailure(call, CRM_EXIT.error, `-e ${expected}: expected a positive integer`);
      const set = { votes: Number(expected), user: call.user };
      const answer = yield* ask('quorum.expect', set);
      return answer.ok ? toolSuccess('') : toolFailure(call, CRM_EXIT.error, answer.fault.message);
    }
    const status = yield* ask('cluster.status', {});
    if (!status.ok)
      return toolFailure(call, toolExitCodeOfFault(status.fault), status.fault.message);
    const conf = yield* ask('conf.read', {});
    const members = memberText(options, conf, status.value);
    if (options.last('status', 'list') === 'list') return toolSuccess(`\n${members}`);
    const text = `${quorumText(call, conf, status.value)}\n${members}`;
    return { ...toolSuccess(text), code: status.value.quorum.quorate ? CRM_EXIT.ok : NOT_QUORATE };
  },
});

function quorumText(
  { nowMs }: ToolCall,
  { quorum: { provider = 'corosync_votequorum' } }: CorosyncConf,
  { nodeId, ring, quorum }: ClusterStatus,
): string {
  const { quorate, expectedVotes, totalVotes, needed, flags } = quorum;
  const rows: readonly (readonly [string, string | number])[] = [
    ['Date', statusTimeText(new Date(nowMs))],
    ['Quorum provider', provider],
    ['Nodes', ring.members.length],
    ['Node ID', nodeId],
    ['Ring ID', ring.id],
    ['Quorate', quorate ? 'Yes' : 'No'],
  ];
  const votes: readonly (readonly [string, string | number])[] = [
    ['Expected votes', expectedVotes],
    ['Highest expected', expectedVotes],
    ['Total votes', totalVotes],
    ['Quorum', `${needed} ${quorate ? '' : 'Activity blocked'} `.replace(/ed $/, 'ed')],
    ['Flags', `${flags.join(' ')} `],
  ];
  return `${heading('Quorum information')}${table(rows)}\n${heading('Votequorum information')}${table(votes)}`;
}

function heading(text: string): string {
  return `${text}\n${'-'.repeat(text.length)}\n`;
}

function table(rows: readonly (readonly [string, string | number])[]): string {
  return rows.map(([name, value]) => `${`${name}:`.padEnd(18)}${value}\n`).join('');
}

function memberText(options: Options, conf: CorosyncConf, status: ClusterStatus): string {
  const { ring, nodeId } = status;
  const hasDevice = options.has('parsable') || status.quorum.device !== null;
  const members = conf.nodes.filter(({ name }) => ring.members.includes(name));
  const label = ({ name, addresses }: ConfNode): string =>
    options.has('addresses')
      ? addresses.slice(0, options.has('all') ? undefined : 1).join(', ')
      : name;
  const line = (node: ConfNode): string => {
    const hex = `0x${node.id.toString(16).padStart(8, '0')}`;
    const id = options.has('hexadecimal') ? hex : String(node.id).padStart(10);
    const votes = String(node.votes).padStart(11);
    const device = hasDevice ? 'NR'.padStart(11) : '';
    return `${id}${votes}${device} ${label(node)}${node.id === nodeId ? ' (local)' : ''}\n`;
  };
  const sortKey = SORT_KEYS[options.text('order') ?? 'a'] ?? (() => '');
  const sorted = members.sort((a, b) =>
    sortKey(a).localeCompare(sortKey(b), 'en', { numeric: true }),
  );
  const columns = `    Nodeid      Votes${hasDevice ? '    Qdevice' : ''} Name\n`;
  return `${heading('Membership information')}${columns}${sorted.map(line).join('')}`;
}

const SORT_KEYS: Readonly<Record<string, (node: ConfNode) => string>> = {
  a: ({ addresses }) => addresses[0] ?? '',
  n: ({ name }) => name,
  i: ({ id }) => String(id),
};
