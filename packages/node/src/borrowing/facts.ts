/** Reads the facts about the hot standbys from the agreed state. */
import { newestAttribute } from '@holdfast/attributes';
import { epochMs, type Instant, type NodeName } from '@holdfast/base';
import type { Configuration, NvSet } from '@holdfast/cib';
import {
  attributesHere,
  cibSnapshot,
  type ControllerState,
  hasPreviousRelease,
  isNodeProvenDown,
  wallClockMs,
} from '@holdfast/controller';
import {
  checkedServices,
  eligibleBorrowers,
  hotStandbys,
  hotStandbyState,
  instanceParameters,
  isLoanUnmanaged,
  isUnprobedOn,
  readClusterStatus,
  topAncestorOf,
} from '@holdfast/status';
import type { BorrowingFacts, StandbyFacts } from './protocol.ts';
import type { BorrowingState } from './state.ts';

/** The private attribute in which a member lists the clones whose addresses it has borrowed. */
export const LOANS_ATTRIBUTE = 'holdfast-loans';

/** Rules are not evaluated, so this is cheap enough for every configuration. */
export function mayHaveHotStandby({ resources, resourceDefaults }: Configuration): boolean {
  const setsOption = ({ pairs }: NvSet): boolean =>
    pairs.some(({ name }) => name === 'hot-standby');
  return resources.some(
    ({ kind, meta }) => kind === 'clone' && [...meta, ...resourceDefaults].some(setsOption),
  );
}

export function reportedLoans(controller: ControllerState, node: NodeName): readonly string[] {
  const attributes = attributesHere(controller).nodes.get(node);
  return (attributes && newestAttribute(attributes, LOANS_ATTRIBUTE))?.split(' ') ?? [];
}

export function readPeers({ config, view, replica }: ControllerState): BorrowingFacts['peers'] {
  const members = view.kind === 'agreed' ? view.members : [];
  return new Map(
    [...config.names]
      .filter(([id]) => id !== config.self)
      .map(([id, name]) => {
        if (members.includes(id)) return [name, 'member'];
        return [name, isNodeProvenDown(replica, name) ? 'down' : 'lost'];
      }),
  );
}

export function readStandbys(
  controller: ControllerState,
  { self: name, standbys }: BorrowingState,
  now: Instant,
): readonly StandbyFacts[] {
  const cluster = readClusterStatus(cibSnapshot(controller), epochMs(wallClockMs(controller, now)));
  const self = cluster.nodes.find((node) => node.name === name);
  if (self === undefined) return [];
  const checks = checkedServices(cluster);
  return hotStandbys(cluster)
    .filter(({ addresses }) => addresses.length > 0)
    .map((standby) => {
      const { clone, addresses, limitMs } = standby;
      const borrowers = cluster.nodes.filter((node) =>
        node === self
          ? standbys.get(clone.id)?.loan !== undefined
          : node.isOnline && reportedLoans(controller, node.name).includes(clone.id),
      );
      // An owner with 0.6.0 would not announce the addresses after a loan.
      const eligible = hasPreviousRelease(controller)
        ? []
        : eligibleBorrowers(cluster, standby, borrowers);
      return {
        id: clone.id,
        addresses: addresses.map((address) => ({
          resource: address.xmlId,
          parameters: Object.fromEntries(instanceParameters(cluster, address, self)),
        })),
        check: checks.findLast(
          ({ resource, client }) => topAncestorOf(resource) === clone && client,
        )?.client,
        limitMs,
        owners: [...new Set(addresses.flatMap(({ active }) => active.map((node) => node.name)))],
        isStartedHere: addresses.every(
          ({ active, pending }) => active.includes(self) && pending?.task !== 'start',
        ),
        isUnprobed: addresses.some((address) => isUnprobedOn(address, self)),
        isReady: hotStandbyState(clone, self) !== 'failing' || isUnprobedOn(clone, self),
        isUnmanaged: isLoanUnmanaged(standby, self),
        eligible: eligible.map((node) => node.name),
        borrowers: borrowers.filter((node) => node !== self).map((node) => node.name),
      };
    });
}
