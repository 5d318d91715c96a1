/** Runs a few seeds of the series `live-migration`. */
import t from 'tap';
import { drawScenario } from '#src/draw/scenario.js';
import { simulate } from '#src/run/simulate.js';

void t.test('a guest keeps its writes through completed, canceled and broken migrations', (t) => {
  const texts = [1, 2, 3].flatMap((seed) => {
    const drawn = drawScenario({ seed, level: 'memberships', exercise: 'live-migration' });
    const { world, violation } = simulate(drawn);
    t.equal(violation, undefined, `seed ${seed}`);
    return world.history.events.map(({ text }) => text);
  });
  for (const event of ['guest migrates to', 'is canceled', 'replication cut', 'power cut'])
    t.ok(
      texts.some((text) => text.includes(event)),
      event,
    );
  t.end();
});

void t.test('two primaries that skip the fence-peer handler are detected', (t) => {
  const drawn = drawScenario({ seed: 11, level: 'memberships', exercise: 'live-migration' });
  const resources = drawn.cluster.resources.map((each) =>
    each.kind === 'volume' ? { ...each, injectedBug: 'promote-outdated' as const } : each,
  );
  const { violation } = simulate({ ...drawn, cluster: { ...drawn.cluster, resources } });
  t.match(violation?.checker, /^(split-brain|writes-lost)$/);
  t.end();
});

void t.test('a copy that restarts while the source shuts down is promoted alone', (t) => {
  const drawn = drawScenario({ seed: 125347330, level: 'memberships', exercise: 'live-migration' });
  const properties = { ...drawn.cluster.properties, 'resume-policy': 'safe' };
  const { world, violation } = simulate({ ...drawn, cluster: { ...drawn.cluster, properties } });
  t.equal(violation, undefined);
  t.match(
    world.history.events.map(({ text }) => text).join('\n'),
    /round: shutdown[^]*promote fails[^]*which is Consistent[^]*guest starts[^]*the daemon starts/,
  );
  t.end();
});
