/** Starts the plugin thread. */
import { Worker } from 'node:worker_threads';
import { installedProgram } from '@holdfast/base/installation';
import type { PluginThreadData } from './protocol.ts';

/** Plugins allocate little, and V8 would otherwise keep a young generation of up to 48 MB. */
const YOUNG_GENERATION_MB = 3;

export function startPluginThread(workerData: PluginThreadData): Worker {
  return new Worker(installedProgram('plugin-thread'), {
    workerData,
    name: 'plugins',
    resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
  });
}
