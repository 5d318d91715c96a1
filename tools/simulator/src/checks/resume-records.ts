/**
 * Checks the records from which a node of a pair may later resume alone. A wrong record does harm only after both nodes
 * have failed in a particular order, so it is reported as soon as it exists.
 */
import { nodeName } from '@holdfast/base';
import type { ControllerState } from '@holdfast/controller';
import type { Host, World } from '@holdfast/world';

export function hasClaimOnDisk({ disk: { resume } }: Host): boolean {
  return typeof resume === 'object' && resume.isLast;
}

function textOnDisk({ disk: { resume } }: Host): string | null {
  return resume === undefined ? null : JSON.stringify(resume);
}

/** Returns true if the node would fence its peer after a restart of its daemon, without yielding to it. */
function hasContestedPrecedence({ daemon }: Host): boolean {
  if (daemon === undefined) return false;
  const { resume, witness } = daemon.node.controller;
  const { record, isSameBoot } = resume;
  if (!isSameBoot || record?.hasPrecedence !== true) return false;
  return !record.isLast && !witness.down.has(nodeName(record.peer)) && record.data === 'current';
}

/** Returns true if the record still describes a time alone, although both nodes have stored the same term since. */
function hasOutdatedRecord(controller: ControllerState): boolean {
  const { view, quorum, resume, witness, store } = controller;
  const { record } = resume;
  if (view.kind !== 'agreed' || !view.authoritative || quorum.kind !== 'quorate') return false;
  if (record?.term !== store.term || view.members.length < 2 || witness.down.size > 0) return false;
  return record.isLast || record.isRecent || record.keepsPeerOff || record.data !== 'current';
}

/** Reports `stale-record` if a record or a rank outlasts the situation that has justified it. */
function watchOutdatedRecords(world: World): void {
  const terms = new Map<string, number>();
  world.on('stepped', ({ node, machine: { controller } }) => {
    if (hasOutdatedRecord(controller))
      world.report('stale-record', `${node} keeps the record of its time alone after a rejoin`);
    const { file, record } = controller.resume;
    if (record !== undefined && record.term !== terms.get(node)) {
      terms.set(node, record.term);
      if (
        record.data === 'current' &&
        !record.isDismissed &&
        record.term > world.host(node).disk.read().term
      )
        world.report('stale-record', `${node} records a term that is not yet on its disk`);
    }
    if (file.isSettled && file.revision > 0 && file.text !== textOnDisk(world.host(node)))
      world.report('stale-record', `${node} relies on a record that is not yet on its disk`);
    if (controller.resume.isServingAlone && controller.quorum.kind === 'inquorate')
      world.report('stale-record', `${node} keeps its rank after it has lost quorum`);
  });
  world.on('daemon-ended', ({ node, how }) => {
    if (how === 'left' && world.host(node).disk.attributes?.resume?.isLast === false)
      world.report('stale-record', `${node} has left its peer, but keeps the record of this boot`);
  });
}

/**
 * Reports `stale-claim` if a node agrees on a view with its peer while its disk says that it ran last, and
 * `two-precedences` if neither node would yield to the other.
 */
export function watchResumeRecords(world: World): void {
  watchOutdatedRecords(world);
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
