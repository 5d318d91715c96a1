/**
 * Entry point of `npm run accept -- drbd`. Records how real DRBD 8.4 behaves in the stories with which the simulated
 * DRBD is compared.
 */
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { runTool } from '@holdfast/harness/command.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import {
  missingKernelHosts,
  type SystemdHosts,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import {
  describeStep,
  type StepRecord,
  STORIES,
  STORY_NODES,
} from '@holdfast/simulated-drbd/test/stories.js';
import { DrbdRecorder } from './drbd-recorder.ts';
import { log } from './drbd.ts';

const RECORDING = 'tools/simulated-drbd/test/drbd-8.4.json';

const USAGE = `npm run accept -- drbd [--output FILE]

  --output FILE  write the recording to FILE (default: ${RECORDING})

To compare the simulation with the new recording, run: npm test -- simulated-drbd
`;

async function recordStories(hosts: SystemdHosts): Promise<object> {
  const recorder = new DrbdRecorder(hosts);
  await recorder.prepare(STORY_NODES);
  const version = await recorder.version();
  const steps: StepRecord[] = [];
  for (const story of STORIES) {
    for (const step of story.steps) {
      const record = {
        story: story.name,
        step: describeStep(step),
        ...(await recorder.record(step)),
      };
      log(JSON.stringify(record));
      steps.push(record);
    }
  }
  return { version, steps };
}

await runTool(USAGE, { '--output': 'text' }, async (options) => {
  const missing = missingKernelHosts();
  if (missing !== false) {
    process.stderr.write(`The drbd acceptance test ${missing}\n`);
    return false;
  }
  const path = options.text('--output') ?? resolve(CHECKOUT, RECORDING);
  await withHosts({ hasOwnKernel: true, isInstalled: false, diskMiB: 64 }, async (hosts) => {
    writeFileSync(path, `${JSON.stringify(await recordStories(hosts), undefined, 2)}\n`);
  });
  process.stdout.write(`Recorded ${STORIES.length} stories in ${path}\n`);
  return true;
});
