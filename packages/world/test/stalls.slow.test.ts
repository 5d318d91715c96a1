/** A member whose main thread stalls is replaced, and a stall of both members costs at most one of them. */
import t from 'tap';
import { simulatedPair } from './support/pair.ts';

function site() {
  const pair = simulatedPair({ level: 'memberships' });
  const downs: string[] = [];
  pair.world.on('powered-off', ({ node }) => downs.push(node));
  return { ...pair, downs };
}

void t.test('the peer takes over after a minute', (t) => {
  const { world, haone, hatwo, downs } = site();
  haone.stall(3_600_000);
  world.run(59_000);
  t.same(downs, []);
  world.run(20_000);
  t.same([downs, hatwo.services.running()], [['haone'], ['web']]);
  t.end();
});

void t.test('a stall of both nodes never fences both', (t) => {
  for (const lengthMs of [60_500, 62_000, 66_000, 150_000])
    for (const laterStartMs of [0, 2000, 20_000])
      for (const laterEndMs of [-9000, -2500, 0, 2500, 9000]) {
        const { world, haone, hatwo, downs } = site();
        haone.stall(lengthMs);
        world.run(laterStartMs);
        hatwo.stall(lengthMs - laterStartMs + laterEndMs);
        world.run(lengthMs + 100_000);
        const running = [haone, hatwo].flatMap(({ services }) => services.running());
        t.same(
          [downs.length <= 1, running],
          [true, ['web']],
          `${lengthMs} ${laterStartMs} ${laterEndMs}: ${downs.join()}`,
        );
      }
  t.end();
});
