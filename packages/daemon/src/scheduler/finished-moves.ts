/** Removes the constraints created by `resource move --until-done`, even if the shell that created them has exited. */
import { note } from '@holdfast/base';
import { removeCibConstraints } from '@holdfast/cib';
import { readNodeMachine } from '@holdfast/node';
import type { NodeDriver } from '../node/driver.ts';
import type { FinishedMoves } from './worker.ts';

/**
 * Removes the constraints. The request is rejected if the configuration has changed since `base`, because a new move
 * would have the same ID. In that case, the next check will find any finished moves again.
 */
export function endFinishedMoves(world: NodeDriver, { ids, failed, base }: FinishedMoves): void {
  if (ids.length === 0) return;
  const { root } = readNodeMachine(world.parts.node);
  const next = removeCibConstraints(root, ids);
  const request = { kind: 'replace-configuration', base, root: next, user: 'holdfast' } as const;
  void world.request(request).then(({ kind }) => {
    if (kind !== 'receipt') return;
    for (const id of ids)
      world.parts.log.write(
        failed.includes(id)
          ? note(
              'warning',
              'move-failed',
              `removed ${id} because the move has failed or is not possible`,
            )
          : note('info', 'move-done', `removed ${id} because the move is complete`),
      );
  });
}
