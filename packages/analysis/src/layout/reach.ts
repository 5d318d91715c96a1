/** Determines which nodes the clients of a link cannot reach. */
import type { Wiring } from '@holdfast/world';
import type { Link } from './model.ts';
import { cablesOf } from './routes.ts';

type Site = {
  readonly layout: Parameters<typeof cablesOf>[0];
  readonly wiring: Wiring;
  readonly nodes: readonly string[];
};

/** Returns the nodes that have no working cable to a switch of the link. A direct cable has no switch. */
export function nodesOffLink(
  { layout, wiring, nodes }: Site,
  link: Link,
  isDead: (element: string) => boolean,
): readonly string[] {
  if (link.via.length === 0) return [];
  const onLink = new Set(
    wiring.routes.flatMap((route) => (route.link === link.number ? route.via : [])),
  );
  const cables = cablesOf(layout).filter(({ name }) => onLink.has(name));
  return nodes.filter((node) =>
    cables
      .filter(({ ends }) => ends.includes(node))
      .every(({ name, ends }) => [name, ...ends].some(isDead)),
  );
}
