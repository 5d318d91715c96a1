/** Relates the simulated loans of a hot standby to the network of its clients. */
import type { Host, World } from '@holdfast/world';
import type { Design } from '../design/design.ts';
import type { Link } from '../layout/model.ts';
import { nodesOffLink } from '../layout/reach.ts';

function clientLinks({ layout }: Design, id: string): readonly Link[] {
  return layout.links.filter(({ carries }) => carries.includes(id));
}

/** If no link carries the clients, the owner still responds for its address while the ring is cut. */
export function connectClients(design: Design, world: World): void {
  world.loans.isOnRingNetwork = design.traffic.clients.some(
    ({ id }) => clientLinks(design, id).length > 0,
  );
}

/** Returns the nodes that serve an address through a loan. */
export type Borrowers = (id: string) => readonly string[];

/** A loan serves until the start that adopts it has ended. A node that has lost its own cable serves no client. */
export function followBorrowers(design: Design, world: World): Borrowers {
  const isDead = (element: string): boolean => !world.hardware.isWorking(element);
  const last = new Map<string, readonly Host[]>();
  return (id) => {
    const isAdopting = (host: Host): boolean =>
      last.get(id)?.includes(host) === true && host.services.get(id)?.isHealthy === false;
    const hosts = world.hosts.filter(
      (host) => !host.isFrozen() && (world.loans.isBorrowedBy(host.name, id) || isAdopting(host)),
    );
    last.set(id, hosts);
    return hosts
      .map(({ name }) => name)
      .filter((name) =>
        clientLinks(design, id).every((link) => !nodesOffLink(design, link, isDead).includes(name)),
      );
  };
}
