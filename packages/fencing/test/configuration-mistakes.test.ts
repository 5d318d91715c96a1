/** Tests that common mistakes in fence devices and levels are reported, and that correct configurations are not. */
import t from 'tap';
import { describeCibFault } from '@holdfast/cib';
import { verifyCibWithFencing } from '@holdfast/fencing';
import { cibWith } from './support/cib.js';

type Row = {
  readonly why: string;
  /** Parameters of the device `pdu`, by name. */
  readonly given?: Readonly<Record<string, string>>;
  readonly agent?: string;
  readonly meta?: Readonly<Record<string, string>>;
  /** Additional parts of the configuration. */
  readonly levels?: string;
  readonly constraints?: string;
  readonly properties?: Readonly<Record<string, string>>;
  /** Pattern of the expected message or its beginning. If absent, no fencing message is expected. */
  readonly is?: RegExp;
  readonly severity?: 'error' | 'warning';
};

function pairs(id: string, values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join('');
}

const MAP = 'haone:1;hatwo:2';

function faultsOf(row: Row): { readonly text: string; readonly severity: string }[] {
  const { given = {}, agent = 'fence_apc_snmp', meta = {}, levels = '', constraints = '' } = row;
  const parameters = { pcmk_host_map: MAP, pcmk_delay_base: 'haone:15s;hatwo:0', ...given };
  const cib = cibWith(
    `<crm_config><cluster_property_set id="cib-bootstrap-options">${pairs('p', row.properties ?? {})}</cluster_property_set></crm_config>
    <nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"/></nodes>
    <resources><primitive id="pdu" class="stonith" type="${agent}">
      <meta_attributes id="pdu-m">${pairs('pdu-m', meta)}</meta_attributes>
      <instance_attributes id="pdu-i">${pairs('pdu-i', parameters)}</instance_attributes></primitive>
    <primitive id="ping" class="stonith" type="fence_heuristics_ping"/></resources>
    <constraints>${constraints}</constraints><fencing-topology>${levels}</fencing-topology>`,
  );
  return verifyCibWithFencing(cib, { ringAddresses: [] })
    .filter(({ what }) => !what.includes('only way to fence'))
    .map((fault) => ({ text: describeCibFault(fault), severity: fault.severity }));
}

function level(devices: string, target = 'haone'): string {
  return `<fencing-level id="l" target="${target}" index="1" devices="${devices}"/>`;
}

function banned(...nodes: readonly string[]): string {
  return nodes
    .map((node) => `<rsc_location id="b-${node}" rsc="pdu" node="${node}" score="-INFINITY"/>`)
    .join('');
}

const WRONG: readonly Row[] = [
  {
    why: 'a reboot of two plugs by a third-party agent',
    given: {
      pcmk_host_map: 'haone:1,5;hatwo:2,6',
      pcmk_off_action: 'reboot',
      pcmk_trust_exit_code: 'true',
    },
    is: /whole list of plugs/,
    severity: 'warning',
  },
  ...[
    { pcmk_host_map: 'haone:0;hatwo:1' },
    { pcmk_host_map: 'hatwo:1', pcmk_host_list: 'haone' },
  ].map((given): Row => ({
    why: `a smart plug with ${Object.values(given).join(' and ')}`,
    agent: 'fence-smartplug',
    given,
    is: /haone needs a relay number from 1/,
    severity: 'error',
  })),
  {
    why: 'pairs parted by commas',
    given: { pcmk_host_map: 'haone:1,hatwo:2' },
    is: /^pdu: pcmk_host_map="haone:1,hatwo:2": the map contains only one pair: the plug of haone is read as "1,hatwo:2", so haone cannot be fenced; separate pairs with ";"$/,
  },
  {
    why: 'a node without a plug',
    given: { pcmk_host_map: 'haone;hatwo:2' },
    is: /expected a plug for each node, as in haone:1;hatwo:2, not "haone" alone$/,
    severity: 'error',
  },
  {
    why: 'a blank behind the colon',
    given: { pcmk_host_map: 'haone: 1' },
    is: /not "haone" alone/,
    severity: 'error',
  },
  {
    why: 'a reboot of two plugs, in a list with another separator',
    given: {
      pcmk_host_map: 'haone:1+5;hatwo:2+6',
      plug_separator: '+',
      pcmk_off_action: 'reboot',
      pcmk_trust_exit_code: 'true',
    },
    is: /whole list of plugs/,
    severity: 'warning',
  },
  {
    why: 'a plug in the list',
    given: { pcmk_host_list: 'haone:1' },
    is: /this parameter takes only node names, but "haone:1" includes a plug/,
  },
  {
    why: 'a node that is none',
    given: { pcmk_host_map: 'haone:1;hatwoo:2' },
    is: /there is no node hatwoo; did you mean hatwo\?/,
  },
  {
    why: 'a check that is none',
    given: { pcmk_host_check: 'static' },
    is: /expected one of dynamic-list, static-list/,
    severity: 'error',
  },
  {
    why: 'a list that does not count',
    given: { pcmk_host_list: 'haone', pcmk_host_check: 'status' },
    is: /is ignored with pcmk_host_check=status/,
  },
  {
    why: 'a parameter that is none',
    given: { pcmk_of_timeout: '5s' },
    is: /unknown fencing parameter; did you mean pcmk_off_timeout\?/,
  },
  {
    why: 'a delay that is none',
    given: { pcmk_delay_base: 'soon' },
    is: /expected a duration such as 20s or 2min; until this is fixed, the device will wait 60s$/,
    severity: 'error',
  },
  {
    why: 'delays parted by commas',
    given: { pcmk_delay_base: 'haone:5s,hatwo:0' },
    is: /separate entries with ";".* will wait 60s$/,
    severity: 'error',
  },
  {
    why: 'a delay for a node that is none',
    given: { pcmk_delay_base: 'haone:5s;hatow:0' },
    is: /there is no node hatow/,
  },
  {
    why: 'a most below the base',
    given: { pcmk_delay_max: '5s' },
    is: /less than pcmk_delay_base/,
  },
  {
    why: 'a time that is none',
    given: { pcmk_off_timeout: 'soon' },
    is: /expected a duration/,
    severity: 'error',
  },
  {
    why: 'tries that are none',
    given: { pcmk_off_retries: 'often' },
    is: /expected an integer/,
    severity: 'error',
  },
  {
    why: 'a limit that is none',
    given: { pcmk_action_limit: 'no' },
    is: /expected an integer/,
    severity: 'error',
  },
  {
    why: 'an action of its own',
    given: { action: 'reboot' },
    is: /this is ignored because the cluster chooses the action/,
  },
  {
    why: 'an agent with more time than the cluster gives',
    given: { power_timeout: '90' },
    is: /the agent will be killed after 60s/,
  },
  {
    why: 'SBD that is told off for a reboot',
    agent: 'fence_sbd',
    given: { method: 'onoff' },
    is: /leaves the node off permanently/,
  },
  {
    why: 'a heuristic alone',
    levels: level('ping'),
    is: /^l: devices="ping": ping cannot power off a node or confirm that it is off/,
    severity: 'error',
  },
  {
    why: 'a heuristic too late',
    levels: level('pdu,ping'),
    is: /ping is checked only after the node is already off; list it first/,
  },
  {
    why: 'a level for a node that is none',
    levels: level('pdu', 'hatow'),
    is: /there is no node hatow; did you mean hatwo/,
  },
  {
    why: 'a stopped device in a level',
    meta: { 'target-role': 'stopped' },
    levels: level('pdu'),
    is: /target-role of pdu is Stopped/,
  },
  {
    why: 'a device on its own target',
    given: { pcmk_host_map: 'haone:1' },
    constraints: banned('hatwo'),
    is: /^pdu: it can run only on haone,/,
  },
  {
    why: 'priorities that nobody has',
    properties: { 'priority-fencing-delay': '15s' },
    is: /no resource has a priority/,
  },
];

void t.test('each mistake produces one message', (t) => {
  for (const row of WRONG) {
    const faults = faultsOf(row);
    const found = faults.filter(({ text }) => row.is?.test(text));
    const said = faults.map(({ text }) => text).join('\n');
    t.equal(found.length, 1, `${row.why}: ${said}`);
    t.equal(found[0]?.severity, row.severity ?? 'warning', row.why);
  }
  t.end();
});

const RIGHT: readonly Row[] = [
  { why: 'two plugs, apart by their delays' },
  { why: 'names in another case', given: { pcmk_host_map: 'HAONE:1;HaTwo:2' } },
  { why: 'several plugs', given: { pcmk_host_map: 'haone:1,3;hatwo:2,4' } },
  {
    why: 'long units',
    given: { pcmk_delay_base: 'haone:15seconds;hatwo:0', pcmk_off_timeout: '2minutes' },
  },
  { why: 'a heuristic before a power device', levels: level('ping,pdu') },
  {
    why: 'a device kept off its only target',
    given: { pcmk_host_map: 'haone:1;hatwo:2' },
    constraints: banned('haone'),
  },
  { why: 'a map and a dynamic list', given: { pcmk_host_check: 'dynamic-list' } },
  {
    why: 'what Pacemaker documents',
    given: {
      pcmk_monitor_timeout: '120s',
      pcmk_reboot_timeout: '120s',
      pcmk_off_retries: '3',
      pcmk_action_limit: '-1',
      pcmk_host_argument: 'port',
    },
  },
  { why: 'an outlet that never stays off', given: { pcmk_off_action: 'reboot' } },
  { why: 'a monitor that does not log in', given: { pcmk_monitor_action: 'metadata' } },
  { why: 'an outlet that stays off', given: { pcmk_reboot_action: 'off' } },
];

void t.test('correct configurations produce no messages', (t) => {
  for (const row of RIGHT) t.same(faultsOf(row), [], row.why);
  t.end();
});

void t.test('a replaced action that is ignored is reported with the fix', (t) => {
  const ignored = {
    off: 'monitor',
    on: 'reboot',
    reboot: 'diag',
    status: 'list',
    monitor: 'off',
    list: 'cycle',
    metadata: 'x',
  };
  for (const [action, value] of Object.entries(ignored)) {
    const name = `pcmk_${action}_action`;
    t.match(JSON.stringify(faultsOf({ why: name, given: { [name]: value } })), `; remove ${name}`);
  }
  t.end();
});
