import t from 'tap';
import { simulatedPair } from './support/pair.ts';

void t.test('a node that leaves is not fenced if its peer misses the goodbye at first', (t) => {
  // The model of the ring loses one broadcast in 16.
  const { world, hatwo } = simulatedPair({ level: 'memberships' });
  const ends: string[] = [];
  world.on('daemon-ended', ({ how }) => ends.push(how));
  world.on('note', ({ note }) => note.event === 'fence-started' && ends.push('fenced'));
  for (let count = 0; count < 40; count += 1) {
    hatwo.request(`stop-${count}`, { kind: 'stop' });
    world.run(1000);
    hatwo.startDaemon();
    world.run(1000);
  }
  t.same(ends, Array(40).fill('left'));
  t.end();
});
