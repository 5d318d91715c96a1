/** One node of a pair resumes alone if, and only if, `resume-policy` allows it. */
import t from 'tap';
import { ARBITRATED, LONG_MS, marks, site, waitOf, warningsOf } from './support/site.ts';

for (const [name, options] of Object.entries({
  'a PDU': {},
  SBD: { fencing: 'sbd' },
  'an arbitrator': ARBITRATED,
  watchdogs: { ...ARBITRATED, fencing: 'watchdog' },
} as const))
  void t.test(`with ${name}, only the survivor resumes after a reboot`, (t) => {
    const { haone, hatwo, kill, revive, owners } = site(options);
    kill(haone);
    kill(hatwo);
    revive(haone);
    t.same(owners(), []);
    t.match(waitOf(haone), /^haone cannot resume alone, because .*hatwo/);
    kill(haone);
    revive(hatwo, 70_000);
    t.match(waitOf(hatwo), /^hatwo will resume without haone in 1\d ?s/);
    revive(hatwo);
    t.same([owners(), marks(hatwo)], [['hatwo'], ['current', undefined]]);
    revive(haone);
    t.same([marks(hatwo), warningsOf(hatwo)], [[undefined, undefined], '']);
    t.end();
  });

void t.test(
  'with an arbitrator and no settings, the fenced node waits and the survivor resumes',
  (t) => {
    const { haone, hatwo, kill, revive, owners } = site({ hasArbitrator: true, properties: {} });
    kill(haone);
    kill(hatwo);
    revive(haone, LONG_MS);
    t.same(owners(), []);
    kill(haone);
    revive(hatwo, LONG_MS);
    t.same([owners(), marks(hatwo)], [['hatwo'], ['current', undefined]]);
    t.end();
  },
);

void t.test('a survivor that loses power before it has fenced its peer resumes again', (t) => {
  const { world, haone, hatwo, kill, revive, owners } = site();
  kill(haone);
  kill(hatwo);
  revive(hatwo, 70_000);
  const isFencing = () => (hatwo.daemon?.node.fencer.jobs.size ?? 0) > 0;
  for (let waitedMs = 0; !isFencing() && waitedMs < 30_000; waitedMs += 100) world.run(100);
  world.run(200);
  t.ok(isFencing());
  kill(hatwo);
  revive(hatwo, LONG_MS);
  t.same(owners(), ['hatwo']);
  t.end();
});

void t.test('a peer of 0.6.0 is not assumed to follow the implied policy', (t) => {
  const options = { hasArbitrator: true, properties: {}, previousRelease: ['haone'] };
  const { haone, hatwo, kill } = site(options);
  kill(haone);
  t.match(hatwo.daemon?.node.controller.resume.record, { peerPolicy: 'never' });
  t.end();
});

void t.test('by default, the survivor waits', (t) => {
  const { haone, hatwo, kill, revive, owners } = site({ properties: {} });
  kill(hatwo);
  kill(haone);
  revive(haone, LONG_MS);
  t.same([owners(), haone.disk.resume], [[], undefined]);
  t.match(waitOf(haone), 'resume-policy is never');
  t.end();
});

for (const options of [{}, ARBITRATED]) {
  void t.test(`a daemon that crashes as its peer dies: ${JSON.stringify(options)}`, (t) => {
    const { world, haone, hatwo, owners } = site(options);
    world.on('service-stopped', ({ resource }) => t.not(resource, 'web'));
    world.hardware.fail(hatwo.name);
    haone.crashDaemon();
    haone.startDaemon();
    world.run(120_000);
    t.same([owners(), marks(haone)[0]], [['haone'], 'current']);
    t.end();
  });

  void t.test(`a node that has left its peer waits: ${JSON.stringify(options)}`, (t) => {
    const { world, haone, hatwo, kill, owners } = site(options);
    haone.request('stop', { kind: 'stop' });
    world.run(20_000);
    kill(hatwo);
    haone.startDaemon();
    world.run(LONG_MS);
    t.same(owners(), []);
    t.end();
  });

  void t.test(`one node returns from a blackout of both: ${JSON.stringify(options)}`, (t) => {
    const { haone, hatwo, kill, revive, owners } = site(options);
    kill(haone, hatwo);
    revive(hatwo);
    t.same(owners(), options === ARBITRATED ? ['hatwo'] : []);
    t.end();
  });
}

void t.test('a stale node that boots first does not keep the vote', (t) => {
  const { haone, hatwo, kill, revive, cut, owners } = site(ARBITRATED);
  kill(haone);
  kill(hatwo);
  cut();
  revive(haone);
  revive(hatwo);
  t.same(owners(), ['hatwo']);
  t.end();
});

void t.test('a restored node neither resumes nor keeps its peer from resuming', (t) => {
  const { haone, hatwo, kill, revive, owners } = site(ARBITRATED);
  kill(haone, hatwo);
  haone.disk.resume = 'void';
  revive(haone);
  t.same(owners(), []);
  kill(haone);
  revive(hatwo);
  t.same(owners(), ['hatwo']);
  t.end();
});

void t.test('an unblocked node leaves its peer off, and resumes with a warning', (t) => {
  const { world, haone, hatwo, kill, revive, cut, owners } = site();
  kill(hatwo);
  kill(haone);
  cut();
  revive(hatwo);
  hatwo.request('unblock', { kind: 'unblock' });
  world.run(20_000);
  revive(haone);
  t.match(warningsOf(hatwo), 'crm fence on haone');
  hatwo.reset();
  world.run(LONG_MS);
  t.same([owners(), haone.isPowered(), marks(hatwo)], [['hatwo'], false, ['unblocked', 'true']]);
  t.end();
});

void t.test('a disk that was rolled back causes no fencing loop', (t) => {
  const { haone, hatwo, kill, revive, cut, owners, fenced } = site();
  kill(hatwo);
  const { resume } = haone.disk;
  revive(hatwo);
  kill(haone);
  haone.disk.resume = resume;
  cut();
  revive(haone, 3 * LONG_MS);
  t.same([owners(), fenced], [['haone'], ['hatwo', 'haone', 'hatwo']]);
  t.end();
});

void t.test('the peer is admitted on a full disk, but not on a read-only one', (t) => {
  const { world, haone, hatwo, kill, revive, owners } = site();
  kill(hatwo);
  haone.disk.isReadOnly = true;
  revive(hatwo);
  t.same([owners(), hatwo.daemon?.node.quorum.isQuorate], [['haone'], false]);
  t.match(warningsOf(haone), /cannot admit hatwo.*EROFS/);
  Object.assign(haone.disk, { isReadOnly: false, isFull: true });
  world.run(10_000);
  t.same([haone.disk.resume, hatwo.daemon?.node.quorum.isQuorate], [undefined, true]);
  t.end();
});

void t.test('a peer that was switched off by hand stays off', (t) => {
  const { world, haone, hatwo, owners } = site();
  haone.request('off', { kind: 'fence', node: hatwo.name, action: 'off' });
  world.run(30_000);
  haone.reset();
  world.run(LONG_MS);
  t.same([owners(), hatwo.isPowered()], [['haone'], false]);
  t.end();
});

void t.test('with `always`, one of two separated nodes starts and switches the other off', (t) => {
  const { world, haone, hatwo, kill, revive, cut, owners, fenced } = site({}, 'always');
  kill(haone, hatwo);
  cut();
  revive(haone, 0);
  revive(hatwo, 170_000);
  t.same(owners(), []);
  world.run(LONG_MS);
  t.same([owners(), fenced, marks(haone)], [['haone'], ['hatwo'], ['forced', 'true']]);
  t.end();
});

void t.test('with `always`, the loser of a split does not come back to fence the winner', (t) => {
  const { world, cut, owners, fenced } = site({}, 'always');
  cut();
  world.run(LONG_MS);
  t.same([owners(), fenced], [['hatwo'], ['haone']]);
  t.end();
});

void t.test('with `always`, a peer that boots slowly after a clean stop is not left off', (t) => {
  const { world, haone, hatwo, kill, revive, owners } = site({}, 'always');
  hatwo.request('stop', { kind: 'stop' });
  world.run(10_000);
  kill(haone, hatwo);
  revive(haone, 45_000);
  revive(hatwo);
  t.same([owners(), hatwo.isPowered()], [['haone'], true]);
  t.end();
});

for (const name of ['haone', 'hatwo'] as const)
  void t.test(`with an arbitrator, ${name} resumes alone after a cluster shutdown`, (t) => {
    const { world, kill, revive, owners } = site(ARBITRATED);
    const shutdown = { timeoutMs: 50_000, restartAfterMs: 30_000 };
    for (const host of world.hosts) host.request('stop', { kind: 'stop', shutdown });
    world.run(20_000);
    kill(...world.hosts);
    revive(world.host(name), 250_000);
    t.same(owners(), [name]);
    t.end();
  });
