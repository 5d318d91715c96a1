/** The state of a replacement node between its join and `crm setup node`. */
import type { ClusterNode } from './model/node-and-resource.ts';

export const UNPREPARED_ATTRIBUTE = 'holdfast-unprepared';

/** Returns the command that returns a node in standby to service. */
export function endStandbyCommand({ name, attributes }: ClusterNode): string {
  const online = `crm node online ${name}`;
  return attributes.has(UNPREPARED_ATTRIBUTE) ? `crm setup node ${name} && ${online}` : online;
}
