/** The short form of `npm run fuzz -- ring`. */
import t from 'tap';
import { fuzzAll } from './ring.ts';

const DATAGRAMS = 50_000;
/** Allows for noise that remains after garbage collection. A leak of 1 kB per datagram would amount to 50 MB. */
const GROWN_BYTES_MAX = 8e6;

void t.test('malformed datagrams cause neither exceptions nor memory leaks in any layer', (t) => {
  for (const { reader, taken, grownBytes } of fuzzAll(DATAGRAMS, 7)) {
    t.ok(grownBytes < GROWN_BYTES_MAX, `${reader}: the heap grew by ${grownBytes} bytes`);
    t.ok(taken > 0 && taken < DATAGRAMS, `${reader}: ${taken} were accepted`);
  }
  t.end();
});
