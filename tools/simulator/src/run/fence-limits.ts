/** The one intervention in a run without an operator: the cleanup of a resource that has caused two fencings. */
import { OCF } from '@holdfast/base';
import { PER_RESOURCE_MAX } from '../checks/fencing-bounds.ts';
import { quorateMembers } from '../checks/quorum.ts';
import type { Stage } from '../steps/step-kind.ts';

/** Returns a function that cleans up a resource if its stop has really failed that often, and the limit was logged. */
export function watchFenceLimits({ world, operator }: Stage): () => void {
  const failedStops = new Map<string, number>();
  let isLogged = false;
  world.on('operation-ended', ({ op: { resource, task }, rc }) => {
    if (task === 'stop' && rc !== OCF.ok)
      failedStops.set(resource, (failedStops.get(resource) ?? 0) + 1);
  });
  world.on('note', ({ note }) => {
    isLogged ||= note.event === 'fence-limit';
  });
  return () => {
    const host = world.hosts.find((each) => quorateMembers(each) !== undefined);
    for (const [resource, count] of failedStops) {
      if (host === undefined || !isLogged || count < PER_RESOURCE_MAX) continue;
      failedStops.delete(resource);
      const request = { kind: 'cleanup', resource, node: undefined, isOnlyFailed: true } as const;
      operator.send(host, `lift the fencing limit of ${resource}`, request, ({ kind }) => {
        if (kind === 'fault') failedStops.set(resource, count);
      });
    }
  };
}
