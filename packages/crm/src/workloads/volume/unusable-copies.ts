/** Plans what a rebuild does with copies that the cluster would never promote, if neither node has a better one. */
import { fail, ok } from '@holdfast/base';
import { markUpToDateCommand } from '@holdfast/drbd';
import { type Preparation, preparationOf } from '../common/preparation.ts';
import { contentToken } from './disk-plan.ts';
import type { DiskFacts } from './disk.ts';

/** The token differs from the one that erases the disk, so that neither consent implies the other. */
export function acceptOutdatedCopy(name: string, disk: DiskFacts): Preparation {
  const { node, path, stablePath, checksum, uses } = disk;
  if (uses.length > 0) return fail(uses.map((use) => `${node}: ${path} ${use}; release it first`));
  return ok({
    steps: [
      { kind: 'verify-disk', node, path: stablePath, checksum, isBlank: false },
      {
        kind: 'commands',
        node,
        title: `keep the outdated copy on ${path}, and mark it as up to date`,
        commands: [markUpToDateCommand(stablePath)],
        undo: [],
      },
    ],
    losses: [
      {
        description: `${node}: the copy of ${name} on ${path} is outdated; its data is kept, but any later writes to the other node's old disk are lost`,
        token: `${node}:outdated:${contentToken(disk)}`,
      },
    ],
    warnings: [],
  });
}

export function warnOfInconsistentCopy(name: string, { node, path }: DiskFacts): Preparation {
  return preparationOf(
    [],
    [
      `${node}: the copy of ${name} on ${path} is inconsistent, so DRBD cannot use it; before you let it be erased, connect the other node's old disk if it has survived, or save an image of this one`,
    ],
  );
}
