/** Collects V8's block coverage of the current thread. This module must not import the code that it measures. */
import type { Profiler } from 'node:inspector';
import { Session } from 'node:inspector/promises';
import { OTHER_CODE, packageDirectory, REPOSITORY_URL, SAFETY_CODE } from './measured-code.ts';

export type BlockCounts = readonly Profiler.ScriptCoverage[];

/**
 * Starts counting, and returns a function that returns the counts since its previous call. V8 counts blocks only in
 * code that is compiled afterward.
 */
export async function countBlocks(): Promise<() => Promise<BlockCounts>> {
  const prefixes = [...SAFETY_CODE, ...OTHER_CODE].flatMap(({ paths }) =>
    paths.map((path) => `${REPOSITORY_URL.href}${packageDirectory(path)}/dist/`),
  );
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  return async () => {
    const { result } = await session.post('Profiler.takePreciseCoverage');
    return result.filter(({ url }) => prefixes.some((prefix) => url.startsWith(prefix)));
  };
}
