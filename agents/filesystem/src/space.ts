/** Warns before the filesystem is full. A failover would not help, so the warning does not affect readiness. */
import { resourceFileName, type Warning } from '@holdfast/agent';
import { describeSpaceTrend, nextSpaceTrend, type SpaceTrend } from '@holdfast/base';
import type { FilesystemContext } from './settings.ts';

type Measurement = { readonly trend?: SpaceTrend; readonly problem?: string | undefined };
type SpaceMemory = Measurement & { readonly dueAtMs: number };

const CHECK_MS = 60_000;
const STAT_MS = 2000;
const FREE_PERCENT_MIN = 5;

/** The first call measures nothing, so that it does not delay a failover. */
export async function findSpaceWarnings(
  context: FilesystemContext,
  directory: string,
): Promise<readonly Warning[]> {
  const path = `${context.stateFolder}/filesystem-${resourceFileName(context.resource, 'filesystem-.space.new')}.space`;
  const text = await context.files.read(path);
  const before = text === undefined ? undefined : (JSON.parse(text) as SpaceMemory);
  const nowMs = context.monotonicNow();
  if (before !== undefined && nowMs < before.dueAtMs) return warningsOf(before);
  const after = {
    ...(before && (await measure(context, directory, before))),
    dueAtMs: nowMs + CHECK_MS,
  };
  await context.files.write(path, JSON.stringify(after));
  return warningsOf(after);
}

function warningsOf({ problem }: SpaceMemory): readonly Warning[] {
  return problem === undefined
    ? []
    : [
        {
          code: 'filesystem-space',
          harmless: true,
          message: `${problem}; delete files or enlarge the filesystem`,
        },
      ];
}

async function measure(
  context: FilesystemContext,
  directory: string,
  before: Measurement,
): Promise<Measurement> {
  const { stdout } = await context.run(['stat', '-f', '-c', '%S %a %b %d %c', directory], {
    timeoutMs: STAT_MS,
    abandonsOnTimeout: true,
  });
  const [blockBytes = 0, freeBlocks = 0, blocks = 0, freeInodes = 0, inodes = 0] = stdout
    .split(' ')
    .map(Number);
  if (blocks === 0) return before;
  const trend = nextSpaceTrend(before.trend, {
    atMs: context.monotonicNow(),
    freeBytes: freeBlocks * blockBytes,
  });
  const low = `${directory} has less than ${FREE_PERCENT_MIN}% of its`;
  if (100 * freeBlocks < FREE_PERCENT_MIN * blocks) return { trend, problem: `${low} space free` };
  if (100 * freeInodes < FREE_PERCENT_MIN * inodes) return { trend, problem: `${low} inodes free` };
  return trend.daysLeft === undefined
    ? { trend }
    : { trend, problem: describeSpaceTrend(directory, trend.daysLeft) };
}
