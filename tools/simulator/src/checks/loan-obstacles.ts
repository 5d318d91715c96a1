/** Reads from a node's configuration whether it may borrow an address, without the code that the daemon uses for that. */
import { MINUS_INFINITY } from '@holdfast/base';
import { clusterOption, everyResource, mergeNvSets } from '@holdfast/cib';
import { hasPreviousRelease } from '@holdfast/controller';
import type { Host } from '@holdfast/world';
import { type ResourceDesign, topIdOf } from '../scenario/scenario.ts';

export type Service = { readonly clone: ResourceDesign; readonly addresses: ResourceDesign };

export type Obstacles = {
  /** Why the node may not begin a loan. */
  readonly toBorrow?: string | undefined;
  /** Why the node must end a loan. */
  readonly toKeep?: string | undefined;
  /** Whether maintenance requires the node to leave a loan in place. */
  readonly isUnmanaged: boolean;
};

export function obstaclesFor({ name: node, daemon }: Host, service: Service): Obstacles {
  const controller = daemon?.node.controller;
  if (controller?.view.kind !== 'agreed') return { isUnmanaged: false };
  if (hasPreviousRelease(controller)) {
    const reason = 'a node has the previous release';
    return { toBorrow: reason, toKeep: reason, isUnmanaged: false };
  }
  const { configuration } = controller.store;
  const address = topIdOf(service.addresses);
  const ids = [topIdOf(service.clone), address];
  const attributeOf = (host: string, name: string): string | undefined =>
    mergeNvSets(configuration.nodes.find((each) => each.name === host)?.attributes ?? []).get(name);
  const metaOf = (id: string, name: string): string | undefined =>
    mergeNvSets(
      [...everyResource(configuration.resources)].find((each) => each.id === id)?.meta ?? [],
    ).get(name);
  const maintenance = firstThatApplies({
    'it is in maintenance': attributeOf(node, 'maintenance') === 'on',
    'the cluster is in maintenance': clusterOption(configuration, 'maintenance-mode'),
    'the address is unmanaged': metaOf(address, 'is-managed') === 'false',
  });
  const bar = firstThatApplies({
    'it is in standby': attributeOf(node, 'standby') === 'on',
    'the service is stopped': ids.some((id) => metaOf(id, 'target-role') === 'Stopped'),
    'it is banned': configuration.constraints.some(
      (each) =>
        each.kind === 'location' &&
        each.node === node &&
        each.score === MINUS_INFINITY &&
        each.what.kind === 'resource' &&
        ids.includes(each.what.id),
    ),
  });
  const owners = daemon?.node.borrowing.standbys.get(topIdOf(service.clone))?.facts.owners ?? [];
  const isUnmanaged =
    maintenance !== undefined || owners.some((owner) => attributeOf(owner, 'maintenance') === 'on');
  return { toBorrow: maintenance ?? bar, toKeep: isUnmanaged ? undefined : bar, isUnmanaged };
}

function firstThatApplies(reasons: Record<string, boolean>): string | undefined {
  return Object.keys(reasons).find((reason) => reasons[reason]);
}
