/**
 * Entry point of `npm run accept -- drbd-handlers`. Records what LINBIT's handlers do when real DRBD 8.4 calls them in
 * a Holdfast cluster, as the reference for the simulator's model of them.
 */
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { runTool } from '@holdfast/harness/command.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { formPair, missingKernelHosts, withHosts } from '@holdfast/harness/systemd-hosts.js';
import { log } from './drbd.ts';
import { HANDLER_CASES, HandlerRecorder } from './handler-recorder.ts';

const RECORDING = 'tools/simulated-drbd/test/handlers-8.4.json';

const USAGE = `npm run accept -- drbd-handlers [--output FILE]

  --output FILE  write the recording to FILE (default: ${RECORDING})

To compare the model with the new recording, run: npm test -- simulated-drbd
`;

await runTool(USAGE, { '--output': 'text' }, async (options) => {
  const missing = missingKernelHosts();
  if (missing !== false) {
    process.stderr.write(`The drbd-handlers acceptance test ${missing}\n`);
    return false;
  }
  const path = options.text('--output') ?? resolve(CHECKOUT, RECORDING);
  await withHosts({ hasOwnKernel: true, diskMiB: 64 }, async (hosts) => {
    await formPair(hosts);
    const recorder = new HandlerRecorder(hosts);
    const versions = await recorder.prepare();
    const cases: object[] = [];
    for (const each of HANDLER_CASES) {
      cases.push({ ...each, ...(await recorder.record(each)) });
      log(JSON.stringify(cases.at(-1)));
      writeFileSync(path, `${JSON.stringify({ versions, cases }, undefined, 2)}\n`);
    }
  });
  process.stdout.write(`Recorded ${HANDLER_CASES.length} cases in ${path}\n`);
  return true;
});
