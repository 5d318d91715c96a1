/**
 * Entry point of `npm run accept -- drbd`. Records how real DRBD 8.4 behaves in the stories with which the simulated
 * DRBD is compared.
 */
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runTool } from '@holdfast/harness/command.js';
import {
  describeStep,
  type StepRecord,
  STORIES,
  STORY_NODES,
} from '@holdfast/simulated-drbd/test/stories.js';
import { DrbdRecorder } from './drbd-recorder.ts';
import { VirtualLab } from './lab.ts';
import { stopLabWhenInterrupted, VIRTUAL_LAB_FOLDER } from './machine-rows.ts';
import { missingForMachines } from './missing.ts';

const RECORDING = 'packages/simulated-drbd/test/drbd-8.4.json';
const CHECKOUT = fileURLToPath(new URL('../../../../', import.meta.url));

const USAGE = `npm run accept -- drbd [--output FILE] [--folder DIR]

  --output FILE  write the recording to FILE (default: ${RECORDING})
  --folder DIR   the directory for the 4 GB machine image (default: ${VIRTUAL_LAB_FOLDER})

To compare the simulation with the new recording, run: npm test -- simulated-drbd
`;

function printProgress(text: string): void {
  process.stderr.write(`${new Date().toTimeString().slice(0, 8)}  ${text}\n`);
}

async function recordStories(lab: VirtualLab): Promise<object> {
  const recorder = new DrbdRecorder(lab);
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
      printProgress(JSON.stringify(record));
      steps.push(record);
    }
  }
  return { version, steps };
}

await runTool(USAGE, { '--output': 'text', '--folder': 'text' }, async (options) => {
  const missing = missingForMachines();
  if (missing !== undefined) {
    process.stderr.write(`The drbd acceptance test ${missing}\n`);
    return false;
  }
  const lab = new VirtualLab(
    resolve(options.text('--folder') ?? VIRTUAL_LAB_FOLDER),
    printProgress,
  );
  const owner = await lab.owner();
  if (owner !== undefined) {
    process.stderr.write(
      `drbd: the machines of ${owner} are still running. To stop them, run: npm run accept -- volume --stop\n`,
    );
    return false;
  }
  stopLabWhenInterrupted(lab, printProgress);
  try {
    await lab.prepare();
    await lab.boot('drbd', false, 'fast');
    const recording = await recordStories(lab);
    const path = options.text('--output') ?? resolve(CHECKOUT, RECORDING);
    writeFileSync(path, `${JSON.stringify(recording, undefined, 2)}\n`);
    process.stdout.write(`Recorded ${STORIES.length} stories in ${path}\n`);
    return true;
  } finally {
    await lab.stop();
  }
});
