/** Checks that a machine that joins an idle cluster changes nothing for the nodes that serve. */
import { everyElement } from '@holdfast/cib';
import type { Host, World } from '@holdfast/world';

/** Constraints are left out, because the handlers of a volume change them when the peer returns. */
function settingsOf({ daemon }: Host): readonly string[] {
  return [...(daemon === undefined ? [] : everyElement(daemon.node.controller.store.root))]
    .filter(({ name }) => name === 'nvpair')
    .map(({ attributes: { id, value } }) => `${id}=${value}`);
}

/** Returns true if the host runs the service for clients, and not only a replica. */
function isServing({ services }: Host): boolean {
  return services.running().includes(FRONT_SERVICE);
}

/** The service that clients use. It runs with the promoted instance, if there is one. */
export const FRONT_SERVICE = 'web';

/**
 * Calls `join`, and reports `join-disrupts` if a serving member stops or demotes a service meanwhile, or
 * `join-overwrites` if its settings change. The resources must be sticky and must prefer no node.
 */
export function checkJoin(
  world: World,
  joiner: Host,
  members: readonly Host[],
  join: () => void,
): void {
  const server = members.find(isServing);
  let isWatching = true;
  const watch = (node: string, what: string): void => {
    if (isWatching && node === server?.name)
      world.report('join-disrupts', `${node} was serving, but ${what} when ${joiner.name} returns`);
  };
  world.on('service-stopped', ({ node, resource }) => {
    watch(node, `stops ${resource}`);
  });
  world.on('service-demoted', ({ node, resource }) => {
    watch(node, `demotes ${resource}`);
  });
  world.on('powered-off', ({ node }) => {
    watch(node, 'loses power');
  });
  const read = (): readonly string[] => (server === undefined ? [] : settingsOf(server));
  const before = read();
  join();
  isWatching = false;
  const after = read();
  const changed = [...before, ...after].filter(
    (each) => before.includes(each) !== after.includes(each),
  );
  if (changed.length > 0)
    world.report(
      'join-overwrites',
      `${joiner.name} has replaced the configuration of ${server?.name}, which was serving; they differ in ${changed.join(', ')}`,
    );
}
