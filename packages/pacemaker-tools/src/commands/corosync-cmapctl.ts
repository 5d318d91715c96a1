/**
 * `corosync-cmapctl`: presents corosync.conf and the membership as cmap keys for programs that read them, such as
 * `fence_scsi`.
 */
import type { ConfNode, CorosyncConf } from '@holdfast/corosync-conf';
import type { ClusterStatus } from '@holdfast/ipc';
import { ask } from '../call.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';

type Value = readonly [type: 'str' | 'u8' | 'u32', value: string | number];

export const corosyncCmapctl = defineTool({
  summary: 'show corosync.conf settings and the membership as keys',
  options: {
    get: { spelled: '-g', help: 'match keys exactly (default: match by prefix)' },
    binary: { spelled: '-b' },
    map: { spelled: '-m', value: 'MAP' },
    set: { spelled: '-s' },
    remove: { spelled: '-d' },
    removeAll: { spelled: '-D' },
  },
  *run(call, options) {
    if (options.last('set', 'remove', 'removeAll') !== undefined)
      return toolFailure(
        call,
        CRM_EXIT.error,
        'keys are read-only; edit corosync.conf, then use crm corosync reload',
      );
    const conf = yield* ask('conf.read', {});
    const status = yield* ask('cluster.status', {});
    if (!status.ok)
      return toolFailure(call, toolExitCodeOfFault(status.fault), status.fault.message);
    const keys = new Map([...confKeys(conf, call.node.id), ...runtimeKeys(conf, status.value)]);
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
      .map(([key, [type, value]]) => `${key} (${type}) = ${value}\n`);
    return {
      ...toolSuccess(lines.join('')),
      code: lines.length === 0 ? CRM_EXIT.error : CRM_EXIT.ok,
    };
  },
});

type Keys = readonly (readonly [key: string, value: Value])[];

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
    ...flag('quorum.wait_for_all', quorum.waitForAll ?? quorum.twoNode),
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

function runtimeKeys({ nodes, totem }: CorosyncConf, { nodeId, ring }: ClusterStatus): Keys {
  return [
    ['runtime.config.totem.token', ['u32', totem.effectiveTokenMs]],
    ['runtime.config.totem.consensus', ['u32', totem.effectiveConsensusMs]],
    ['runtime.votequorum.this_node_id', ['u32', nodeId]],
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
