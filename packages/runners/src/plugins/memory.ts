/** Keeps plugin processes small, even if a plugin leaks memory. */
import { DAEMON_MALLOC_TUNABLES } from '@holdfast/base/installation';

/** Defaults for the environment of a plugin process. */
export const PLUGIN_PROCESS_TUNING = {
  // The resources of one agent share these threads, and each file operation on stalled storage occupies one.
  UV_THREADPOOL_SIZE: '32',
  GLIBC_TUNABLES: DAEMON_MALLOC_TUNABLES,
};

const RESIDENT_BYTES_MAX = 160 * 2 ** 20;
/** A plugin that is already large after its import may grow by this factor. */
const GROWTH_MAX = 1.5;

/** Returns the resident size above which a process is replaced. */
export function pluginMemoryLimit(loadedBytes: number): number {
  return Math.max(RESIDENT_BYTES_MAX, GROWTH_MAX * loadedBytes);
}
