/** Tests that no level leaves one of a node's power supplies or storage paths connected. */
import { nodeName } from '@holdfast/base';
import {
  type FenceDevice,
  type FenceLevel,
  fencePlanFor,
  type FencingConfig,
} from '@holdfast/fencing';
import { checkFenceDeviceParameters } from '#src/verify/device-parameters.js';
import { checkLevelOwners } from '#src/verify/levels.js';
import { checkSupplies } from '#src/verify/supplies.js';
import t from 'tap';
import { config, device, level } from './support/device.js';

function at(id: string, host: number, agent = 'fence-pdu', more = {}): FenceDevice {
  return { ...device(id, { ip: `192.0.2.${host}`, pcmk_host_map: 'a:1', ...more }), agent };
}

const LEFT = at('left', 1);
const PAIR = [LEFT, at('right', 2)];
const BMC = at('bmc', 3, 'fence-ipmi');
const BOTH = 'a: left,right';
const pair = (agent: string, more = {}): FenceDevice[] => [
  at('left', 1, agent, more),
  at('right', 2, agent, more),
];

const shelves = (left: string, right: string, agent = 'fence_scsi'): FenceDevice[] => [
  at('left', 1, 'fence_scsi', { devices: left }),
  at('right', 1, agent, { devices: right }),
];

const ROWS: readonly (readonly [why: string, FenceDevice[], FenceLevel[], topology?: string])[] = [
  ['no topology', PAIR, [], BOTH],
  ['separate levels', PAIR, [level('a', 1, 'left'), level('a', 2, 'right')], BOTH],
  ['a PDU in no level', PAIR, [level('a', 1, 'left')], BOTH],
  ['one PDU as a fallback', PAIR, [level('a', 1, 'left', 'right'), level('a', 2, 'right')], BOTH],
  ['external agents', pair('fence_apc_snmp'), [], BOTH],
  ['an unknown agent with numbered plugs', pair('fence_acme'), [], BOTH],
  ['an unknown agent with named machines', pair('fence_acme', { pcmk_host_map: 'a:vm1' }), []],
  ['an unknown agent beside a PDU', [LEFT, at('board', 3, 'fence_acme')], []],
  ['two storage switches', pair('fence_ifmib'), [], BOTH],
  ['named outlets', pair('fence_wti', { pcmk_host_map: '' }), [], `${BOTH} b: left,right`],
  ['two outlets of one PDU', [LEFT, at('right', 1, 'fence-pdu', { plug: '2' })], [], BOTH],
  ['a forwarded port', [LEFT, at('right', 1, 'fence-pdu', { ipport: '1162' })], [], BOTH],
  ['a third supply', [...PAIR, at('top', 4)], [level('a', 1, 'left', 'right')], `${BOTH},top`],
  ['the BMC is kept', [...PAIR, BMC], [], 'a: bmc left,right'],
  [
    'other targets are kept',
    PAIR,
    [level('a', 1, 'left'), level('b', 1, 'x'), level('c', 1, 'y')],
    `${BOTH} b: x c: y`,
  ],
  [
    'a condition is kept',
    [...PAIR, at('ping', 5, 'fence_heuristics_ping')],
    [level('a', 1, 'ping', 'left')],
    'a: ping,left,right',
  ],
  ['two disk shelves', shelves('/dev/a', '/dev/b'), [], BOTH],
  ['a multipath shelf', shelves('/dev/a', '/dev/mapper/b', 'fence_mpath'), [], BOTH],
  ['overlapping disks', shelves('/dev/a,/dev/b', '/dev/b,/dev/c'), [], BOTH],
  ['disks that the agent finds', shelves('', '/dev/b'), [], BOTH],
  ['a shelf in no level', shelves('/dev/a', '/dev/b'), [level('a', 1, 'left')], BOTH],
  ['two shelves in one level', shelves('/dev/a', '/dev/b'), [level('a', 1, 'left', 'right')]],
  ['the same disks', shelves('/dev/a,/dev/b', '/dev/b, /dev/a'), []],
  ['one level', PAIR, [level('A', 1, 'right', 'left')]],
  ['a BMC in the level', [...PAIR, BMC], [level('a', 1, 'left', 'bmc')]],
  ['a PDU and a BMC', [LEFT, BMC], []],
  ['a PDU for each node', [LEFT, at('right', 2, 'fence-pdu', { pcmk_host_map: 'b:1' })], []],
  ['one outlet over two protocols', [LEFT, at('ssh', 1, 'fence-console', { ipport: '22' })], []],
];

const NODES = [nodeName('a'), nodeName('b')];

function plans(setup: FencingConfig, minimum = 2): string | undefined {
  const texts = NODES.flatMap((target) => {
    const levels = fencePlanFor(setup, { target, action: 'off' });
    const text = levels.map((devices) => devices.map(({ id }) => id).join()).join(' ');
    return levels.some(({ length }) => length >= minimum) ? `${target}: ${text}` : [];
  });
  return texts.length === 0 ? undefined : texts.join(' ');
}

void t.test('without a topology, the devices for redundant connections form one level', (t) => {
  for (const [why, devices, , topology] of ROWS.filter(([, , levels]) => levels.length === 0)) {
    t.equal(plans(config(devices)), topology, why);
    t.same(checkSupplies(config(devices), NODES), [], why);
  }
  t.end();
});

void t.test('a disabled PDU still supplies its node, so the other one confirms nothing', (t) => {
  const setup = { ...config([LEFT, BMC]), disabledDevices: PAIR.slice(1) };
  t.equal(plans(setup, 1), 'a: bmc');
  t.end();
});

void t.test('a configured partial level is an error with the command that completes it', (t) => {
  for (const [why, devices, levels, topology] of ROWS.filter(([, , each]) => each.length > 0)) {
    const [fault] = checkSupplies(config(devices, levels), NODES);
    t.equal(fault?.what.replace(/.*crm configure fencing_topology /, ''), topology, why);
    t.equal(fault?.severity, topology && 'error', why);
  }
  t.end();
});

void t.test('settings that defeat the discharge time are reported', (t) => {
  for (const [agent, parameters, expected] of [
    ['fence_apc_snmp', { discharge_time: '2.5s' }, /^$/],
    ['fence-pdu', { discharge_time: 'soon' }, /^error: expected a duration.*3s is used/],
    ['fence-pdu', { discharge_time: '0.5' }, /^warning: .*1s is used/],
    ['fence-pdu', { discharge_time: '3000' }, /^warning: .*check the unit/],
    ['fence-pdu', { discharge_time: '0' }, /^warning: .*can run twice/],
    ['fence-sbd', { discharge_time: '3' }, /^warning: this is ignored/],
    ['fence_apc', { pcmk_off_action: 'reboot', pcmk_trust_exit_code: 'true' }, /may bridge/],
  ] as const) {
    const faults = checkFenceDeviceParameters(
      { device: at('d', 1, agent, parameters) },
      config([]),
    );
    t.match(faults.map(({ severity, what }) => `${severity}: ${what}`).join(), expected);
  }
  t.end();
});

void t.test('a level does not use the BMC or the fixed outlet of another node', (t) => {
  for (const [agent, more] of [
    ['fence_ipmilan', {}],
    ['fence-pdu', { plug: '3' }],
  ] as const) {
    const devices = ['a', 'b'].map((node, index) =>
      at(`of-${node}`, index, agent, { ...more, pcmk_host_map: '', pcmk_host_list: node }),
    );
    const common = config(
      devices,
      ['a', 'b'].map((node) => level(node, 1, 'of-a', 'of-b')),
    );
    t.same([plans(common, 1), checkLevelOwners(common)], ['a: of-a b: of-b', []], agent);
    const swapped = config(devices, [level('a', 1, 'of-b'), level('b', 1, 'of-a')]);
    t.equal(plans(swapped, 1), undefined, agent);
    t.match(checkLevelOwners(swapped), [{ severity: 'error', what: /^of-b switches off b, so/ }]);
  }
  t.end();
});

void t.test('a level of two outlets is not reduced to one because of a wrong host list', (t) => {
  const outlet = (id: string, host: number, node: string) =>
    at(id, host, 'fence-pdu', { plug: '1', pcmk_host_map: '', pcmk_host_list: node });
  const setup = config(
    [
      outlet('left', 1, 'a'),
      outlet('right', 2, 'b'),
      at('bmc', 3, 'fence-ipmi', { pcmk_host_map: 'b:1' }),
    ],
    [level('a', 1, 'left', 'right'), level('b', 1, 'bmc')],
  );
  t.equal(plans(setup, 1), 'b: bmc');
  t.match(checkLevelOwners(setup), [
    { what: /^right switches off b, so its level cannot fence a/ },
  ]);
  t.end();
});
