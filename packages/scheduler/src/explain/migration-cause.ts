/** Describes why a live migration keeps a resource on one node. */
import type { ClusterResource } from '@holdfast/status';
import { type DecisionCause, ruleCause } from './cause.ts';

export function migrationCause({ id, canceledMigration }: ClusterResource): DecisionCause {
  return canceledMigration === undefined
    ? ruleCause('migration-unfinished', id, id)
    : { ...ruleCause('migration-canceled', id, id), remedy: `crm resource cleanup ${id}` };
}
