/** Checks that a machine does not rely on what it was entitled to before an administrator intervened. */
import type { Host, World } from '@holdfast/world';
import { FRONT_SERVICE } from './joining.ts';

/** Reports `old-machine-acts` if a machine that was replaced fences a node. `two-owners` covers its services. */
export function watchOldMachines(world: World): void {
  world.on('fence-ordered', ({ node, run }) => {
    if (world.retired.includes(world.host(node)))
      world.report('old-machine-acts', `${node}, which has been replaced, fences ${run.target}`);
  });
}

function isAlone({ daemon }: Host): boolean {
  const view = daemon?.node.controller.view;
  return view?.kind === 'agreed' && view.members.length === 1;
}

/**
 * Reports `false-current` if a node of a pair is marked as current although its peer has served since they last met.
 * Unlike `stale-resume`, the check continues after an override of quorum. Without an arbitrator, it exempts a node that
 * has run alone itself, because nothing can tell that node about the override.
 */
export function watchCurrentMarks(world: World): void {
  if (world.hosts.length > 2) return;
  const [served, ranAlone] = [new Set<string>(), new Set<string>()];
  world.on('service-started', ({ node, resource }) => {
    if (resource === FRONT_SERVICE && isAlone(world.host(node))) served.add(node);
  });
  world.on('stepped', ({ node, machine: { controller } }) => {
    const { view, replica } = controller;
    if (view.kind !== 'agreed' || !view.authoritative) return;
    if (view.members.length > 1) {
      served.clear();
      ranAlone.clear();
      return;
    }
    const peer = [...served].find((each) => each !== node);
    if (peer === undefined) ranAlone.add(node);
    else if (
      replica.nodes.get(node)?.transientAttributes['holdfast-resumed'] === 'current' &&
      (world.arbitrator !== undefined || !ranAlone.has(node))
    )
      world.report(
        'false-current',
        `${node} is marked as current, although ${peer} has served later`,
      );
  });
}
