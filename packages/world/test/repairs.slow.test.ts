/** The cluster does not work against a person who takes a node out, repairs it or replaces it. */
import type { Host } from '@holdfast/world';
import t from 'tap';
import type { PairOptions } from './support/pair.ts';
import { ARBITRATED, LONG_MS, marks, site, waitOf, warningsOf } from './support/site.ts';

function workshop(options: PairOptions = {}, policy = 'safe') {
  const base = site(options, policy);
  const { world } = base;
  const ask = (host: Host, request: Parameters<Host['request']>[1]) => {
    host.request(`r${world.now()}`, request);
    world.run(30_000);
  };
  const set = (host: Host, { name: node }: Host, name: string, value: string) => {
    ask(host, { kind: 'set-attribute', node, name, value, lifetime: 'forever', user: 'root' });
  };
  const reboot = (host: Host, lengthMs = 120_000) => {
    ask(host, { kind: 'stop' });
    host.reset();
    world.run(lengthMs);
  };
  const confirm = (host: Host, { name: node }: Host) => {
    ask(host, { kind: 'confirm-fenced', node, by: 'root' });
  };
  const unplug = (host: Host) => {
    ask(host, { kind: 'stop' });
    world.hardware.switch(`outlet-${host.id}`, false);
  };
  return { ...base, ask, set, reboot, confirm, unplug };
}

const authorOf = (host: Host) =>
  /written-by-(\w+)/.exec(JSON.stringify(host.disk.read().root))?.[1];

/** haone runs alone for several terms and dies. hatwo is unblocked, and does not know these terms. */
function overruled({ isServing = true, reboots = 3 } = {}) {
  const shop = workshop();
  const { haone, hatwo, kill, revive, ask, set, reboot } = shop;
  if (!isServing) set(haone, hatwo, 'standby', 'on');
  kill(hatwo);
  for (let count = 0; count < reboots; count += 1) reboot(haone);
  set(haone, haone, 'record', 'written-by-haone');
  kill(haone);
  shop.world.hardware.switch('outlet-2', true);
  revive(hatwo);
  ask(hatwo, { kind: 'unblock' });
  set(hatwo, haone, 'record', 'written-by-hatwo');
  shop.world.hardware.switch('outlet-1', true);
  return shop;
}

void t.test('a serving node keeps its configuration when a node with a higher term joins', (t) => {
  const { world, haone, hatwo, revive, owners } = overruled();
  const { term } = haone.disk.read();
  t.ok(term > hatwo.disk.read().term);
  world.on('service-stopped', ({ resource }) => t.not(resource, 'web'));
  revive(haone);
  t.same([owners(), world.hosts.map(authorOf)], [['hatwo'], ['hatwo', 'hatwo']]);
  t.ok(haone.disk.read().term > term && haone.disk.read().term < term + 10, 'an ordinary term');
  t.end();
});

void t.test('a rank becomes a higher term even if the terms were equal', (t) => {
  const { world, haone, hatwo, revive } = overruled({ reboots: 0 });
  const { term } = haone.disk.read();
  t.equal(hatwo.disk.read().term, term);
  const termsWithoutRank: number[] = [];
  world.on('stepped', ({ node, machine: { controller } }) => {
    if (node === 'hatwo' && !controller.resume.isServingAlone)
      termsWithoutRank.push(controller.store.term);
  });
  revive(haone);
  t.ok(
    (termsWithoutRank[0] ?? 0) > term,
    'it would win again if the ring broke before the snapshot',
  );
  t.end();
});

void t.test('it also keeps it if both nodes boot together', (t) => {
  const { world, haone, hatwo, revive } = overruled();
  hatwo.reset();
  revive(haone);
  t.same(world.hosts.map(authorOf), ['hatwo', 'hatwo']);
  t.end();
});

void t.test('of two nodes that have served alone, the later one wins', (t) => {
  const { world, haone, hatwo, kill, revive, reboot, owners } = overruled();
  for (let count = 0; count < 6; count += 1) reboot(hatwo);
  kill(hatwo);
  world.hardware.switch('outlet-1', true);
  revive(haone);
  t.same([owners(), hatwo.disk.read().term > haone.disk.read().term], [['haone'], true]);
  haone.reset();
  world.hardware.switch('outlet-2', true);
  revive(hatwo);
  t.same(world.hosts.map(authorOf), ['haone', 'haone']);
  t.end();
});

void t.test('a replaced machine that has resumed without a network does not fence', (t) => {
  const { world, haone, hatwo, kill, reboot, owners } = workshop({ pdu: { pcmk_delay_base: '0' } });
  kill(hatwo);
  world.network.partition([['haone'], ['pdu']]);
  reboot(haone, 90_000);
  t.equal(marks(haone)[0], 'current');
  world.on('fence-ordered', () => t.fail('hatwo is fenced'));
  world.network.heal();
  world.run(1000);
  haone.daemon?.input({ kind: 'presence', peer: hatwo.id, answer: 'unlisted' });
  world.run(LONG_MS);
  t.same(owners(), []);
  t.match(waitOf(haone), /replaced or removed/);
  t.end();
});

void t.test('a node that was unblocked but has not served yields to the higher term', (t) => {
  const { world, haone, revive } = overruled({ isServing: false });
  revive(haone);
  t.same(world.hosts.map(authorOf), ['haone', 'haone']);
  t.end();
});

void t.test('a rank decides only one merge', (t) => {
  const { world, haone, hatwo, kill, revive, set } = overruled();
  revive(haone);
  kill(hatwo);
  set(haone, haone, 'record', 'written-by-haone');
  haone.reset();
  revive(hatwo);
  t.same(world.hosts.map(authorOf), ['haone', 'haone']);
  t.end();
});

void t.test('a node that the arbitrator excludes waits, and lets its peer resume', (t) => {
  const { world, haone, hatwo, kill, revive, cut, confirm, owners } = workshop(ARBITRATED);
  world.network.partition([['haone'], ['hatwo', 'arbitrator'], ['pdu']]);
  world.run(120_000);
  confirm(hatwo, haone);
  t.same(owners(), ['hatwo']);
  kill(hatwo);
  world.network.heal();
  world.run(120_000);
  t.same(owners(), []);
  t.match(waitOf(haone), 'the arbitrator has voted for hatwo');
  cut();
  revive(hatwo);
  t.same(owners(), ['hatwo']);
  t.end();
});

for (const policy of ['safe', 'always'])
  for (const answer of ['listed', 'unlisted'] as const)
    void t.test(`with ${policy}, the peer's daemon answers "${answer}"`, (t) => {
      const { world, haone, hatwo, kill, reboot, ask, owners } = workshop({}, policy);
      kill(hatwo);
      reboot(haone, 65_000);
      haone.daemon?.input({ kind: 'presence', peer: hatwo.id, answer });
      world.run(200_000);
      t.same(owners(), []);
      t.match(waitOf(haone), answer === 'listed' ? /has not joined/ : /replaced or removed/);
      reboot(haone, 300_000);
      t.same(owners(), answer === 'listed' ? ['haone'] : [], 'after the peer has fallen silent');
      ask(haone, { kind: 'unblock' });
      t.same(owners(), ['haone']);
      t.end();
    });

for (const [options, policy] of [
  [{}, 'safe'],
  [{}, 'always'],
  [ARBITRATED, 'safe'],
] as const)
  void t.test(
    `a peer in maintenance keeps its power: ${JSON.stringify([options, policy])}`,
    (t) => {
      const { world, haone, hatwo, ask, set, reboot, confirm, owners, fenced } = workshop(
        options,
        policy,
      );
      set(haone, hatwo, 'standby', 'on');
      set(haone, hatwo, 'maintenance', 'on');
      ask(hatwo, { kind: 'stop' });
      t.match(warningsOf(haone), 'would not resume after a reboot while hatwo is in maintenance');
      ask(haone, { kind: 'stop' });
      haone.startDaemon();
      world.run(30_000);
      t.same([owners(), fenced], [['haone'], []], 'a restart of the daemon needs no fencing');
      reboot(haone, LONG_MS);
      t.same([owners(), fenced], [[], []]);
      t.match(waitOf(haone), 'crm fence confirm hatwo');
      confirm(haone, hatwo);
      t.same([owners(), fenced, marks(haone)], [['haone'], [], ['current', undefined]]);
      t.end();
    },
  );

for (const [options, name] of [
  [{}, 'haone'],
  [ARBITRATED, 'haone'],
  [ARBITRATED, 'hatwo'],
] as const)
  void t.test(`${name} waits for a slow boot after a shutdown: ${JSON.stringify(options)}`, (t) => {
    const { world, kill, revive, owners, fenced } = workshop(options);
    const shutdown = { timeoutMs: 50_000, restartAfterMs: 30_000 };
    for (const host of world.hosts) host.request('stop', { kind: 'stop', shutdown });
    world.run(20_000);
    kill(...world.hosts);
    revive(world.host(name), 70_000);
    revive(world.host(name === 'haone' ? 'hatwo' : 'haone'));
    t.same([owners(), fenced], [['haone'], []]);
    t.end();
  });

for (const flag of ['standby', 'maintenance'])
  void t.test(`with always, a node in ${flag} that boots without a ring does not fence`, (t) => {
    const { world, haone, hatwo, set, ask, cut, owners, fenced } = workshop({}, 'always');
    set(haone, hatwo, flag, 'on');
    ask(hatwo, { kind: 'stop' });
    cut();
    hatwo.reset();
    world.run(LONG_MS);
    t.same([owners(), fenced], [['haone'], []]);
    t.end();
  });

void t.test('if fencing cuts no power, a stopped peer causes no long wait', (t) => {
  const { haone, hatwo, ask, reboot, owners } = workshop({ fencing: 'sbd' });
  ask(hatwo, { kind: 'stop' });
  reboot(haone);
  t.same(owners(), ['haone']);
  t.end();
});

void t.test('a stopped peer is rebooted if it is on, and stays off if it is off', (t) => {
  const { haone, hatwo, ask, reboot, unplug, owners, fenced } = workshop();
  ask(hatwo, { kind: 'stop' });
  reboot(haone, 300_000);
  t.same([fenced, hatwo.daemon?.node.quorum.isQuorate], [['hatwo'], true]);
  unplug(hatwo);
  reboot(haone, 1_200_000);
  reboot(haone, 300_000);
  t.same([owners(), hatwo.isPowered()], [['haone'], false]);
  t.end();
});

for (const larger of [
  { names: ['away'], quorum: '' },
  { names: ['hathree', 'away'], quorum: 'last_man_standing: 1|wait_for_all: 1' },
]) {
  void t.test(`a clean departure survives clean reboots: ${JSON.stringify(larger)}`, (t) => {
    const { world, haone, hatwo, unplug, reboot, owners } = workshop({ larger });
    unplug(world.host('away'));
    world.on('fence-ordered', ({ run }) => t.fail(`${run.target} is fenced`));
    for (const host of [hatwo, haone, hatwo]) reboot(host);
    t.match(JSON.stringify(owners()), /^\["\w+"\]$/);
    t.end();
  });

  void t.test(`the node stays off after a crash of a witness: ${JSON.stringify(larger)}`, (t) => {
    const { world, hatwo, unplug, owners } = workshop({ larger });
    const targets: string[] = [];
    unplug(world.host('away'));
    world.on('fence-ordered', ({ run }) => targets.push(run.target));
    hatwo.reset();
    world.run(300_000);
    t.same(
      [owners(), targets.includes('away'), world.host('away').isPowered()],
      [['haone'], true, false],
    );
    t.end();
  });
}

void t.test('a node in maintenance keeps its power after a crash of a witness', (t) => {
  const { world, haone, hatwo, ask, set, confirm, owners, fenced } = workshop({
    larger: { names: ['away'], quorum: '' },
  });
  const away = world.host('away');
  set(haone, away, 'maintenance', 'on');
  ask(away, { kind: 'stop' });
  hatwo.reset();
  world.run(LONG_MS);
  t.match(
    haone.daemon?.node.controller.replica.fences.findLast(({ state }) => state === 'failed')
      ?.detail,
    'crm fence confirm away',
  );
  confirm(haone, away);
  t.same([owners(), fenced], [['haone'], []]);
  t.end();
});

void t.test('the cluster continues if the node in maintenance is switched off later', (t) => {
  const { world, haone, hatwo, ask, set, owners } = workshop({
    larger: { names: ['away'], quorum: '' },
  });
  const away = world.host('away');
  set(haone, away, 'maintenance', 'on');
  ask(away, { kind: 'stop' });
  hatwo.reset();
  world.run(300_000);
  t.same(owners(), []);
  world.hardware.switch('outlet-3', false);
  world.run(900_000);
  t.same([owners(), away.isPowered()], [['haone'], false]);
  t.end();
});

void t.test('stored lists alone do not show that a node is down', (t) => {
  const { world, haone, hatwo, ask, kill, revive, fenced } = workshop({
    larger: { names: ['away'], quorum: '' },
  });
  for (const host of [world.host('away'), hatwo, haone]) ask(host, { kind: 'stop' });
  kill(haone, hatwo);
  revive(haone, 0);
  revive(hatwo);
  t.same(fenced, ['away']);
  t.end();
});
