/** A fault that survives a reboot causes only a few fencing operations, and the healthy service keeps running. */
import { assert, epochMs } from '@holdfast/base';
import { cibSnapshot, fenceLimitWarnings, mayFenceUnfitMember } from '@holdfast/controller';
import { schedule, scheduleAnswer } from '@holdfast/scheduler';
import t from 'tap';
import { type LoopSite, loopSite, metaXml, serviceXml } from './support/fence-loops.ts';

const LONG_MS = 420_000;
const BOTH = ['start', 'stop'];
const REPORT = serviceXml('report');
const GROUP = `<group id="g">${serviceXml('ip')}${REPORT}</group>`;
const CLONES = { isOwnershipChecked: false };
const PREFERS_HATWO = '<rsc_location id="l" rsc="report" node="hatwo" score="500"/>';

void t.test('the limit is reported, survives a blackout, and ends with a cleanup', (t) => {
  const { world, haone, hatwo, cuts, alerts, fail, running, cleanUp } = loopSite(
    serviceXml('report', undefined, metaXml('failure-retry', '10s')),
  );
  fail(BOTH);
  world.run(LONG_MS);
  t.same([cuts.toSorted(), running()], [['haone fence', 'hatwo fence'], ['web']]);
  t.match(alerts.at(-1), /report has caused repeated fencing.*crm resource cleanup report$/);
  world.hardware.fail('pdu');
  world.run(1000);
  world.hardware.repair('pdu');
  world.run(120_000);
  t.same([cuts.length, running()], [2, ['web']]);
  assert(haone.daemon !== undefined, 'the node has booted');
  const { controller } = haone.daemon.node;
  t.same(fenceLimitWarnings(controller), alerts.slice(-1));
  const { ledger } = schedule({ cib: cibSnapshot(controller), now: epochMs(0), explain: true });
  t.match(
    ledger && scheduleAnswer(ledger, 'report'),
    /report has caused repeated fencing.*crm resource cleanup report/s,
  );
  world.hardware.fail('hatwo');
  world.run(30_000);
  cleanUp(haone);
  world.hardware.repair('hatwo');
  world.run(120_000);
  t.same(running(), ['report', 'web']);
  t.same(hatwo.daemon && fenceLimitWarnings(hatwo.daemon.node.controller), [], 'it was absent');
  t.end();
});

const CASES = [
  { name: 'timeouts', tasks: BOTH, fault: { effect: 'hangs' } },
  { name: 'start with on-fail=fence', xml: serviceXml('report', 'start'), tasks: ['start'] },
  {
    name: 'monitor with on-fail=fence',
    xml: serviceXml('report', 'monitor'),
    tasks: ['monitor'],
    fault: { sparesProbes: true },
  },
  { name: 'probe and stop', tasks: ['monitor', 'stop'] },
  { name: 'group', xml: GROUP, tasks: BOTH, left: ['ip', 'web'] },
  { name: 'clone', xml: `<clone id="c">${REPORT}</clone>`, tasks: BOTH, options: CLONES },
  {
    name: 'cloned group',
    xml: `<clone id="c">${GROUP}</clone>`,
    tasks: BOTH,
    options: CLONES,
    left: ['ip', 'ip', 'web'],
  },
  {
    name: 'one broken node',
    tasks: BOTH,
    fault: { node: 'hatwo' },
    options: { constraints: PREFERS_HATWO },
    left: ['report', 'web'],
  },
  {
    name: 'probe on one broken node',
    xml: `<group id="g">${REPORT}${serviceXml('mail')}</group>`,
    tasks: ['monitor', 'stop'],
    fault: { node: 'hatwo' },
    options: { constraints: PREFERS_HATWO },
    left: ['mail', 'report', 'web'],
  },
  { name: 'watchdog', tasks: BOTH, options: { fencing: 'watchdog' } },
  { name: 'SBD', tasks: BOTH, options: { fencing: 'sbd' } },
] as const;

for (const each of CASES)
  void t.test(`two operations end the loop: ${each.name}`, (t) => {
    const { xml, tasks, fault, options, left } = {
      xml: REPORT,
      fault: {},
      options: {},
      left: ['web'],
      ...each,
    };
    const { world, cuts, fail, running } = loopSite(xml, options);
    fail(tasks, fault);
    t.ok(world.run(LONG_MS));
    t.same([cuts.length, running()], [2, left]);
    t.end();
  });

void t.test('the members before a blocked one start and fail over', (t) => {
  const { world, cuts, fail, running } = loopSite(GROUP);
  fail(['monitor', 'stop']);
  world.run(LONG_MS);
  t.same([cuts.length, running()], [2, ['ip', 'web']]);
  world.hardware.fail(world.hosts.find(({ services }) => services.get('ip'))?.name ?? '');
  world.run(30_000);
  t.same([cuts.length, running()], [2, ['ip', 'web']]);
  t.end();
});

void t.test('a later failed stop blocks the resource, and does not expire', (t) => {
  const { world, haone, cuts, fail, running, cleanUp } = loopSite(
    serviceXml('report', undefined, metaXml('failure-timeout', '100s')),
    { constraints: PREFERS_HATWO },
  );
  fail(BOTH, { node: 'hatwo' });
  world.run(200_000);
  fail(['stop'], { node: 'haone', times: 1 });
  world.run(200_000);
  t.same([cuts.length, running()], [2, ['web']]);
  cleanUp(haone);
  t.same([cuts.length, running()], [2, ['report', 'web']]);
  t.end();
});

void t.test('an instance that may be promoted is always fenced', (t) => {
  const clone = `<clone id="c">${metaXml('promotable', 'true')}${serviceXml('report', 'demote').replace('<operations>', '$&<op id="p" name="monitor" interval="9s" role="Promoted"/>')}</clone>`;
  const { world, haone, cuts, fail, running } = loopSite(clone, CLONES);
  fail(BOTH, { node: 'hatwo' });
  world.run(200_000);
  t.same([cuts.length, haone.services.promoted()], [2, ['report']]);
  for (const task of ['monitor', 'demote'])
    world.agentFaults.add({ task, effect: 'fails', resource: 'report' });
  world.run(200_000);
  t.same([cuts.slice(2), running()], [['haone fence'], ['web']]);
  t.end();
});

void t.test('resources that fail together share their operations', (t) => {
  const { world, cuts, fail, running } = loopSite(REPORT + serviceXml('mail') + serviceXml('ftp'));
  for (const resource of ['report', 'mail', 'ftp']) fail(BOTH, { resource });
  world.run(LONG_MS);
  t.ok(cuts.length <= 4, cuts.join());
  t.same(running(), ['web']);
  t.end();
});

const TICKET = {
  constraints: '<rsc_ticket id="t" rsc="report" ticket="site" loss-policy="fence"/>',
};

void t.test('a service that starts at boot without its ticket is stopped in the end', (t) => {
  const { world, haone, hatwo, cuts, running } = loopSite(REPORT, TICKET);
  world.on('daemon-started', ({ node }) => {
    if (node === 'hatwo') hatwo.services.activate('report', true);
  });
  hatwo.crashDaemon();
  hatwo.startDaemon();
  world.run(LONG_MS);
  t.same([cuts, running()], [['hatwo fence', 'hatwo fence'], ['web']]);
  for (const granted of ['true', 'false', 'true', 'false']) {
    haone.request('t', {
      kind: 'change-ticket',
      ticket: 'site',
      values: { granted },
      user: 'root',
    });
    world.run(100_000);
  }
  t.same(cuts.slice(2), ['haone fence', 'haone fence'], 'a revocation is never limited');
  t.end();
});

void t.test('a survivor resets itself twice, and then runs the other services', (t) => {
  const { world, cuts, fail, running } = loopSite();
  world.hardware.fail('hatwo');
  world.run(30_000);
  fail(BOTH);
  world.run(LONG_MS);
  t.same([cuts, running()], [['haone panic', 'haone panic'], ['web']]);
  t.end();
});

void t.test('a survivor does not reset itself if its peer was stopped', (t) => {
  const { world, hatwo, cuts, fail, running } = loopSite();
  hatwo.request('stop', { kind: 'stop' });
  world.run(30_000);
  fail(BOTH);
  world.run(60_000);
  t.same([cuts, running()], [[], ['web']]);
  t.end();
});

void t.test('a node whose disk hangs after every boot is left off', (t) => {
  const { world, haone, hatwo, cuts, alerts } = loopSite('');
  for (let round = 0; round < 3; round += 1) {
    for (const name of ['holdfast-disk', 'terminate'])
      haone.request(name, {
        kind: 'set-attribute',
        node: hatwo.name,
        name,
        value: 'true',
        lifetime: 'reboot',
        user: 'root',
      });
    world.run(90_000);
  }
  t.same([cuts.length, hatwo.isPowered()], [3, false]);
  t.matchOnly(alerts, [/hatwo is left off.*crm fence on hatwo/]);
  haone.request('on', { kind: 'fence', node: hatwo.name, action: 'on' });
  world.run(90_000);
  assert(haone.daemon !== undefined, 'the node runs');
  t.notOk(mayFenceUnfitMember(haone.daemon.node.controller, hatwo.name, haone.now()));
  t.end();
});

void t.test('a split pair without wait_for_all stops fencing', (t) => {
  const { world, cuts, running } = loopSite('', { waitsForAll: false });
  world.network.partition([['haone'], ['hatwo']]);
  world.run(2 * LONG_MS);
  t.same([cuts.length, running()], [6, ['web']]);
  t.end();
});

/** Cuts off hatwo each time that it has rejoined. */
function flap({ world }: LoopSite, times: number) {
  for (let round = 0; round < times; round += 1) {
    world.network.partition([['hatwo'], ['haone', 'pdu']]);
    world.run(20_000);
    world.network.heal();
    world.run(70_000);
  }
}

void t.test('a node that keeps rejoining and being lost is left off', (t) => {
  const site = loopSite('');
  const { world, haone, hatwo, cuts, alerts, running } = site;
  flap(site, 22);
  t.same([cuts.length, hatwo.isPowered(), running()], [20, false, ['web']]);
  t.match(alerts.at(-1), /hatwo is left off.*20 times.*fence-loss-limit.*crm fence on hatwo/);
  haone.request('on', { kind: 'fence', node: hatwo.name, action: 'on' });
  world.run(90_000);
  assert(haone.daemon !== undefined, 'the node runs');
  t.same(fenceLimitWarnings(haone.daemon.node.controller), []);
  haone.request('c', { kind: 'cleanup', resource: undefined, node: undefined, isOnlyFailed: true });
  world.run(10_000);
  flap(site, 1);
  t.same([cuts.length, hatwo.isPowered()], [21, true], 'a cleanup resets the count');
  t.end();
});

for (const [limit, expected] of [
  ['2', [2, false]],
  ['0', [21, true]],
] as const)
  void t.test(`fence-loss-limit=${limit}`, (t) => {
    const site = loopSite('', { properties: { 'fence-loss-limit': limit } });
    flap(site, 21);
    t.same([site.cuts.length, site.hatwo.isPowered()], expected);
    t.end();
  });
