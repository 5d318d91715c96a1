/** Checks that `priority-fencing-delay` has priorities that distinguish the nodes of a pair. */
import type { NodeName } from '@holdfast/base';
import {
  type CibFault,
  clusterOption,
  type Configuration,
  everyResource,
  metaAttributesOf,
  metaOption,
  type Resource,
} from '@holdfast/cib';

export function checkPriorityDelay(
  configuration: Configuration,
  members: readonly NodeName[],
): readonly CibFault[] {
  const priorityMs = clusterOption(configuration, 'priority-fencing-delay');
  if (members.length !== 2 || priorityMs === 0) return [];
  const hasPriority = (resource: Resource): boolean =>
    [...everyResource([resource])].some(
      (each) => metaOption(metaAttributesOf(configuration, each), 'priority') > 0,
    );
  const prioritized = configuration.resources.filter(hasPriority);
  if (!prioritized.every((each) => runsAlikeOnBothNodes(configuration, each))) return [];
  const what =
    prioritized.length === 0
      ? 'no resource has a priority, so this delay does not protect the node that runs the services; set the priority meta-attribute on the important resources'
      : 'only clones that run on both nodes have a priority, so this delay does not protect the node that runs the services; set the priority meta-attribute on a resource that runs on one node';
  return [
    {
      severity: 'warning',
      element: 'cib-bootstrap-options',
      attribute: 'priority-fencing-delay',
      value: `${priorityMs / 1000}s`,
      what,
    },
  ];
}

function runsAlikeOnBothNodes(configuration: Configuration, resource: Resource): boolean {
  if (resource.kind !== 'clone' || resource.promotable) return false;
  return metaOption(metaAttributesOf(configuration, resource), 'clone-max') !== 1;
}
