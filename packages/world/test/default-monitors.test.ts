/** The monitors that the cluster adds to a resource that has none. */
import { epochMs } from '@holdfast/base';
import { readNodeMachine } from '@holdfast/node';
import { schedule } from '@holdfast/scheduler';
import t from 'tap';
import { simulatedPair } from './support/pair.ts';

function primitive(inside = ''): string {
  return `<primitive id="web" class="ocf" provider="holdfast" type="service">${inside}</primitive>`;
}

function monitor(attributes: string): string {
  return `<operations><op id="m" name="monitor" ${attributes}/></operations>`;
}

function meta(id: string, name: string, value: string): string {
  return `<meta_attributes id="${id}"><nvpair id="${id}-1" name="${name}" value="${value}"/></meta_attributes>`;
}

function site(web: string, constraints = '') {
  const pair = simulatedPair({ level: 'memberships', web, constraints, isOwnershipChecked: false });
  const { world, haone } = pair;
  return {
    ...pair,
    isRecovered: () => {
      world.run(15_000);
      haone.services.deactivate('web');
      world.run(30_000);
      return haone.services.running().includes('web');
    },
  };
}

void t.test('a resource without a monitor is recovered, and its configuration is kept', (t) => {
  const { haone, hatwo, isRecovered } = site(primitive());
  t.ok(isRecovered());
  for (const host of [haone, hatwo]) {
    const { daemon } = host;
    if (daemon === undefined) throw new Error('both daemons run');
    const { cib, root } = readNodeMachine(daemon.node);
    t.notMatch(JSON.stringify(root), /monitor/);
    const { actions } = schedule({ cib, now: epochMs(host.wallMs()) }).graph;
    t.equal(actions.length, 0, 'a client finds nothing to do either');
  }
  t.end();
});

void t.test('an explicit setting keeps its meaning', (t) => {
  for (const inside of [
    monitor('interval="10s" enabled="false"'),
    monitor('interval="0"'),
    monitor('interval="1h"'),
    meta('w', 'harmless-warnings', 'no-monitor'),
  ])
    t.notOk(site(primitive(inside)).isRecovered(), inside);
  t.end();
});

void t.test('default monitors wait until every member has them', (t) => {
  const { world, haone } = simulatedPair({
    level: 'memberships',
    web: primitive(),
    previousRelease: ['hatwo'],
  });
  const tasks: string[] = [];
  world.on('operation-started', ({ op }) => tasks.push(op.task));
  haone.services.deactivate('web');
  world.run(30_000);
  t.same(tasks, []);
  t.end();
});

void t.test('the Promoted role gets its own monitor', (t) => {
  const clone = `<clone id="c">${meta('c-m', 'promotable', 'true')}${primitive(monitor('interval="10s"'))}</clone>`;
  const score = '<rsc_location id="p" rsc="c" role="Promoted" node="haone" score="100"/>';
  const { haone, isRecovered, runUntil } = site(clone, score);
  runUntil('web is promoted', () => haone.services.promoted().includes('web'));
  t.ok(isRecovered());
  t.end();
});

void t.test('a default monitor that has never succeeded stops nothing', (t) => {
  const { world, haone, hatwo, isRecovered } = site(primitive());
  const fault = {
    task: 'monitor',
    effect: 'fails',
    resource: 'web',
    times: Infinity,
    sparesProbes: true,
  } as const;
  for (const host of [hatwo, haone]) host.crashDaemon();
  world.agentFaults.add(fault);
  for (const host of [hatwo, haone]) host.startDaemon();
  world.run(120_000);
  t.ok((haone.services.uptimeMs('web') ?? 0) > 120_000);
  const warnings = () => [...(haone.daemon?.node.executor.warnings.values() ?? [])];
  t.match(warnings(), [{ active: [{ code: 'monitor-failed' }] }]);
  world.agentFaults.remove(fault);
  t.ok(isRecovered(), 'after a success, a failure counts');
  t.same(warnings(), []);
  t.end();
});

void t.test('a resource that stops between its probe and its first monitor is recovered', (t) => {
  const { world, haone, hatwo } = site(primitive());
  let wasStopped = false;
  world.on('operation-started', ({ op }) => {
    if (wasStopped || op.resource !== 'web' || op.intervalMs === 0) return;
    wasStopped = true;
    haone.services.deactivate('web');
  });
  for (const host of [hatwo, haone]) host.crashDaemon();
  for (const host of [hatwo, haone]) host.startDaemon();
  world.run(60_000);
  t.ok(wasStopped);
  t.ok([haone, hatwo].some(({ services }) => services.running().includes('web')));
  t.end();
});
