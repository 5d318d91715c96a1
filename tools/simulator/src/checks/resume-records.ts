/**
 * Checks the records from which a node of a pair may later resume alone. A wrong record does harm only after both nodes
 * have failed in a particular order, so it is reported as soon as it exists.
 */
import { nodeName } from '@holdfast/base';
import type { Host, World } from '@holdfast/world';

function hasClaimOnDisk({ disk: { resume } }: Host): boolean {
  return typeof resume === 'object' && resume.isLast;
}

/** Returns true if the node would fence its peer after a restart of its daemon, without yielding to it. */
function hasContestedPrecedence({ daemon }: Host): boolean {
  if (daemon === undefined) return false;
  const { resume, witness } = daemon.node.controller;
  const { record, isSameBoot } = resume;
  if (!isSameBoot || record?.hasPrecedence !== true) return false;
  return !record.isLast && !witness.down.has(nodeName(record.peer)) && record.data === 'current';
}

/**
 * Reports `stale-claim` if a node agrees on a view with its peer while its disk says that it ran last, and
 * `two-precedences` if neither node would yield to the other.
 */
export function watchResumeRecords(world: World): void {
  const views = new Map<string, string>();
  world.on('stepped', ({ node, machine: { controller } }) => {
    const { view, resume } = controller;
    // Later in a view, the peer may have left, although it is still in the ring.
    const isNewView = view.kind === 'agreed' && views.get(node) !== view.id;
    if (isNewView) views.set(node, view.id);
    if (isNewView && view.members.length > 1 && hasClaimOnDisk(world.host(node)))
      world.report('stale-claim', `${node} admits its peer while its disk says that it ran last`);
    if (resume.record?.hasPrecedence !== true) return;
    if (world.hosts.filter(hasContestedPrecedence).length > 1)
      world.report('two-precedences', 'both nodes have the precedence for resuming alone');
  });
}
