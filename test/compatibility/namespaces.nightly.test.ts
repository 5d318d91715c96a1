/** Runs the upgrade scenarios of ../shared, in which each node has its own namespaces. */
import { join } from 'node:path';
import { missing, SHARED } from '@holdfast/base/test/needs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t from 'tap';
import { builtRelease, missingRelease, RELEASES } from './build-release.ts';
import {} from './pair.ts';

const TIMEOUT_MS = 600_000;

for (const release of RELEASES) {
  for (const script of ['lab/faults/old_client.py', 'lab/faults/rolling.py']) {
    const skip =
      missing({ shared: [script] }) ||
      missing({ root: true, packages: ['iproute2'] }) ||
      missingRelease(release);
    void t.test(`${release.version}: ${script}`, { skip, timeout: TIMEOUT_MS }, async (t) => {
      const python = ['/usr/bin/python3', join(SHARED, script), await builtRelease(release)];
      const isolate = ['unshare', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];
      const env = { ...process.env, HOLDFAST: CHECKOUT };
      const ended = await runProgram([...isolate, ...python], { env, timeout: TIMEOUT_MS });
      t.equal(ended.code, 0, 'exit code', { output: `${ended.out}${ended.err}` });
    });
  }
}
