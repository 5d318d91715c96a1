/** Tests the rate and the end that the recipes show for a copy. */
import { startCopyMeter } from '#src/change/progress.js';
import t from 'tap';

const MIB = 2 ** 20;

void t.test('a copy has a rate and an end once it has advanced', (t) => {
  const meter = startCopyMeter();
  const at = (seconds: number, mib: number): string =>
    meter({ bytes: mib * MIB, totalBytes: 1000 * MIB }, seconds * 1000);
  t.equal(at(0, 100), ' (10% done)');
  t.equal(at(5, 100), ' (10% done)');
  t.equal(at(10, 300), ' (30% done, 20 MiB/s, about 35s remaining)');
  t.equal(at(11, 0), ' (0% done)', 'it has started again');
  t.equal(at(21, 1010), ' (100% done, 101 MiB/s)', 'the total was an estimate');
  t.end();
});
