/** Configures V8 so that the daemon uses less memory. */
import { setFlagsFromString } from 'node:v8';
import { collectGarbageWhenIdle, exposeGarbageCollector } from '@holdfast/base/idle-collection';

/**
 * Turns off V8's baseline compiler. Its machine code for rarely used functions occupies about 3 MB. Frequently used
 * functions are still compiled by the optimizing compiler.
 */
export const DAEMON_COMPILER_FLAG = '--no-sparkplug';

/** Must be called before any thread is started. */
export function reduceMemoryUse(): void {
  setFlagsFromString(DAEMON_COMPILER_FLAG);
  exposeGarbageCollector();
  collectGarbageWhenIdle();
}
