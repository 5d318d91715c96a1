/** Typical valid and invalid corosync.conf files. `corosync -t` determines which are valid. */

type Parts = {
  readonly totem?: string;
  readonly nodelist?: string;
  readonly quorum?: string;
  readonly more?: string;
};

const NODES = node(1) + node(2);

function node(id: number, more = ''): string {
  return `  node {\n    ring0_addr: 127.0.0.${id}\n    name: n${id}\n    nodeid: ${id}\n${more}  }\n`;
}

function file({
  totem = '',
  nodelist = NODES,
  quorum = '  two_node: 1\n',
  more = '',
}: Parts): string {
  return [
    `totem {\n  version: 2\n  cluster_name: ha\n${totem}}\n`,
    `nodelist {\n${nodelist}}\n`,
    `quorum {\n  provider: corosync_votequorum\n${quorum}}\n`,
    more,
  ].join('');
}

const LOGGING = (lines: string): string => `logging {\n${lines}}\n`;

/** The logging section of Debian's default file. */
const DEBIAN_LOGGING = LOGGING(
  '  fileline: off\n  to_stderr: yes\n  to_logfile: yes\n  logfile: /var/log/corosync/corosync.log\n  to_syslog: yes\n  debug: off\n  logger_subsys {\n    subsys: QUORUM\n    debug: off\n  }\n',
);

const FILES: Readonly<Record<string, Parts | string>> = {
  'two nodes over udpu': { totem: '  transport: udpu\n' },
  'two nodes over knet': { totem: '  transport: knet\n' },
  'an empty file': '',
  'comments and blank lines': `# the pair\n\n${file({})}`,
  'a comment behind a value': { totem: '  token: 1000 # fast\n' },
  'no blank behind the colon': { totem: '  token:1000\n' },
  'a value in quotes': { totem: '  token: "1000"\n' },
  'a token with a unit': { totem: '  token: 1000ms\n' },
  'a token of half a second': { totem: '  token: 500\n' },
  'a join above consensus': { totem: '  token: 1000\n  join: 2000\n' },
  'consensus below the token': { totem: '  token: 3000\n  consensus: 2000\n' },
  'a heartbeat that is no number': { totem: '  heartbeat_failures_allowed: many\n' },
  'ip_version ipv4': { totem: '  ip_version: ipv4\n' },
  'ip_version 4': { totem: '  ip_version: 4\n' },
  'netmtu too small': { totem: '  netmtu: 100\n' },
  'passive links': { totem: '  link_mode: passive\n' },
  'a link mode nobody knows': { totem: '  link_mode: both\n' },
  'a cipher without a hash': { totem: '  crypto_cipher: aes256\n' },
  'a hash nobody knows': { totem: '  crypto_cipher: aes256\n  crypto_hash: sha3\n' },
  'secauth off': { totem: '  secauth: off\n' },
  'secauth maybe': { totem: '  secauth: maybe\n' },
  'one node': { nodelist: node(1), quorum: '' },
  'three nodes': { nodelist: NODES + node(3), quorum: '' },
  'no nodes': { nodelist: '' },
  'a node id that is a name': { nodelist: NODES.replace('nodeid: 2', 'nodeid: two') },
  'a node id twice': { nodelist: NODES.replace('nodeid: 2', 'nodeid: 1') },
  'a name twice': { nodelist: NODES.replace('name: n2', 'name: n1') },
  'votes of nodes': { nodelist: node(1, '    quorum_votes: 2\n') + node(2), quorum: '' },
  'votes that are no number': { nodelist: node(1, '    quorum_votes: all\n') + node(2) },
  'wait_for_all off': { quorum: '  two_node: 1\n  wait_for_all: 0\n' },
  'wait_for_all yes': { quorum: '  two_node: 1\n  wait_for_all: yes\n' },
  'last man standing': { nodelist: NODES + node(3), quorum: '  last_man_standing: 1\n' },
  'a tie breaker of four': {
    nodelist: NODES + node(3) + node(4),
    quorum: '  auto_tie_breaker: 1\n  auto_tie_breaker_node: highest\n',
  },
  'logging as Debian has it': { more: DEBIAN_LOGGING },
  'logging with yes and no': { more: LOGGING('  to_syslog: yes\n  debug: no\n') },
  'debug trace': { more: LOGGING('  debug: trace\n') },
  'debug maybe': { more: LOGGING('  debug: maybe\n') },
  'to_syslog maybe': { more: LOGGING('  to_syslog: maybe\n') },
  'a priority nobody knows': { more: LOGGING('  syslog_priority: loud\n') },
  'a facility nobody knows': { more: LOGGING('  syslog_facility: post\n') },
  'a timestamp hires': { more: LOGGING('  timestamp: hires\n') },
};

export const COROSYNC_FILES: readonly { readonly id: string; readonly conf: string }[] =
  Object.entries(FILES).map(([id, parts]) => ({
    id,
    conf: typeof parts === 'string' ? parts : file(parts),
  }));
