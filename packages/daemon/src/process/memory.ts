/** Configures V8 so that the daemon uses less memory. */
import { collectGarbageWhenIdle, exposeGarbageCollector } from '@holdfast/base/idle-collection';

/** Must be called before any thread is started. */
export function reduceMemoryUse(): void {
  exposeGarbageCollector();
  collectGarbageWhenIdle();
}
