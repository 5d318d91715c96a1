/**
 * `corosync-cmapctl`: presents corosync.conf and the membership as cmap keys for programs that read them, such as
 * `fence_scsi`.
 */
import { fail, ok, type Result } from '@holdfast/base';
import { type ConfNode, type CorosyncConf, waitsForAllNodes } from '@holdfast/corosync-conf';
import type { ClusterStatus } from '@holdfast/ipc';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';

type Value = readonly [type: 'str' | 'u8' | 'u32' | 'u64', value: string | number];

/** The only key that can be set. `pcs quorum unblock` uses it. */
const CANCEL_WAIT = 'quorum.cancel_wait_for_all u8 1';

export const corosyncCmapctl = defineTool({
  summary: 'show corosync.conf settings and the membership as keys',
  options: {
    get: { spelled: '-g', help: 'match keys exactly (default: match by prefix)' },
    quiet: { spelled: '-q', help: 'print only the values' },
    map: { spelled: '-m', value: 'MAP', help: 'icmap (default), or stats for links and counters' },
    binary: { spelled: '-b', help: 'all values are always shown, because none is binary' },
    set: { spelled: '-s', help: `with "${CANCEL_WAIT}": stop waiting for absent nodes` },
    remove: { spelled: '-d' },
    removeAll: { spelled: '-D' },
    load: { spelled: '-p', value: 'FILE' },
    clear: { spelled: '-C', value: '[WHICH]', refusal: 'counters start at zero with the daemon' },
    track: { spelled: '-t', refusal: 'query the key periodically' },
    trackAll: { spelled: '-T', refusal: 'query the keys periodically' },
  },
  *run(call, options) {
    const change = options.last('set', 'remove', 'removeAll', 'load');
    if (change !== undefined)
      return yield* changeKey(call, change === 'set' ? options.words.join(' ') : '');
    const read = yield* readMap(call, options.text('map') ?? 'icmap');
    if (!read.ok) return read.fault;
    const keys = new Map(read.value);
    const isExact = options.has('get');
    const missing = isExact ? options.words.find((word) => !keys.has(word)) : undefined;
    if (missing !== undefined)
      return toolFailure(call, CRM_EXIT.error, `Can't get key ${missing}. Error CS_ERR_NOT_EXIST`);
    const isMeant = (key: string): boolean =>
      options.words.length === 0 ||
      options.words.some((word) => (isExact ? key === word : key.startsWith(word)));
    const lines = [...keys]
      .filter(([key]) => isMeant(key))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, [type, value]]) =>
        options.has('quiet') ? `${value}\n` : `${key} (${type}) = ${value}\n`,
      );
    return {
      ...toolSuccess(lines.join('')),
      code: lines.length === 0 ? CRM_EXIT.error : CRM_EXIT.ok,
    };
  },
});

type Keys = readonly (readonly [key: string, value: Value])[];

function* changeKey(call: ToolCall, setting: string): ToolSteps<ToolResult> {
  if (setting !== CANCEL_WAIT) {
    const sentence = 'keys are read-only; edit corosync.conf, then use crm corosync reload';
    return toolFailure(call, CRM_EXIT.error, sentence);
  }
  const answer = yield* ask('quorum.unblock', { user: call.user });
  return answer.ok ? toolSuccess('') : toolFailure(call, CRM_EXIT.error, answer.fault.message);
}

function* readMap(call: ToolCall, map: string): ToolSteps<Result<Keys, ToolResult>> {
  if (!['default', 'icmap', 'stats'].includes(map))
    return fail(toolFailure(call, CRM_EXIT.error, `-m must be icmap or stats, not ${map}`));
  const status = yield* ask('cluster.status', {});
  if (!status.ok)
    return fail(toolFailure(call, toolExitCodeOfFault(status.fault), status.fault.message));
  const conf = yield* ask('conf.read', {});
  if (map === 'stats') return ok(statisticsKeys(conf, status.value));
  return ok([...confKeys(conf, call.node.id), ...runtimeKeys(conf, status.value)]);
}

/** Corosync's names for the ring's counters that mean the same in both. */
const SRP_COUNTERS: Readonly<Record<string, string>> = {
  messagesSent: 'mcast_tx',
  messagesReceived: 'mcast_rx',
  retransmitted: 'mcast_retx',
  tokenLosses: 'operational_token_lost',
  gathers: 'gather_entered',
  commits: 'commit_entered',
  rings: 'operational_entered',
  rotationMsMean: 'mtt_rx_token',
};

/** Returns the state of the links under knet's names, and every counter of the ring under `stats.holdfast`. */
function statisticsKeys({ nodes }: CorosyncConf, { ring, counters }: ClusterStatus): Keys {
  const links = ring.links.flatMap(({ node, link, state, downs, rttMs }): Keys => {
    const id = nodes.find(({ name }) => name === node)?.id ?? 0;
    const prefix = `stats.knet.node${id}.link${link}`;
    return [
      [`${prefix}.connected`, ['u8', Number(state === 'up')]],
      [`${prefix}.enabled`, ['u8', 1]],
      [`${prefix}.down_count`, ['u32', downs]],
      // knet reports the one-way latency in microseconds.
      [`${prefix}.latency_ave`, ['u32', Math.round((rttMs ?? 0) * 500)]],
    ];
  });
  const counted = Object.entries(counters).flatMap(([name, count]): Keys => {
    const srp = SRP_COUNTERS[name];
    const names = [`stats.holdfast.${name}`, ...(srp === undefined ? [] : [`stats.srp.${srp}`])];
    return names.map((key) => [key, ['u64', Math.round(count)]]);
  });
  return [...links, ...counted];
}

/** Returns the keys for the settings in the file. Default values are included only for commonly needed keys. */
function confKeys({ totem, nodes, quorum }: CorosyncConf, self: number): Keys {
  const flag = (key: string, isSet: boolean): Keys => [[key, ['u8', Number(isSet)]]];
  const text = (key: string, value: string | undefined): Keys =>
    value === undefined ? [] : [[key, ['str', value]]];
  return [
    ['totem.version', ['u32', 2]],
    ...text('totem.cluster_name', totem.clusterName),
    ...text('totem.transport', totem.transport),
    ['nodelist.local_node_pos', ['u32', nodes.findIndex(({ id }) => id === self)]],
    ...nodes.flatMap(nodeKeys),
    ...text('quorum.provider', quorum.provider),
    ...flag('quorum.two_node', quorum.twoNode),
    ...flag('quorum.wait_for_all', waitsForAllNodes({ nodes, quorum })),
  ];
}

function nodeKeys({ id, name, addresses, votes }: ConfNode, position: number): Keys {
  const node = `nodelist.node.${position}`;
  return [
    [`${node}.name`, ['str', name]],
    [`${node}.nodeid`, ['u32', id]],
    [`${node}.quorum_votes`, ['u32', votes]],
    ...addresses.map((address, link) => [`${node}.ring${link}_addr`, ['str', address]] as const),
  ];
}

function runtimeKeys(
  { nodes, totem }: CorosyncConf,
  { nodeId, ring, quorum }: ClusterStatus,
): Keys {
  return [
    ['runtime.config.totem.token', ['u32', totem.effectiveTokenMs]],
    ['runtime.config.totem.consensus', ['u32', totem.effectiveConsensusMs]],
    ['runtime.votequorum.this_node_id', ['u32', nodeId]],
    ['runtime.votequorum.wait_for_all_status', ['u8', Number(quorum.waitingFor.length > 0)]],
    ...nodes.flatMap(({ id, name, addresses }): Keys => {
      const where = addresses.map((address, link) => `r(${link}) ip(${address}) `).join('');
      const status = ring.members.includes(name) ? 'joined' : 'left';
      return [
        [`runtime.members.${id}.ip`, ['str', where]],
        [`runtime.members.${id}.status`, ['str', status]],
      ];
    }),
  ];
}
