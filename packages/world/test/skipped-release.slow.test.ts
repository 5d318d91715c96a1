/** Tests that a node whose release is too old is refused without fencing, and that no service is stopped for it. */
import { refusedMemberWarnings } from '@holdfast/controller';
import { type Host, type SimulatedRelease, withRelease } from '@holdfast/world';
import t from 'tap';
import { type PairOptions, simulatedPair } from './support/pair.ts';

const DESIGNS: Readonly<Record<string, PairOptions>> = {
  wait_for_all: {},
  'a scheduler that is faster than the ring': { scheduleMs: [0, 0] },
  'startup fencing': { waitsForAll: false },
  'resume-policy': { properties: { 'resume-policy': 'safe' } },
  'an arbitrator': { hasArbitrator: true },
  watchdogs: { fencing: 'watchdog' },
  SBD: { fencing: 'sbd' },
  'three nodes': { larger: { names: ['hathree'], quorum: '' } },
};
const PREFERENCES = `<rsc_location id="first" rsc="web" node="haone" score="INFINITY"/>
  <rsc_location id="second" rsc="web" node="hatwo" score="5"/>`;
/** Longer than any wait after which a node resumes alone or fences an unseen one. */
const LONG_MS = 400_000;

/** Returns a cluster whose daemons have all been stopped, and records what happens from then on. */
function stoppedCluster(options: PairOptions) {
  const pair = simulatedPair({ ...options, constraints: PREFERENCES });
  const { world } = pair;
  const stop = (host: Host): void => {
    host.daemon?.input({ kind: 'request', id: 'stop', request: { kind: 'stop' } });
    pair.runUntil(`${host.name} has stopped`, () => host.daemon === undefined);
  };
  const start = (host: Host, release: SimulatedRelease): void => {
    host.settings = withRelease(host.settings, release);
    host.startDaemon();
  };
  for (const host of world.hosts) stop(host);
  world.run(5000);
  const watch = () => {
    const seen = { harm: [] as string[], reasons: [] as string[] };
    world.on('effect', ({ node, effect }) => {
      if (effect.kind === 'run' && effect.op.resource === 'web' && effect.op.task !== 'monitor')
        seen.harm.push(`${effect.op.task} on ${node}`);
      if (effect.kind === 'leave' && effect.stayOut) seen.reasons.push(effect.stayOut.text);
    });
    world.on('note', ({ node, note }) => {
      if (note.event === 'fence-started') seen.harm.push(`${node}: ${note.text}`);
    });
    world.on('powered-off', ({ node }) => seen.harm.push(`${node} is off`));
    return seen;
  };
  const running = () => world.hosts.filter(({ daemon }) => daemon).map(({ name }) => name);
  const owners = () =>
    world.hosts
      .filter(({ services }) => services.running().includes('web'))
      .map(({ name }) => name);
  return { ...pair, stop, start, watch, running, owners };
}

/** Returns a cluster of one release in which hatwo serves, although `web` prefers the stopped haone. */
function servingCluster(options: PairOptions, release: SimulatedRelease) {
  const c = stoppedCluster(options);
  for (const host of c.world.hosts) c.start(host, release);
  c.runUntil('web runs', () => c.owners().join() === 'haone');
  c.stop(c.haone);
  c.runUntil('web has moved', () => c.owners().join() === 'hatwo');
  c.world.run(10_000);
  return c;
}

for (const [name, design] of Object.entries(DESIGNS)) {
  void t.test(`${name}: a new daemon stays out of a running cluster of 0.5.0`, (t) => {
    const c = servingCluster(design, 'outdated');
    const [seen, before] = [c.watch(), c.running()];
    c.start(c.haone, 'current');
    c.world.run(LONG_MS);
    t.same([seen.harm, c.running(), c.owners()], [[], before, ['hatwo']]);
    t.match(seen.reasons, [/^haone stays out .* on hatwo.* is older than 0\.6\.0; upgrade hatwo/]);
    t.end();
  });

  void t.test(`${name}: a running cluster shuts down a daemon of 0.5.0`, (t) => {
    const c = servingCluster(design, 'current');
    const [seen, before] = [c.watch(), c.running()];
    const warnings = () => c.hatwo.daemon && refusedMemberWarnings(c.hatwo.daemon.node.controller);
    c.start(c.haone, 'outdated');
    c.world.run(LONG_MS);
    t.same([seen, c.running(), c.owners()], [{ harm: [], reasons: [] }, before, ['hatwo']]);
    t.match(warnings(), [/^haone was refused .* upgrade it to 0\.6\.0 or later/]);
    c.start(c.haone, 'previous');
    c.world.run(30_000);
    t.same([c.owners(), warnings()], [['haone'], []], 'the upgraded node is admitted');
    t.end();
  });

  for (const newer of ['haone', 'hatwo'])
    void t.test(`${name}: the new daemon on ${newer} stays out if all nodes boot together`, (t) => {
      const c = stoppedCluster(design);
      for (const host of c.world.hosts) host.disk.stopped = undefined;
      const seen = c.watch();
      for (const host of c.world.hosts) c.start(host, host.name === newer ? 'current' : 'outdated');
      c.world.run(LONG_MS);
      const others = c.world.hosts.map((host) => host.name).filter((each) => each !== newer);
      t.same([seen.harm, c.running()], [[`start on ${c.owners().join()}`], others]);
      t.equal(seen.reasons.length, 1);
      t.end();
    });

  void t.test(
    `${name}: a daemon stays out if it has no protocol in common with the cluster`,
    (t) => {
      const c = servingCluster({ ...design, level: 'packets' }, 'incompatible');
      const [seen, before] = [c.watch(), c.running()];
      c.haone.disk.stopped = undefined;
      c.start(c.haone, 'current');
      c.world.run(60_000);
      t.same([seen.harm, c.running(), c.owners()], [[], before, ['hatwo']]);
      t.match(seen.reasons, [/^haone stays out .* is older than 0\.6\.0/]);
      t.end();
    },
  );
}
