/** The agent on a host that already has addresses, against the real kernel. */
import { fileURLToPath } from 'node:url';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { addressHost, SCENARIOS } from './scenarios.js';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const skip = missing({ root: true, packages: ['iproute2'] });

for (const { name, run, expected } of SCENARIOS)
  void t.test(name, { skip }, (t) => {
    const host = addressHost(t, [process.execPath, MAIN]);
    t.same(run(host), expected);
    t.end();
  });
