/** Waits for a cluster to form. */
import { eventually } from '@holdfast/base/test/eventually.js';

/** The fields of `cluster.status` that describe the membership. Every release has them. */
export type MembershipStatus = {
  readonly ring: { readonly members: readonly string[] };
  readonly quorum: { readonly quorate: boolean };
  readonly dc: unknown;
  readonly controller: string;
};

export type StatusSource = {
  /** Returns undefined if the daemon does not respond. */
  readonly status: () => Promise<MembershipStatus | undefined>;
  readonly log?: () => string;
};

export type MembershipOptions = {
  /** A condition that does not have to hold. */
  readonly ignore?: 'quorum' | 'idle';
};

/**
 * Returns true if exactly these nodes are members, have quorum and a DC, and no transition is in progress. A ring that
 * has all its members does not accept changes until the other conditions hold too.
 */
export function hasMembers(
  status: MembershipStatus | undefined,
  members: readonly string[],
  { ignore }: MembershipOptions = {},
): boolean {
  return (
    status?.ring.members.join() === members.join() &&
    status.dc !== null &&
    (ignore === 'quorum' || status.quorum.quorate) &&
    (ignore === 'idle' || status.controller === 'idle')
  );
}

/** Waits until the status that a node reports satisfies `hasMembers`. */
export function waitForMembers(
  node: StatusSource,
  members: readonly string[],
  options: MembershipOptions = {},
): Promise<void> {
  return eventually(
    `the cluster consists of ${members.join(', ')}`,
    async () => {
      const status = await node.status();
      return hasMembers(status, members, options) || status;
    },
    { describe: () => node.log?.() ?? '' },
  );
}
