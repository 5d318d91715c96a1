/** Compares two configurations to find what changed, and which changes a running daemon can apply. */
import { HEURISTICS_PATH } from './sections/heuristics.ts';
import type { ConfNode, CorosyncConf, LinkConf, QuorumConf, TotemConf } from './model.ts';

/**
 * A group of settings that a running daemon applies together: `votes` (expected_votes, two_node, quorum_votes, the
 * quorum device), `timers` (ring timers), `links` (addresses, ports, heartbeats), `nodes` (added and removed nodes),
 * `sealing` (encryption) or `logging`. Settings in `fixed` cannot be changed at run time.
 */
export type ConfReloadGroup =
  | 'votes'
  | 'timers'
  | 'links'
  | 'nodes'
  | 'sealing'
  | 'logging'
  | 'fixed';

export type ConfChange = {
  /** The key as an operator types it, such as `totem.token` or `nodelist.node.haone.quorum_votes`. */
  readonly key: string;
  /** The old value as text, or an empty string if it was not set. */
  readonly from: string;
  readonly to: string;
  readonly group: ConfReloadGroup;
};

/** Sections that are reported as a single value. */
const WHOLE_SECTIONS: ReadonlySet<string> = new Set(['quorum.device.net', HEURISTICS_PATH]);

/** Returns all differences between the running configuration and the newly read one, in file order. */
export function compareConf(running: CorosyncConf, read: CorosyncConf): readonly ConfChange[] {
  const settings = [
    ...compareRows(TOTEM_ROWS, running.totem, read.totem, 'totem.'),
    ...compareLinks(running.totem.links, read.totem.links),
    ...compareRows(QUORUM_ROWS, running.quorum, read.quorum, 'quorum.'),
  ];
  // Do not report values that are only derived from another key.
  const isWritten = ({ key }: ConfChange): boolean =>
    WHOLE_SECTIONS.has(key) || running.written.has(key) || read.written.has(key);
  return [
    ...settings.filter(isWritten).flatMap((change): readonly ConfChange[] => {
      if (change.key !== 'quorum.wait_for_all' || !adoptsWaitForAll(running, read)) return [change];
      // Writing out the implied value changes nothing.
      return running.quorum.waitForAll === false ? [{ ...change, group: 'votes' }] : [];
    }),
    ...compareNodes(running.nodes, read.nodes),
    ...compareLogging(running.logging, read.logging),
  ];
}

/**
 * Returns true if a two-node cluster replaces `two_node` with an arbitrator and explicitly sets the `wait_for_all`
 * that `two_node` implied, or if a cluster gives up `wait_for_all: 0`, whose effect the join of a second node also
 * has without a restart.
 */
function adoptsWaitForAll(
  { quorum: running }: CorosyncConf,
  { quorum: read }: CorosyncConf,
): boolean {
  if (running.waitForAll === false && read.waitForAll !== false) return true;
  const hasFollowed = running.waitForAll === undefined && running.twoNode;
  return hasFollowed && read.waitForAll === true && read.device !== undefined;
}

/** Returns the running configuration with the groups in `live` taken from the newly read configuration. */
export function mergeReloadableChanges(
  running: CorosyncConf,
  read: CorosyncConf,
  live: ReadonlySet<ConfReloadGroup>,
): CorosyncConf {
  const from = (group: ConfReloadGroup): CorosyncConf => (live.has(group) ? read : running);
  const { expectedVotes, twoNode, device } = from('votes').quorum;
  const { waitForAll } = (adoptsWaitForAll(running, read) ? read : running).quorum;
  return {
    ...read,
    totem: {
      ...running.totem,
      ...pick(from('timers').totem, TIMER_KEYS),
      ...pick(from('links').totem, LINK_KEYS),
      ...pick(from('sealing').totem, SEALING_KEYS),
    },
    nodes: takeOverNodes(from('nodes').nodes, from('links').nodes, from('votes').nodes),
    quorum: { ...running.quorum, expectedVotes, twoNode, waitForAll, device },
    logging: from('logging').logging,
    written: new Set([...running.written, ...read.written]),
  };
}

const TIMER_KEYS = [
  'tokenMs',
  'tokenCoefficientMs',
  'effectiveTokenMs',
  'tokenWarningPercent',
  'tokenRetransmitsBeforeLoss',
  'tokenRetransmitMs',
  'holdMs',
  'consensusMs',
  'effectiveConsensusMs',
  'joinMs',
  'sendJoinMs',
  'mergeMs',
  'failRecvConst',
  'seqnoUnchangedConst',
  'missCountConst',
  'windowSize',
  'maxMessages',
] as const satisfies readonly (keyof TotemConf)[];
const LINK_KEYS = [
  'port',
  'linkPorts',
  'links',
  'linkMode',
  'mtuProbeIntervalMs',
  'mtu',
  'blocksUnlisted',
] as const satisfies readonly (keyof TotemConf)[];
const SEALING_KEYS = [
  'sealed',
  'crypto',
  'keyFile',
  'key',
] as const satisfies readonly (keyof TotemConf)[];

function pick<Key extends keyof TotemConf>(
  totem: TotemConf,
  keys: readonly Key[],
): Pick<TotemConf, Key> {
  const picked: Partial<TotemConf> = {};
  for (const key of keys) picked[key] = totem[key];
  return picked as Pick<TotemConf, Key>;
}

/** Builds the node list from three sources, which supply the nodes, their addresses and their votes, respectively. */
function takeOverNodes(
  members: readonly ConfNode[],
  linked: readonly ConfNode[],
  voting: readonly ConfNode[],
): readonly ConfNode[] {
  return members.map((node) => ({
    ...node,
    addresses: linked.find(({ id }) => id === node.id)?.addresses ?? node.addresses,
    votes: voting.find(({ id }) => id === node.id)?.votes ?? node.votes,
  }));
}

/** Formats a change, such as `totem.token: 1000 → 5000`. */
export function describeConfChange({ key, from, to }: ConfChange): string {
  return `${key}: ${from === '' ? '(none)' : from} → ${to === '' ? '(none)' : to}`;
}

type Row<Section> = readonly [
  key: string,
  group: ConfReloadGroup,
  of: (section: Section) => string | number | boolean | undefined,
];

const TOTEM_ROWS: readonly Row<TotemConf>[] = [
  ['cluster_name', 'fixed', (totem) => totem.clusterName],
  ['transport', 'fixed', (totem) => totem.transport],
  ['ip_version', 'fixed', (totem) => totem.ipVersion],
  ['netmtu', 'fixed', (totem) => totem.netMtu],
  ['token', 'timers', (totem) => totem.tokenMs],
  ['token_coefficient', 'timers', (totem) => totem.tokenCoefficientMs],
  ['token_warning', 'timers', (totem) => totem.tokenWarningPercent],
  ['token_retransmits_before_loss_const', 'timers', (totem) => totem.tokenRetransmitsBeforeLoss],
  ['token_retransmit', 'timers', (totem) => totem.tokenRetransmitMs],
  ['hold', 'timers', (totem) => totem.holdMs],
  ['consensus', 'timers', (totem) => totem.consensusMs],
  ['join', 'timers', (totem) => totem.joinMs],
  ['send_join', 'timers', (totem) => totem.sendJoinMs],
  ['merge', 'timers', (totem) => totem.mergeMs],
  ['downcheck', 'fixed', (totem) => totem.downcheckMs],
  ['fail_recv_const', 'timers', (totem) => totem.failRecvConst],
  ['seqno_unchanged_const', 'timers', (totem) => totem.seqnoUnchangedConst],
  ['miss_count_const', 'timers', (totem) => totem.missCountConst],
  ['window_size', 'timers', (totem) => totem.windowSize],
  ['max_messages', 'timers', (totem) => totem.maxMessages],
  ['link_mode', 'links', (totem) => totem.linkMode],
  ['knet_pmtud_interval', 'links', (totem) => totem.mtuProbeIntervalMs / 1000],
  ['knet_mtu', 'links', (totem) => totem.mtu],
  ['block_unlisted_ips', 'links', (totem) => (totem.blocksUnlisted ? 'yes' : 'no')],
  ['crypto_cipher', 'sealing', (totem) => totem.crypto.cipher],
  ['crypto_hash', 'sealing', (totem) => totem.crypto.hash],
  ['keyfile', 'sealing', (totem) => totem.keyFile],
  // The key is a secret, so only the fact that it changed is shown.
  ['key', 'sealing', (totem) => totem.key],
];

const QUORUM_ROWS: readonly Row<QuorumConf>[] = [
  ['provider', 'fixed', (quorum) => quorum.provider],
  ['expected_votes', 'votes', (quorum) => quorum.expectedVotes],
  ['two_node', 'votes', (quorum) => quorum.twoNode],
  ['wait_for_all', 'fixed', (quorum) => quorum.waitForAll],
  ['last_man_standing', 'fixed', (quorum) => quorum.lastManStanding],
  ['last_man_standing_window', 'fixed', (quorum) => quorum.lastManStandingWindowMs],
  ['auto_tie_breaker', 'fixed', (quorum) => quorum.autoTieBreaker],
  ['auto_tie_breaker_node', 'fixed', (quorum) => tieBreakerText(quorum)],
  ['allow_downscale', 'fixed', (quorum) => quorum.allowDownscale],
  ['expected_votes_tracking', 'fixed', (quorum) => quorum.expectedVotesTracking],
  ['device.model', 'votes', (quorum) => quorum.device?.model],
  ['device.votes', 'votes', (quorum) => quorum.device?.votes],
  ['device.timeout', 'votes', (quorum) => quorum.device?.timeoutMs],
  ['device.sync_timeout', 'votes', (quorum) => quorum.device?.syncTimeoutMs],
  ['device.master_wins', 'votes', (quorum) => quorum.device?.masterWins],
  ['device.net', 'votes', (quorum) => netText(quorum)],
  ['device.heuristics', 'votes', (quorum) => heuristicsText(quorum)],
];

const LINK_ROWS: readonly Row<LinkConf>[] = [
  ['mcastport', 'links', (link) => link.port],
  ['knet_link_priority', 'links', (link) => link.priority],
  ['knet_ping_interval', 'links', (link) => link.pingIntervalMs],
  ['knet_ping_timeout', 'links', (link) => link.pingTimeoutMs],
  ['knet_ping_precision', 'links', (link) => link.pingPrecision],
  ['knet_pong_count', 'links', (link) => link.pongCount],
];

function tieBreakerText({ autoTieBreakerNode: breaker }: QuorumConf): string | undefined {
  return breaker?.kind === 'list' ? breaker.nodes.join(' ') : breaker?.kind;
}

function netText({ device }: QuorumConf): string | undefined {
  const { net } = device ?? {};
  if (net === undefined) return undefined;
  const unusual = [
    net.tls === 'on' ? '' : `, tls ${net.tls}`,
    net.tieBreaker === 'lowest' ? '' : `, tie_breaker ${net.tieBreaker}`,
    net.keepActivePartition ? '' : ', keep_active_partition_tie_breaker off',
    net.connectTimeoutMs === undefined ? '' : `, connect_timeout ${net.connectTimeoutMs}`,
    net.forceIpVersion === 0 ? '' : `, force_ip_version ${net.forceIpVersion}`,
  ];
  return `${net.host ?? '?'}:${net.port} ${net.algorithm}${unusual.join('')}`;
}

function heuristicsText({ device }: QuorumConf): string | undefined {
  if (device?.heuristics === undefined) return undefined;
  const { mode, timeoutMs, syncTimeoutMs, intervalMs, commands } = device.heuristics;
  const regular = mode === 'on' ? [`timeout ${timeoutMs}`, `interval ${intervalMs}`] : [];
  const named = commands.map(({ name, text }) => `${name} ${text}`);
  return [mode, `sync_timeout ${syncTimeoutMs}`, ...regular, ...named].join(', ');
}

function compareRows<Section>(
  rows: readonly Row<Section>[],
  running: Section,
  read: Section,
  path: string,
): ConfChange[] {
  return rows.flatMap(([key, group, of]) => {
    const [from, to] = [of(running), of(read)];
    if (from === to) return [];
    return [{ key: path + key, from: shown(key, from), to: shown(key, to), group }];
  });
}

function shown(key: string, value: string | number | boolean | undefined): string {
  if (value === undefined) return '';
  if (key === 'key') return '(hidden)';
  return typeof value === 'boolean' ? (value ? '1' : '0') : String(value);
}

/**
 * Compares the options of links that exist on both sides. An added or removed link is reported through the nodes'
 * addresses instead.
 */
function compareLinks(running: readonly LinkConf[], read: readonly LinkConf[]): ConfChange[] {
  return running.flatMap((link, index) => {
    const other = read[index];
    if (other === undefined) return [];
    return compareRows(LINK_ROWS, link, other, `totem.interface.${index}.`);
  });
}

const NODE_ROWS: readonly Row<ConfNode>[] = [
  ['name', 'fixed', (node) => node.name],
  ...Array.from({ length: 8 }, (_, link): Row<ConfNode> => [
    `ring${link}_addr`,
    'links',
    (node) => node.addresses[link],
  ]),
  ['quorum_votes', 'votes', (node) => node.votes],
];

function compareNodes(running: readonly ConfNode[], read: readonly ConfNode[]): ConfChange[] {
  const key = ({ name }: ConfNode): string => `nodelist.node.${name}`;
  const gone = running.filter(({ id }) => !read.some((node) => node.id === id));
  const come = read.filter(({ id }) => !running.some((node) => node.id === id));
  const kept = running.flatMap((node) => {
    const other = read.find(({ id }) => id === node.id);
    return other === undefined ? [] : compareRows(NODE_ROWS, node, other, `${key(node)}.`);
  });
  return [
    ...kept,
    ...gone.map((node) => ({
      key: key(node),
      from: nodeText(node),
      to: '',
      group: 'nodes' as const,
    })),
    ...come.map((node) => ({
      key: key(node),
      from: '',
      to: nodeText(node),
      group: 'nodes' as const,
    })),
  ];
}

function nodeText({ id, addresses }: ConfNode): string {
  return `nodeid ${id}, ${addresses.join(' ')}`;
}

function compareLogging(
  running: Readonly<Record<string, string>>,
  read: Readonly<Record<string, string>>,
): ConfChange[] {
  const keys = [...new Set([...Object.keys(running), ...Object.keys(read)])];
  return keys.flatMap((key) => {
    const [from, to] = [running[key] ?? '', read[key] ?? ''];
    return from === to ? [] : [{ key: `logging.${key}`, from, to, group: 'logging' as const }];
  });
}
