/** Removes the constraints of `resource move --until-done`, whether the shell that made them is there or not. */
import { note } from '@holdfast/base';
import { removeCibConstraints } from '@holdfast/cib';
import { readNodeMachine } from '@holdfast/node';
import type { NodeDriver } from './node-driver.ts';
import type { FinishedMoves } from './scheduler-worker.ts';

/**
 * Refused where somebody has changed the configuration since: a new move has the same id. What is still
 * finished is found again at the next look.
 */
export function endFinishedMoves(world: NodeDriver, { ids, base }: FinishedMoves): void {
  if (ids.length === 0) return;
  const { root } = readNodeMachine(world.parts.node);
  const next = removeCibConstraints(root, ids);
  const request = { kind: 'replace-configuration', base, root: next, user: 'holdfast' } as const;
  void world.request(request).then(({ kind }) => {
    if (kind !== 'receipt') return;
    const text = `removed ${ids.join(', ')} because the move is complete`;
    world.parts.log.write(note('info', 'move-done', text));
  });
}
