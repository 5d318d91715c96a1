/** The soak test must fail for a leak, and pass for a history that fills up. */
import t from 'tap';
import { judgeSamples, type Sample } from './measures.ts';

function isMet(measure: Sample['measure'], valueAt: (minute: number) => number) {
  const samples = Array.from({ length: 90 }, (_, minute) => ({
    subject: 'daemon',
    measure,
    value: valueAt(minute),
  }));
  return judgeSamples(samples)[0]?.isMet;
}

t.equal(
  isMet('live heap, MB', (minute) => 20 + Math.min(minute, 25)),
  true,
);
t.equal(
  isMet('live heap, MB', (minute) => 20 + minute / 6),
  false,
);
t.equal(
  isMet('descriptors', (minute) => 30 + minute / 3),
  false,
);
t.equal(
  isMet('peak resident, MB', (minute) => (minute === 7 ? 201 : 100)),
  false,
);
t.equal(
  isMet('anonymous, MB', (minute) => 80 + minute * 0.6),
  false,
);
