/** The schema of every section and key in corosync.conf(5) (rules T6.10 to T6.14). */

export type KeyType =
  | { readonly kind: 'integer'; readonly min: number; readonly max: number }
  | {
      readonly kind: 'word';
      readonly words: readonly string[];
      /** Values that Holdfast accepts but Corosync rejects, mapped to their valid equivalents. */
      readonly tolerated?: Readonly<Record<string, string>>;
      /** The value that Corosync silently substitutes for any unrecognized one. */
      readonly otherwise?: string;
      /** If true, matching is case-insensitive. */
      readonly ignoresCase?: boolean;
    }
  | { readonly kind: 'text' }
  /** A string that is never displayed. */
  | { readonly kind: 'secret' };

export type KeyRule = {
  readonly type: KeyType;
  /** The reason why the key has no effect in Holdfast, or undefined if it has an effect. */
  readonly unused: string | undefined;
  /**
   * True if Corosync checks the value only at startup. An invalid value is then reported in `refusals` instead of as a
   * parse error.
   */
  readonly isLate: boolean;
};

export type CorosyncSectionRule = {
  readonly keys: Readonly<Record<string, KeyRule>>;
  readonly sections: Readonly<Record<string, CorosyncSectionRule>>;
  /** Any key that starts with this prefix is accepted as a string. */
  readonly keyPrefix?: string;
  /** The reason why the section has no effect in Holdfast, or undefined if it has an effect. */
  readonly unused: string | undefined;
  /** If true, the section accepts any keys and subsections. */
  readonly free: boolean;
  /** True if Corosync rejects unknown keys in this section. In all other sections, Corosync tolerates them. */
  readonly isClosed: boolean;
};

export const CONF_CIPHERS = [
  'none',
  'aes128',
  'aes192',
  'aes256',
  'aes128-ctr',
  'aes192-ctr',
  'aes256-ctr',
  '3des',
] as const;
export const CONF_HASHES = ['none', 'md5', 'sha1', 'sha256', 'sha384', 'sha512'] as const;

const COMPRESSIONS = ['none', 'zlib', 'lz4', 'lz4hc', 'lzo2', 'lzma', 'bzip2', 'zstd'];

const U8 = integer(0, 255);
const U16 = integer(0, 65_535);
const U32 = integer(0, 4_294_967_295);
const U64 = integer(0, 18_446_744_073_709_551_615);
const TEXT: KeyType = { kind: 'text' };
const NO_UNLESS_YES: KeyType = { kind: 'word', words: ['yes', 'no'], otherwise: 'no' };
const YES_UNLESS_NO: KeyType = { kind: 'word', words: ['yes', 'no'], otherwise: 'yes' };

const KNET = 'is a knet setting, and Holdfast always sends uncompressed UDP datagrams';
const OLD = 'applies only to older Corosync versions';
const RING = 'tunes a mechanism that Holdfast does not have';
const SYSTEM = 'applies only to the Corosync process';
const NO_DISK = 'is for a quorum device model that Holdfast does not support';

function integer(min: number, max: number): KeyType {
  return { kind: 'integer', min, max };
}

function word(...words: readonly string[]): KeyType {
  return { kind: 'word', words };
}

function used(type: KeyType, ...names: readonly string[]): Record<string, KeyRule> {
  return rules(undefined, type, names);
}

function late(type: KeyType, ...names: readonly string[]): Record<string, KeyRule> {
  return rules(undefined, type, names, true);
}

function unused(why: string, type: KeyType, ...names: readonly string[]): Record<string, KeyRule> {
  return rules(why, type, names);
}

function lateUnused(
  why: string,
  type: KeyType,
  ...names: readonly string[]
): Record<string, KeyRule> {
  return rules(why, type, names, true);
}

function rules(
  why: string | undefined,
  type: KeyType,
  names: readonly string[],
  isLate = false,
): Record<string, KeyRule> {
  return Object.fromEntries(names.map((name) => [name, { type, unused: why, isLate }]));
}

function section(
  keys: Readonly<Record<string, KeyRule>>,
  sections: Readonly<Record<string, CorosyncSectionRule>> = {},
): CorosyncSectionRule {
  return { keys, sections, unused: undefined, free: false, isClosed: false };
}

/** Returns the rule for a key, or undefined if the section has no such key. */
export function confKeyRule(
  { keys, keyPrefix }: CorosyncSectionRule,
  key: string,
): KeyRule | undefined {
  if (Object.hasOwn(keys, key)) return keys[key];
  const isNamed = keyPrefix !== undefined && key.startsWith(keyPrefix) && key !== keyPrefix;
  return isNamed ? { type: TEXT, unused: undefined, isLate: false } : undefined;
}

function ignored(why: string): CorosyncSectionRule {
  return { keys: {}, sections: {}, unused: why, free: true, isClosed: false };
}

const INTERFACE = section(
  {
    ...late(integer(0, 7), 'linknumber'),
    ...used(U16, 'mcastport'),
    ...used(TEXT, 'bindnetaddr'),
    ...used(NO_UNLESS_YES, 'broadcast'),
    ...used(TEXT, 'ringnumber'),
    ...unused('applies to IP multicast, and Holdfast uses unicast', TEXT, 'mcastaddr'),
    ...unused('applies to IP multicast, and Holdfast uses unicast', U8, 'ttl'),
    ...used(U8, 'knet_link_priority'),
    ...used(U32, 'knet_ping_interval', 'knet_ping_timeout', 'knet_ping_precision'),
    ...used(U32, 'knet_pong_count'),
    ...unused(KNET, word('udp', 'sctp'), 'knet_transport'),
  },
  { member: ignored(OLD) },
);

const TOTEM = section(
  {
    ...used(U32, 'version', 'token', 'token_retransmits_before_loss_const', 'token_coefficient'),
    ...used(U32, 'token_retransmit', 'hold', 'consensus', 'join', 'send_join', 'merge'),
    ...used(U32, 'downcheck', 'fail_recv_const', 'seqno_unchanged_const', 'window_size'),
    ...used(U32, 'max_messages', 'miss_count_const', 'token_warning', 'netmtu'),
    ...used(TEXT, 'cluster_name', 'cluster_uuid', 'keyfile'),
    ...used({ kind: 'secret' }, 'key'),
    ...used(word('udpu', 'udp', 'knet'), 'transport'),
    ...late(word('on', 'off'), 'secauth'),
    ...used(word(...CONF_CIPHERS), 'crypto_cipher'),
    ...used(word(...CONF_HASHES), 'crypto_hash'),
    ...used(word('nss', 'openssl', 'gcrypt'), 'crypto_model'),
    ...used(word('ipv4', 'ipv6', 'ipv4-6', 'ipv6-4'), 'ip_version'),
    ...late(U64, 'config_version'),
    ...used(NO_UNLESS_YES, 'clear_node_high_bit'),
    ...unused('is taken from nodelist', U32, 'nodeid'),
    ...used(word('passive', 'active', 'rr'), 'link_mode'),
    ...used(U32, 'knet_pmtud_interval', 'knet_mtu'),
    ...unused(KNET, U32, 'knet_compression_threshold'),
    ...unused(KNET, integer(-1, 4_294_967_295), 'knet_compression_level'),
    ...unused(KNET, word(...COMPRESSIONS), 'knet_compression_model'),
    ...unused(RING, U32, 'heartbeat_failures_allowed', 'max_network_delay', 'threads'),
    ...unused(RING, TEXT, 'ip_dscp', 'cancel_token_hold_on_retransmit'),
    ...used(YES_UNLESS_NO, 'block_unlisted_ips'),
    ...unused(OLD, TEXT, 'rrp_mode', 'vsftype', 'interface_name'),
    ...unused(OLD, TEXT, 'crypto_type', 'crypto_compat', 'crypto_accept'),
    ...unused(OLD, U32, 'rrp_problem_count_mcast_threshold'),
    ...unused(OLD, U32, 'rrp_problem_count_timeout', 'rrp_problem_count_threshold'),
    ...unused(OLD, U32, 'rrp_token_expired_timeout', 'rrp_autorecovery_check_timeout'),
  },
  { interface: INTERFACE },
);

const NODE = section({
  ...used(U32, 'nodeid', 'quorum_votes'),
  ...used(TEXT, 'name'),
  ...used(TEXT, ...Array.from({ length: 8 }, (_, link) => `ring${link}_addr`)),
});

const NODELIST = section({}, { node: NODE });

const DEVICE_NET = section({
  ...late(TEXT, 'host', 'tie_breaker'),
  ...late(U16, 'port'),
  ...late(word('on', 'off', 'required'), 'tls'),
  ...late(word('ffsplit', 'lms', '2nodelms', 'test'), 'algorithm'),
  ...late(U32, 'connect_timeout'),
  ...late(word('0', '4', '6'), 'force_ip_version'),
  ...late(word('on', 'off'), 'keep_active_partition_tie_breaker'),
});

export const HEURISTICS_COMMAND_PREFIX = 'exec_';

const DEVICE_HEURISTICS: CorosyncSectionRule = {
  ...section({
    ...late(word('off', 'on', 'sync'), 'mode'),
    ...late(integer(1000, 120_000), 'timeout', 'sync_timeout'),
    ...late(integer(1000, 3_600_000), 'interval'),
  }),
  keyPrefix: HEURISTICS_COMMAND_PREFIX,
};

const DEVICE = section(
  {
    ...used(U32, 'votes', 'timeout', 'sync_timeout'),
    ...used(U8, 'master_wins'),
    ...used(TEXT, 'model'),
  },
  { net: DEVICE_NET, heuristics: DEVICE_HEURISTICS, disk: ignored(NO_DISK) },
);

const QUORUM = section(
  {
    ...used(TEXT, 'provider', 'auto_tie_breaker_node'),
    ...used(U32, 'expected_votes', 'votes', 'last_man_standing_window'),
    ...used(U8, 'two_node', 'wait_for_all', 'last_man_standing', 'auto_tie_breaker'),
    ...used(U8, 'allow_downscale', 'expected_votes_tracking'),
    ...unused('is ignored by Corosync too', U32, 'leaving_timeout'),
    ...unused('is ignored by Corosync too', TEXT, 'leave_remove'),
  },
  { device: DEVICE },
);

const ON_OFF: KeyType = {
  kind: 'word',
  words: ['on', 'off'],
  tolerated: { yes: 'on', no: 'off' },
};
const PRIORITY: KeyType = {
  kind: 'word',
  words: ['emerg', 'alert', 'crit', 'err', 'error', 'warning', 'notice', 'info', 'debug'],
  ignoresCase: true,
};
const FACILITY: KeyType = {
  kind: 'word',
  words: [
    ...['daemon', 'auth', 'authpriv', 'cron', 'ftp', 'kern', 'lpr', 'mail', 'news', 'syslog'],
    ...['user', 'uucp', ...Array.from({ length: 8 }, (_, index) => `local${index}`)],
  ],
  ignoresCase: true,
};

const LOG_KEYS = {
  ...used(word('yes', 'no', 'on', 'off'), 'to_stderr', 'to_syslog', 'to_logfile'),
  ...used(TEXT, 'logfile', 'subsys'),
  ...unused(OLD, TEXT, 'to_file', 'tags'),
  ...used(PRIORITY, 'logfile_priority', 'syslog_priority'),
  ...used(FACILITY, 'syslog_facility'),
  ...used(word('off', 'on', 'trace'), 'debug'),
};
/** Keys that apply to every log line, regardless of subsystem. */
const LINE_KEYS = {
  ...used(ON_OFF, 'fileline', 'function_name', 'blackbox'),
  ...used(word('off', 'on', 'hires'), 'timestamp'),
};
const FOR_ALL = 'belongs directly in the logging section';
const SUBSYS_KEYS = unused(FOR_ALL, TEXT, ...Object.keys(LINE_KEYS));

/** The schema of the whole file. */
export const COROSYNC_CONF_SCHEMA: CorosyncSectionRule = section(
  unused(OLD, TEXT, 'compatibility'),
  {
    totem: TOTEM,
    nodelist: NODELIST,
    quorum: QUORUM,
    logging: section(
      { ...LOG_KEYS, ...LINE_KEYS },
      {
        logger_subsys: section({ ...LOG_KEYS, ...SUBSYS_KEYS }),
        logger: ignored(OLD),
        logging_daemon: ignored(OLD),
      },
    ),
    system: section({
      ...lateUnused(SYSTEM, word('native', 'shm', 'socket'), 'qb_ipc_type'),
      ...lateUnused(SYSTEM, word('yes', 'no'), 'sched_rr', 'allow_knet_handle_fallback'),
      ...lateUnused(SYSTEM, word('yes', 'no', 'auto'), 'move_to_root_cgroup'),
      ...lateUnused(SYSTEM, TEXT, 'priority', 'state_dir'),
    }),
    resources: section(unused(SYSTEM, TEXT, 'watchdog_device', 'watchdog_timeout'), {
      system: ignored(SYSTEM),
    }),
    uidgid: { ...section(unused(SYSTEM, TEXT, 'uid', 'gid')), isClosed: true },
    nozzle: ignored('configures a network device that Holdfast does not create'),
    service: ignored(OLD),
    qb: ignored(OLD),
    event: ignored(OLD),
    amf: ignored(OLD),
    aisexec: ignored(OLD),
  },
);
