/** Tests the detection of fencing that would be unavailable when needed. */
import t from 'tap';
import { type CibFault, describeCibFault } from '@holdfast/cib';
import { type FencingSurroundings, verifyCibWithFencing } from '@holdfast/fencing';
import { cibWith } from './support/cib.js';

type Device = {
  readonly id: string;
  readonly agent?: string;
  readonly parameters?: Readonly<Record<string, string>>;
};

function device({ id, agent = 'fence_x', parameters = {} }: Device): string {
  const pairs = Object.entries(parameters)
    .map(([name, value], at) => `<nvpair id="${id}-${at}" name="${name}" value="${value}"/>`)
    .join('');
  return `<primitive id="${id}" class="stonith" type="${agent}"><instance_attributes id="${id}-i">${pairs}</instance_attributes></primitive>`;
}

type Setup = {
  readonly nodes?: readonly string[];
  readonly devices: readonly Device[];
  readonly properties?: Readonly<Record<string, string>>;
  readonly levels?: readonly string[];
  /** Priority of the resource that is not a fence device. */
  readonly priority?: string;
  readonly constraints?: string;
  readonly resources?: string;
};

function faultsOf(setup: Setup, surroundings?: FencingSurroundings): readonly CibFault[] {
  const { nodes = ['a', 'b'], devices, properties = {}, levels = [] } = setup;
  const { priority = '0', constraints = '', resources = '' } = setup;
  const meta = `<meta_attributes id="web-m"><nvpair id="web-p" name="priority" value="${priority}"/></meta_attributes>`;
  const pairs = Object.entries(properties)
    .map(([name, value], at) => `<nvpair id="p-${at}" name="${name}" value="${value}"/>`)
    .join('');
  const names = nodes.map((name, at) => `<node id="${at + 1}" uname="${name}"/>`).join('');
  return verifyCibWithFencing(
    cibWith(
      `<crm_config><cluster_property_set id="cib-bootstrap-options">${pairs}</cluster_property_set></crm_config><nodes>${names}</nodes><resources>${devices.map(device).join('')}<primitive id="web" class="ocf" provider="h" type="d">${meta}</primitive>${resources}</resources><constraints>${constraints}</constraints><fencing-topology>${levels.join('')}</fencing-topology>`,
    ),
    surroundings,
  );
}

function said(setup: Setup, surroundings?: FencingSurroundings): string {
  return faultsOf(setup, surroundings).map(describeCibFault).join('\n');
}

const A = (more: Record<string, string> = {}): Device => ({
  id: 'fence-a',
  parameters: { pcmk_host_list: 'a', ...more },
});
const B = (more: Record<string, string> = {}): Device => ({
  id: 'fence-b',
  parameters: { pcmk_host_map: 'b:2', ...more },
});
const BOTH = (more: Record<string, string> = {}): Device => ({
  id: 'pdu',
  parameters: { pcmk_host_map: 'a:1;b:2', ...more },
});

void t.test('a diskless watchdog does not count as fencing in a two-node cluster', (t) => {
  for (const name of ['stonith-watchdog-timeout', 'fencing-watchdog-timeout']) {
    const properties = { [name]: '10s' };
    const alone = faultsOf({ devices: [], properties });
    const found = alone.find(({ what }) =>
      what.includes('cannot confirm that a node is off in a two-node cluster'),
    );
    t.equal(found?.severity, 'error', 'it is an error if there is no other fence device');
    t.match(said({ devices: [BOTH()], properties }), /only the fence devices are used/);
    const three = { nodes: ['a', 'b', 'c'], devices: [], properties };
    t.notMatch(said(three), /watchdog|no fence device/);
    const disk = { id: 'disk', agent: 'fence_sbd' };
    t.notMatch(said({ devices: [disk], properties }), /watchdog without/);
  }
  t.notMatch(
    said({ devices: [BOTH()], properties: { 'stonith-watchdog-timeout': '0' } }),
    /watchdog/,
  );
  t.end();
});

void t.test('disabled fencing is reported under both property names', (t) => {
  for (const name of ['stonith-enabled', 'fencing-enabled']) {
    t.match(
      said({ devices: [BOTH()], properties: { [name]: 'false' } }),
      /without confirmation that the node is off/,
      name,
    );
  }
  t.end();
});

const LIVE: FencingSurroundings = { ringAddresses: ['192.0.2.1', '192.0.2.2', '2001:db8:0:1::5'] };

void t.test('a fence device on the cluster network is reported', (t) => {
  const rows = [
    { ip: '192.0.2.77', is: true, why: 'the same network' },
    { ip: '192.0.3.77', is: false, why: 'the next one' },
    { ip: '2001:db8:0:1::9', is: true, why: 'the same /64' },
    { ip: '2001:db8:0:0001:1:2:3:4', is: true, why: 'written out' },
    { ip: '2001:db8:0:2::9', is: false, why: 'another /64' },
    { ip: 'pdu.example', is: false, why: 'a name says nothing' },
  ];
  for (const { ip, is, why } of rows) {
    const text = said({ devices: [BOTH({ ip })] }, LIVE);
    t.equal(/on the same network as the ring/.test(text), is, why);
  }
  t.notMatch(
    said({ devices: [BOTH({ ip: '192.0.2.77' })] }),
    /network/,
    'the network is unknown without a running cluster',
  );
  t.end();
});

void t.test('a node with only one fencing path is reported', (t) => {
  const one = said({ devices: [BOTH()] }, LIVE);
  t.match(one, /^a: pdu is the only way to fence this node/m);
  t.match(one, /^b: pdu is the only way/m);
  const devices = [BOTH(), A(), B({ pcmk_host_map: 'b:guest' })];
  const two = said({ devices }, LIVE);
  t.notMatch(two, /only way/);
  const levels = [
    '<fencing-level id="l1" target="a" index="1" devices="fence-a"/>',
    '<fencing-level id="l2" target="a" index="2" devices="pdu"/>',
    '<fencing-level id="l3" target="b" index="1" devices="pdu,fence-b"/>',
  ];
  const mixed = said({ devices, levels }, LIVE);
  t.notMatch(mixed, /^a: .*only way/m);
  t.match(mixed, /^b: pdu and fence-b is the only way/m);
  t.match(
    said({ nodes: ['a', 'c'], devices: [A()] }, LIVE),
    /^c: no fence device can fence this node/m,
  );
  t.notMatch(said({ devices: [BOTH()] }), /only way/, 'this is not reported on every change');
  t.end();
});

void t.test('a BMC or outlet shared by two nodes is reported, even across devices', (t) => {
  const board = (id: string, host: string, more = {}, agent = 'fence-ipmi'): Device => ({
    id,
    agent,
    parameters: { pcmk_host_list: host, ip: '198.51.100.21', ...more },
  });
  const redfish = (id: string, host: string, system?: string): Device =>
    board(id, host, system === undefined ? {} : { systems_uri: system }, 'fence-redfish');
  const outlet = (id: string, map: string, ip = '198.51.100.9', more = {}): Device => ({
    id,
    agent: 'fence-pdu',
    parameters: { pcmk_host_map: map, ip, ...more },
  });
  const listless = (more: object): Device => ({
    id: 'x',
    agent: 'fence-ipmi',
    parameters: { ip: '198.51.100.21', ...more },
  });
  const rows: readonly (readonly [string, readonly Device[], RegExp | undefined])[] = [
    ['the board of the other', [board('x', 'a'), board('y', 'b')], /^y: .*the BMC of a/],
    [
      'the same by the agent of others',
      [board('x', 'a'), board('y', 'b', {}, 'fence_ipmilan')],
      /fencing b would power off a/,
    ],
    [
      'another port',
      [board('x', 'a', { ipport: '6231' }), board('y', 'b', { ipport: '6232' })],
      undefined,
    ],
    ['one Redfish BMC', [redfish('x', 'a'), redfish('y', 'b')], /the BMC of a \(x\)/],
    ['one Redfish system', [redfish('x', 'a', '/s/1'), redfish('y', 'b', '/s/1/')], /the BMC of a/],
    ['the only Redfish system', [redfish('x', 'a', '/s/1'), redfish('y', 'b')], /the BMC of a/],
    ['two Redfish systems', [redfish('x', 'a', '/s/1'), redfish('y', 'b', '/s/2')], undefined],
    [
      'two Redfish services behind a proxy',
      [
        board('x', 'a', { redfish_uri: '/a' }, 'fence_redfish'),
        board('y', 'b', { 'redfish-uri': '/b' }, 'fence_redfish'),
      ],
      undefined,
    ],
    ['two devices for one node', [board('x', 'a'), board('y', 'a')], undefined],
    [
      'one outlet',
      [outlet('x', 'a:1'), outlet('y', 'b:2,1')],
      /b uses an outlet that x assigns to a/,
    ],
    [
      'one outlet, in a list with another separator',
      [outlet('x', 'a:1'), outlet('y', 'b:2+1', undefined, { plug_separator: '+' })],
      /b uses an outlet that x assigns to a/,
    ],
    ['one plug of a map', [outlet('x', 'a:1;b:2,1')], /a and b share a plug/],
    ['one plug under two names of a node', [outlet('x', 'a:1;a.example:1;b:2')], undefined],
    ['a node twice', [outlet('x', 'a:1;A:5;b:2')], /a is listed twice.* write a:1,5/],
    ['a fixed plug', [outlet('x', 'a:1;b:2', undefined, { plug: '1' })], /has one switch/],
    ['one BMC for both', [board('x', 'a b')], /param x set pcmk_host_list NODE/],
    ['a BMC without a list', [listless({})], /has one switch, but is used for a and b/],
    ['a BMC with a host check', [listless({ pcmk_host_check: 'none' })], undefined],
    [
      'the addresses of BMCs in a map',
      [
        {
          id: 'x',
          agent: 'fence_ipmilan',
          parameters: { pcmk_host_map: 'a:k;b:l', pcmk_host_argument: 'ip' },
        },
      ],
      undefined,
    ],
    ['two blades', [board('x', 'a', { target: '1' }), board('y', 'b', { target: '2' })], undefined],
    ['each has its own', [outlet('x', 'a:1'), outlet('y', 'b:2')], undefined],
    ['on another strip', [outlet('x', 'a:1'), outlet('y', 'b:1', '198.51.100.10')], undefined],
    [
      'a hypervisor, by the names of its guests',
      [board('x', 'a', {}, 'fence_virsh'), board('y', 'b', {}, 'fence_virsh')],
      undefined,
    ],
  ];
  for (const [why, devices, is] of rows) {
    const text = said({ devices })
      .split('\n')
      .filter((line) => /correct that with/.test(line))
      .join('\n');
    if (is === undefined) t.equal(text, '', why);
    else t.match(text, is, why);
  }
  t.end();
});

void t.test('an unknown agent that lists no node is reported', (t) => {
  t.match(
    said({ devices: [{ id: 'bmc', agent: 'fence_custom' }] }, LIVE),
    /^bmc: the device lists no nodes/m,
  );
  t.notMatch(said({ devices: [BOTH()] }, LIVE), /names no node/);
  t.end();
});

void t.test('a priority delay needs a resource that distinguishes the nodes', (t) => {
  const warnings = (name: string, value: string): readonly string[] => {
    const meta = `<nvpair id="c-p" name="priority" value="5"/><nvpair id="c-o" name="${name}" value="${value}"/>`;
    return faultsOf({
      devices: [A(), B()],
      properties: { 'priority-fencing-delay': '15s' },
      resources: `<clone id="c"><meta_attributes id="c-m">${meta}</meta_attributes><primitive id="db" class="ocf" provider="h" type="d"/></clone>`,
    }).flatMap(({ attribute, what }) => (attribute === 'priority-fencing-delay' ? what : []));
  };
  t.match(warnings('interleave', 'true'), [/only clones that run on both nodes have a priority/]);
  t.same(warnings('promotable', 'true'), []);
  t.same(warnings('clone-max', '1'), []);
  t.end();
});
