/** The invariants of one simulated DRBD node. */
import { InvariantError } from '@holdfast/base';
import type { DrbdState } from './state.ts';

/** Checks all invariants of a node. */
export function checkDrbdInvariants(state: DrbdState): void {
  const { role, connection, session, disk, writes, holders } = state;
  if (role === 'Primary') checkPrimary(state);
  else if (writes.length > 0 || holders.size > 0)
    throw new InvariantError(
      `only a primary is open or has pending writes: ${holders.size} holders, ${writes.length} writes`,
    );
  const isAlone = connection === 'StandAlone' || connection === 'WFConnection';
  if (isAlone !== (session === undefined))
    throw new InvariantError(
      `a session exists exactly while the peer is connected: connection ${connection}`,
    );
  if (connection === 'SyncTarget' && disk !== 'Inconsistent')
    throw new InvariantError(`the target of a resynchronization is inconsistent: disk ${disk}`);
}

function checkPrimary(state: DrbdState): void {
  const { isUp, disk, peerRole, metadata, connection } = state;
  if (!isUp || disk === 'Outdated' || disk === 'Consistent')
    throw new InvariantError(
      `a primary is up and has current data, unless it has lost its disk: disk ${disk}, resource ${isUp ? 'up' : 'down'}`,
    );
  if (peerRole === 'Primary' && !state.allowsTwoPrimaries)
    throw new InvariantError(
      `two primaries are connected only if that is allowed: connection ${connection}`,
    );
  if (disk !== 'Diskless' && metadata?.isPrimary !== true)
    throw new InvariantError(
      `the primary role is stored, so that a crash can be detected: connection ${connection}`,
    );
}
