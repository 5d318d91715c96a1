/** The configuration, requests and command lines used to record the behavior of 0.1.0. */

import { CRM, HOLDFASTD } from './pair.ts';
import type { Shape } from './shape.ts';

/** The configuration stored in the released state directories. */
export const SETUP = `configure
property stonith-enabled=true no-quorum-policy=stop
rsc_defaults resource-stickiness=100
op_defaults timeout=20s
primitive power-haone stonith:fence_folder params pcmk_host_map="haone:1"
primitive power-hatwo stonith:fence_folder params pcmk_host_map="hatwo:2" pcmk_delay_base=1s
primitive web ocf:holdfast:dummy params delay=0 op monitor interval=10s timeout=20s meta migration-threshold=3
primitive db ocf:holdfast:dummy op monitor interval=11s
primitive lamp ocf:holdfast:dummy
primitive spare ocf:holdfast:dummy
group shop db web
clone lamps lamp meta interleave=true
location shop-at-haone shop 50: haone
order lamps-first Optional: lamps shop
tag both web spare
fencing_topology haone: power-haone hatwo: power-hatwo
node 1: haone attributes rack=left
commit
end
node status-attr haone set load 7
node attribute hatwo set rack right
`;

export type RecordedRequest = {
  /** The request line exactly as it was sent. */
  readonly request: string;
  readonly result?: Shape;
  readonly fault?: string | undefined;
  /** The agent's parameter names, if the request was for agent metadata. */
  readonly parameters: readonly string[];
};

/**
 * Returns the method and parameters of each request. A client sends them, and the lines that it writes are recorded.
 */
export function requests(base: string, xml: string): readonly (readonly [string, object])[] {
  const user = 'recorder';
  const attribute = { node: 'haone', name: 'colour', user };
  const agents = ['service', 'dummy'].map((type) => `ocf:holdfast:${type}`);
  const fences = ['pdu', 'ipmi', 'console', 'ssh', 'heuristics-ping', 'sbd', 'watchdog'];
  return [
    ['quorum.unblock', { user }],
    ['quorum.expect', { votes: 2, user }],
    ['cluster.status', {}],
    ['cib.query', {}],
    ['cib.query', { section: 'resources' }],
    ['cib.replace', { base: '0.0.0', xml, user }],
    ['cib.replace', { base, xml, user }],
    ['node.attribute', { ...attribute, value: 'green', lifetime: 'forever' }],
    ['node.attribute', { ...attribute, value: 'red', lifetime: 'reboot' }],
    ['node.attribute', { ...attribute, value: null, lifetime: 'reboot' }],
    ['node.attribute', { ...attribute, node: 'hanine', value: '1', lifetime: 'reboot' }],
    ['resource.cleanup', { resource: 'web', node: 'haone', user }],
    ['resource.cleanup', { user }],
    ['fence.drill', { node: 'hatwo', device: 'power-hatwo', really: false, user }],
    ['fence.drill', { node: 'hatwo', really: false, user }],
    ['fence.request', { node: 'hatwo', action: 'on', user }],
    ['fence.confirm', { node: 'hatwo', user }],
    ['fence.status', {}],
    ['fence.race', {}],
    ['fence.history', {}],
    ['corosync.reload', { dry: true, user }],
    ['agent.list', {}],
    ['agent.list', { class: 'ocf', provider: 'holdfast' }],
    ...[...agents, ...fences.map((name) => `stonith:fence-${name}`)].map(
      (agent) => ['agent.metadata', { agent }] as const,
    ),
    ['explain', { subject: 'web' }],
  ];
}

const HOLDFAST = 'packages/daemon/dist/holdfast-main.js';
const LAB = 'packages/lab/dist/lab-main.js';

export type CommandLine = { readonly line: readonly string[]; readonly input?: string };
export type RecordedCommand = CommandLine & { readonly code: number | null; readonly json?: Shape };

/** Returns a `crm` script. It exits with 0 if every line succeeds, and with 1 if any command no longer exists. */
function script(level: string, ...lines: readonly string[]): CommandLine {
  return {
    line: [CRM, '--force', ...(level === '' ? [] : [level])],
    input: `${lines.join('\n')}\n`,
  };
}

const NODE_SCRIPTS = [
  script(
    'resource',
    ...['status', 'show web', 'list', 'locate web', 'stop spare', 'start spare', 'promote spare'],
    ...['demote spare', 'unmanage spare', 'manage spare', 'maintenance spare on'],
    ...['maintenance spare off', 'restart spare', 'move spare hatwo', 'clear spare'],
    ...['migrate spare haone 10m', 'unmigrate spare', 'ban spare haone', 'unban spare'],
    ...['move spare hatwo force', 'unmove spare', 'cleanup spare', 'cleanup', 'refresh spare'],
    ...['reprobe spare hatwo', 'failcount spare show haone', 'failcount spare set haone 1'],
    ...['failcount spare delete haone', 'param spare set delay 0', 'param spare show delay'],
    ...['param spare delete delay', 'meta spare set priority 1', 'meta spare show priority'],
    ...['meta spare delete priority', 'utilization spare set cpu 1', 'utilization spare show cpu'],
    ...[
      'utilization spare delete cpu',
      'trace spare monitor',
      'untrace spare monitor',
      'ls',
      'help',
    ],
  ),
  script(
    'node',
    ...['standby hatwo reboot', 'online hatwo', 'standby hatwo forever', 'online hatwo'],
    ...['maintenance hatwo', 'ready hatwo', 'attribute haone set x 1', 'attribute haone show x'],
    ...['attribute haone delete x', 'status-attr haone set y 1', 'status-attr haone show y'],
    ...['status-attr haone delete y', 'utilization haone set cpu 4', 'utilization haone show cpu'],
    ...['utilization haone delete cpu', 'show', 'show haone', 'list', 'status', 'server', 'help'],
  ),
];

const CONFIGURE = [
  script(
    'configure',
    ...['primitive p1 ocf:holdfast:dummy', 'resource p2 ocf:holdfast:dummy'],
    ...['primitive p3 ocf:holdfast:dummy', 'primitive p4 ocf:holdfast:dummy params delay=0'],
    ...['rsc_template t1 ocf:holdfast:dummy', 'primitive p5 @t1', 'group g1 p1 p5', 'clone c2 p2'],
    ...['ms m3 p3', 'monitor p1 30s:20s', 'location l1 g1 rule 10: #uname eq haone'],
    ...['colocation co1 inf: p4 g1', 'collocation co2 10: p4 c2', 'order o1 Mandatory: g1 p4'],
    ...['rsc_ticket ti1 ticketA: p4 loss-policy=stop', 'property maintenance-mode=false'],
    ...['rsc_defaults failure-timeout=10m', 'op_defaults record-pending=true', 'tag t2 p1 p4'],
    ...['node 2: hatwo attributes rack=right', 'fencing_topology power-haone', 'verify'],
    ...['save p1 p2 saved.crm', 'load update saved.crm', 'save xml saved.xml', 'show', 'show xml'],
    ...['show changed', 'show type:primitive', 'show p1', 'rename p4 p7', 'modgroup g1 add p7'],
    ...['modgroup g1 remove p7', 'set p7.delay 1', 'get_property no-quorum-policy', 'delete ti1'],
    ...['get-property no-quorum-policy', 'rm co2', 'commit', 'delete --force l1', 'commit force'],
    ...['primitive p8 ocf:holdfast:dummy', 'refresh', 'reset', 'erase', 'refresh', 'up'],
  ),
  script(
    'configure',
    ...['role r1 read xpath:"//nodes"', 'acl_target someone r1', 'acl_group some r1'],
    ...['user other role:r1', 'alert a1 /bin/true', 'ms m9 spare', 'refresh', 'master m9 spare'],
    ...['bundle b1 docker image=none', 'refresh', `xml '<tag id="t9"><obj_ref id="web"/></tag>'`],
    'refresh',
  ),
];

const READINGS = [
  script(
    '',
    ...[
      'status',
      'st',
      'status simple',
      'status bynode',
      'status inactive',
      'status full',
      'verify',
    ],
    ...['simulate', 'simulate --node-down hatwo', 'explain web', 'options manage-children never'],
    ...['cluster status', 'quorum status', 'quorum expected 2', 'cfg show'],
    ...['cf show', 'rsc status', 'res status', 'ra', 'classes', 'list ocf', 'list ocf holdfast'],
    ...['providers dummy', 'info dummy', 'meta ocf:holdfast:dummy', 'end', 'help node standby'],
    ...['ls', 'cd', 'bye'],
  ),
  script(
    'corosync',
    ...[
      'status',
      'status ring',
      'status quorum',
      'show',
      'get totem.token',
      'set totem.token 1000',
    ],
    ...['link show', 'verify', 'reload --dry-run', 'add-node 127.0.0.9 hanine', 'del-node hanine'],
    ...['reload', 'exit'],
  ),
  script(
    'fence',
    ...['status', 'status hatwo', 'history', 'history hatwo', 'drill hatwo', 'on hatwo', 'quit'],
  ),
  ...['cluster status', 'corosync status', 'quorum status', 'fence status', 'fence race']
    .concat('fence history')
    .map((words) => ({ line: [CRM, ...words.split(' '), '--json'] })),
  { line: [CRM, '--json', 'status'] },
  { line: [CRM, 'simulate', '--format', 'json'] },
];

/** Commands that are rejected, each with the exit code for its kind of error. */
const REFUSALS = [
  'stauts',
  'resource move',
  'resource cleanup nothing',
  'configure erase',
  'corosync verify /nowhere/there',
  'fence off hatwo',
  '--force quorum unblock',
].map((words) => ({ line: [CRM, ...words.split(' ')] }));

/** Command lines that need a running cluster, in execution order. */
export const CLUSTER_LINES: readonly CommandLine[] = [
  ...READINGS,
  ...REFUSALS,
  ...NODE_SCRIPTS,
  ...CONFIGURE,
];

/** Command lines to run once the second node is off. The last one stops the first node. */
export const LAST_LINES: readonly CommandLine[] = [
  script('', 'fence off hatwo', 'fence reboot hatwo', 'node fence hatwo', 'fence confirm hatwo'),
  script('node', 'clearstate hatwo', 'delete hatwo'),
  { line: [CRM, '--force', 'cluster', 'stop'] },
];

const HOST_WORDS: Readonly<Record<string, readonly string[]>> = {
  [CRM]: [
    '--socket /nowhere/there status',
    '-H /nowhere -w --regression-tests -D plain -F --file script.crm',
    '--root /nowhere --wait -R --display plain --force -f script.crm',
    '-V',
    '--help',
  ],
  [HOLDFASTD]: [
    '-h',
    '--version',
    '--bind nowhere',
    '--quiet --bind 127.0.0.1 --config /nowhere/there',
    '--root haone --node hanine',
  ],
  [HOLDFAST]: [
    '-h',
    'nothing',
    'keygen',
    'keygen --root haone --file haone/etc/corosync/authkey',
    'sbd create --device disk',
    'sbd create --device disk --watchdog 5s --msgwait 10s --force',
    'sbd allocate haone -d disk',
    'sbd list -d disk',
    'sbd dump -d disk',
    'sbd message haone test -d disk',
  ],
  [LAB]: ['', 'lab.json --ends-with-parent', 'lab lab.json status', 'lab.json press haone off'],
};

/** Command lines that do not need a cluster. */
export const HOST_LINES: readonly CommandLine[] = Object.entries(HOST_WORDS).flatMap(
  ([main, lines]) =>
    lines.map((words) => ({ line: [main, ...words.split(' ').filter((word) => word !== '')] })),
);
