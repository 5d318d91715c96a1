/** Tests which levels a request uses, what their success proves, and how long they may take. */
import { milliseconds, nodeName } from '@holdfast/base';
import { readConfiguration } from '@holdfast/cib';
import {
  everyFenceDevice,
  fenceBudgetMs,
  type FenceDevice,
  fenceDeviceLeavesTargetOff,
  fenceDeviceOffCommand,
  type FenceOrder,
  fencePlanFor,
  type FencingConfig,
  impliedFenceLevels,
  readFencingConfig,
  redundancyOf,
} from '@holdfast/fencing';
import t from 'tap';
import { cutsRedundantConnections } from '#src/redundancy.js';
import { checkFencingLevels, checkLevelOwners } from '#src/verify/levels.js';
import { cibWith } from './support/cib.ts';
import { bmc, config, device, deviceOf, level } from './support/device.ts';

const target = nodeName('a');
const [LEFT, RIGHT] = [device('left', { ip: 'l' }), device('right', { ip: 'r' })];
const PING = deviceOf('fence_heuristics_ping', 'ping');
const KDUMP = deviceOf('fence_kdump', 'kdump');
const SBD = deviceOf('fence-sbd', 'sbd');

const text = (levels: readonly (readonly FenceDevice[])[]) =>
  levels.map((each) => each.map(({ id }) => id).join());
const plan = (fencer: FencingConfig, order: Partial<FenceOrder>) =>
  text(fencePlanFor(fencer, { target, action: 'off', ...order }));

void t.test('the levels of a request', (t) => {
  const written = config(
    [KDUMP, PING, LEFT, RIGHT, SBD, bmc('a')],
    [level('a', 1, 'kdump'), level('a', 2, 'ping', 'sbd'), level('a', 3, 'left', 'right')],
  );
  const storage = (id: string, host: string) => ({
    ...deviceOf('fence_scsi', id, { pcmk_host_list: host, devices: '/dev/x' }),
    isUnfencing: true,
  });
  const unfencing = config([storage('s2', 'a'), storage('s1', 'a'), storage('s3', 'b'), bmc('a')]);
  const [on, watchdog] = [{ action: 'on' } as const, { watchdogMs: milliseconds(1000) }];
  const rows: [string, FencingConfig, Partial<FenceOrder>, string[]][] = [
    [
      'an unwatched disk comes last',
      written,
      { isSbdLast: true },
      ['kdump', 'left,right', 'ping,sbd'],
    ],
    ['"on" omits devices that switch nothing', written, on, ['sbd', 'left,right']],
    ['a named supply brings its level', written, { device: 'left' }, ['left,right']],
    ['"on" for a named supply', written, { ...on, device: 'left' }, ['left']],
    ['a named device outside the levels', written, { device: 'bmc-a' }, ['bmc-a']],
    ["unfencing uses all of the node's storage devices", unfencing, on, ['s1,s2']],
    ['fencing also uses the other devices', unfencing, {}, ['bmc-a', 's1', 's2']],
    ['a watchdog cannot switch a node on', config([]), { ...on, ...watchdog }, []],
  ];
  for (const [why, fencer, order, levels] of rows) t.strictSame(plan(fencer, order), levels, why);
  t.end();
});

void t.test("another node's outlet is skipped if one of that node's levels has it", (t) => {
  const outlet = device('outlet', { plug: '2', pcmk_host_list: 'b' });
  const levels = [level('a', 1, 'left', 'outlet'), level('b', 1, 'bmc-b'), level('b', 2, 'outlet')];
  t.strictSame(plan(config([LEFT, outlet, bmc('b')], levels), {}), ['left']);
  t.strictSame(
    checkLevelOwners(config([bmc('b')], [level('a', 1, 'bmc-b'), level('b', 1, 'bmc-b')])),
    [
      {
        ...{ severity: 'error', element: 'fencing_topology', attribute: '', value: '' },
        what: 'bmc-b switches off b, so its level cannot fence a; correct the levels or the host list with crm configure edit',
      },
    ],
  );
  t.end();
});

/** Returns the usable levels of the nodes a and b, and the faults. `devices` maps IDs of the form KIND-NODE to roles. */
function withStoppedDevices(devices: Record<string, string>, levels: string) {
  const primitives = Object.entries(devices).map(([id, role]) => {
    const [kind, node] = id.split('-');
    return `<primitive id="${id}" class="stonith" type="${kind === 'bmc' ? 'fence_ipmilan' : 'fence_apc_snmp'}">
      <instance_attributes id="p${id}"><nvpair id="h${id}" name="pcmk_host_list" value="${node}"/></instance_attributes>
      <meta_attributes id="m${id}"><nvpair id="r${id}" name="target-role" value="${role}"/></meta_attributes>
    </primitive>`;
  });
  const { configuration } = readConfiguration(
    cibWith(`<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
      <resources>${primitives.join('')}</resources>
      <fencing-topology>${levels}</fencing-topology>`),
  );
  const fencer = readFencingConfig(configuration);
  const faults = checkFencingLevels(configuration, everyFenceDevice(configuration));
  return {
    a: plan(fencer, {}),
    b: plan(fencer, { target: nodeName('b') }),
    faults: faults.map(({ element, what }) => `${element}: ${what}`),
  };
}

const skipped = (id: string, stopped: string) =>
  `${id}: the level is skipped because the target-role of ${stopped} is Stopped`;

void t.test('a stopped device blocks only the levels that would use it', (t) => {
  const bmcs = { 'bmc-a': 'Started', 'bmc-b': 'Stopped' };
  const levelOf = (id: string, targets: string) =>
    `<fencing-level id="${id}" index="1" ${targets} devices="bmc-a,bmc-b"/>`;
  t.strictSame(
    withStoppedDevices(bmcs, levelOf('of-a', 'target="a"') + levelOf('of-b', 'target="b"')),
    { a: ['bmc-a'], b: [], faults: [skipped('of-b', 'bmc-b')] },
  );
  t.strictSame(
    withStoppedDevices(bmcs, levelOf('both', 'target-pattern="^[ab]$"')),
    { a: ['bmc-a'], b: [], faults: [skipped('both', 'bmc-b')] },
    'one level for both nodes',
  );
  t.strictSame(
    withStoppedDevices(bmcs, levelOf('later', 'target-pattern="^c$"')).faults,
    [skipped('later', 'bmc-b')],
    'a level for nodes that do not exist yet',
  );
  t.end();
});

void t.test('a level is skipped if one of its two outlets is stopped', (t) => {
  const { a, faults } = withStoppedDevices(
    { 'left-a': 'Started', 'right-a': 'Stopped' },
    '<fencing-level id="of-a" index="1" target="a" devices="left-a,right-a"/>',
  );
  t.strictSame(a, []);
  t.strictSame(faults, [skipped('of-a', 'right-a')]);
  t.end();
});

void t.test('the BMC of a node without levels is not used for another node', (t) => {
  const { configuration } = readConfiguration(
    cibWith(`<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
      <fencing-topology><fencing-level id="l" index="1" target="a" devices="bmc-a,bmc-b"/></fencing-topology>`),
  );
  const fencer = { ...readFencingConfig(configuration), devices: [bmc('a'), bmc('b')] };
  t.strictSame(plan(fencer, {}), ['bmc-a']);
  t.end();
});

void t.test('implied levels', (t) => {
  const disks = (id: string, agent: string, devices?: string) =>
    deviceOf(agent, id, devices === undefined ? {} : { devices });
  const rows: [string, FenceDevice[], FenceDevice[], string[]][] = [
    ['a stopped device forms no level', [], [bmc('a')], []],
    [
      'two agents find their own disks',
      [disks('1', 'fence_scsi'), disks('2', 'fence_mpath')],
      [],
      ['1,2'],
    ],
    [
      'one device covers the disks of another',
      [disks('1', 'fence_scsi', 'x,y'), disks('2', 'fence_scsi', 'x')],
      [],
      ['1', '2,1'],
    ],
  ];
  for (const [why, devices, disabledDevices, levels] of rows)
    t.strictSame(
      text(impliedFenceLevels({ ...config(devices), disabledDevices }, target)),
      levels,
      why,
    );
  t.end();
});

void t.test('the kinds of redundant connections', (t) => {
  for (const [agent, kind] of [
    ['fence-pdu', { name: 'power supplies', verb: 'switched off' }],
    ['fence_brocade', { name: 'storage paths', verb: 'switched off' }],
    ['fence_scsi', { name: 'shared disks', verb: 'cut off' }],
  ] as const)
    t.has(redundancyOf(deviceOf(agent, 'x')), kind, agent);
  t.strictSame(
    [
      [LEFT, RIGHT],
      [LEFT, PING],
    ].map(cutsRedundantConnections),
    [true, false],
  );
  t.end();
});

void t.test('what the success of a reboot proves, and whether the node then stays off', (t) => {
  const trusted = { pcmk_trust_exit_code: 'true' };
  const rows: [FenceDevice, string, string, boolean][] = [
    [LEFT, 'off', 'status', true],
    [device('trusted', trusted), 'off', 'exit-code', true],
    [SBD, 'reboot', 'exit-code', false],
    [KDUMP, 'off', 'exit-code', false],
    [{ ...PING, parameters: trusted }, 'off', 'condition', false],
    [deviceOf('fence-watchdog', 'watchdog'), 'off', 'watchdog', false],
  ];
  for (const [each, action, worth, staysOff] of rows) {
    t.strictSame(fenceDeviceOffCommand(each, 'reboot'), { action, worth }, each.id);
    t.equal(fenceDeviceLeavesTargetOff(each, 'reboot'), staysOff, each.id);
  }
  t.end();
});

void t.test('the budget is the sum of the timeouts and waits, plus 20%', (t) => {
  const parameters = {
    pcmk_delay_max: '5s',
    delay: '2',
    pcmk_off_timeout: '10s',
    pcmk_on_timeout: '40s',
  };
  const fencer = config([device('pdu', parameters), bmc('a')]);
  const rows: [Partial<FenceOrder>, number][] = [
    [{}, 1200 * (60 + 10 + 5 + 2 + 3)],
    [{ action: 'reboot', delayMs: milliseconds(10_000) }, 1200 * (80 + 10)],
    [{ action: 'on' }, 1200 * (60 + 40)],
  ];
  for (const [order, budgetMs] of rows)
    t.equal(fenceBudgetMs(fencer, { target, action: 'off', ...order }), budgetMs);
  t.end();
});

void t.test('a condition must be followed by a device that switches power', (t) => {
  const rows: [string, string[]][] = [
    ['c1,c2,p1,p2', []],
    ['c1,c2', ['c1 and c2 cannot power off a node']],
    ['c1,p1,c2', ['c2 is checked only after the node is already off']],
    ['c1,unknown', []],
    ['', []],
  ];
  const resources = ['c1', 'c2', 'p1', 'p2'].map(
    (id) => `<primitive id="${id}" class="stonith" type="${id < 'p' ? PING.agent : 'fence-pdu'}"/>`,
  );
  const { configuration } = readConfiguration(
    cibWith(`<resources>${resources.join('')}</resources>`),
  );
  for (const [ids, expected] of rows) {
    const devices = ids.match(/\w+/g) ?? [];
    const fencingLevels = [
      { id: 'l', index: 1, devices, target: { kind: 'name', name: target } as const },
    ];
    const faults = checkFencingLevels(
      { ...configuration, fencingLevels },
      everyFenceDevice(configuration),
    );
    t.matchOnly(
      faults.map(({ what }) => what),
      expected,
      ids,
    );
  }
  t.end();
});
