/** Describes why a live migration keeps a resource on one node. */
import type { Cluster, ClusterResource } from '@holdfast/status';
import { findRefusedHandover } from '../constraints/migration-pins.ts';
import { type DecisionCause, ruleCause } from './cause.ts';

export function migrationCause(cluster: Cluster, resource: ClusterResource): DecisionCause {
  const { id, canceledMigration } = resource;
  const failed =
    canceledMigration === undefined ? findRefusedHandover(cluster, resource)?.resource.xmlId : id;
  return failed === undefined
    ? ruleCause('migration-unfinished', id, id)
    : { ...ruleCause('migration-canceled', id, id), remedy: `crm resource cleanup ${failed}` };
}
