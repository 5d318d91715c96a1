/** Formats the complete cluster status as text. */
import type { Cluster } from '../model/cluster.ts';
import { everyResourcePart, resourceStatusTargetRole } from '../read/meta-attributes.ts';
import { describeNodeStatus } from './node-lines.ts';
import type { StatusDescriptionOptions } from './primitive-line.ts';
import { describeResourceStatus } from './resource-lines.ts';

/** Returns the `Node List:` and `Full List of Resources:` sections, with an asterisk before each item. */
export function describeClusterStatus(
  cluster: Cluster,
  options: StatusDescriptionOptions,
): readonly string[] {
  const resources = describeResourceStatus(cluster, options);
  return [
    '  * Node List:',
    ...describeNodeStatus(cluster).map((line) => `    * ${line}`),
    '',
    '  * Full List of Resources:',
    ...(resources.length === 0 ? ['No resources'] : resources).map(
      (line) => `    ${statusBulletLine(line)}`,
    ),
  ];
}

/** Inserts an asterisk after the line's indentation. */
export function statusBulletLine(line: string): string {
  const blanks = /^ */.exec(line)?.[0] ?? '';
  return `${blanks}* ${line.slice(blanks.length)}`;
}

/** Counts the primitive instances: total, disabled and blocked. */
export function countInstances(cluster: Cluster): {
  readonly all: number;
  readonly disabled: number;
  readonly blocked: number;
} {
  let all = 0;
  let disabled = 0;
  let blocked = 0;
  for (const part of everyResourcePart(cluster.resources)) {
    if (part.variant !== 'primitive') continue;
    if (part.isRemoved && part.active.length === 0) continue;
    all += 1;
    if (resourceStatusTargetRole(part) !== undefined) disabled += 1;
    if (part.isBlocked) blocked += 1;
  }
  return { all, disabled, blocked };
}

/** Returns `3 of 7 resource instances DISABLED and 1 BLOCKED …`, or undefined if none are disabled or blocked. */
export function describeDisabledInstanceStatus(cluster: Cluster): string | undefined {
  const { all, disabled, blocked } = countInstances(cluster);
  if (disabled === 0 && blocked === 0) return undefined;
  return [
    `${disabled} of ${all} resource instances DISABLED and ${blocked} BLOCKED`,
    'from further action due to failure',
  ].join(' ');
}
