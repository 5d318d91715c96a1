/** The invariants that relate the committed configuration to the disks of the members. */
import { InvariantError } from '@holdfast/base';
import { compareCibVersions, formatCibVersion, readCibVersion } from '@holdfast/cib';
import type { ControllerState } from '../state.ts';
import type { ReplicatedCibStoreState } from './cib-store.ts';

export function checkStoreRuntimeInvariants({ busy, jobs }: ReplicatedCibStoreState): void {
  if (busy !== jobs.length > 0)
    throw new InvariantError(
      `a disk job is in progress whenever one is queued: ${jobs.length} queued, ${Number(busy)} in progress`,
    );
}

export function checkStoreInvariants({ store, ring: { stored } }: ControllerState): void {
  const committed = readCibVersion(store.root);
  const prepared = store.prepared && readCibVersion(store.prepared.root);
  if (prepared !== undefined && compareCibVersions(prepared, committed) <= 0)
    throw new InvariantError(
      `a prepared configuration is newer than the committed one: ${formatCibVersion(prepared)} prepared, ${formatCibVersion(committed)} committed`,
    );
  const write = store.jobs.findLast((job) => job.kind === 'commit' || job.kind === 'store');
  if (write !== undefined && compareCibVersions(write.version, committed) !== 0)
    throw new InvariantError(
      `the last queued write stores the committed configuration: ${formatCibVersion(write.version)} queued, ${formatCibVersion(committed)} committed`,
    );
  for (const [id, { term, version }] of stored)
    if (term > store.term || (term === store.term && compareCibVersions(version, committed) > 0))
      throw new InvariantError(
        `a stored version never exceeds the committed one: node ${id} stored ${formatCibVersion(version)} in term ${term}, and ${formatCibVersion(committed)} is committed in term ${store.term}`,
      );
}
