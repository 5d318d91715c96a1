/** Collects V8's block coverage of the current thread. This module must not import the code that it measures. */
import type { Profiler } from 'node:inspector';
import { Session } from 'node:inspector/promises';

/** The packages whose branches are listed, and those for which only the totals are reported. */
export const DETAILED_PACKAGES: readonly string[] = [
  ...['quorum', 'controller', 'fencer', 'fencing', 'transition'],
  ...['executor', 'watchdog', 'qdevice', 'node', 'totem'],
];
export const REPORTED_PACKAGES: readonly string[] = [...DETAILED_PACKAGES, 'scheduler'];
/** The additional packages are measured only for their log events. */
export const MEASURED_PACKAGES: readonly string[] = [...REPORTED_PACKAGES, 'links', 'attributes'];

export const REPOSITORY_URL = new URL('../../../../', import.meta.url);

export type BlockCounts = readonly Profiler.ScriptCoverage[];

/**
 * Starts counting, and returns a function that returns the counts since its previous call. V8 counts blocks only in
 * code that is compiled afterward.
 */
export async function countBlocks(): Promise<() => Promise<BlockCounts>> {
  const prefixes = MEASURED_PACKAGES.map((name) => `${REPOSITORY_URL.href}packages/${name}/dist/`);
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  return async () => {
    const { result } = await session.post('Profiler.takePreciseCoverage');
    return result.filter(({ url }) => prefixes.some((prefix) => url.startsWith(prefix)));
  };
}
