/** Refuses the resources that need fencing in a cluster that has none (`hot-standby-only`). */
import { isAddressAgent, isStorageAgent } from '@holdfast/base';
import {
  type CibFault,
  type Configuration,
  everyResource,
  metaAttributesOf,
  metaOption,
  type Resource,
} from '@holdfast/cib';

export const ADD_FENCING = 'run crm cluster init fence on each node to add its fence device';

/** After a split, both nodes run every resource. Only an address and a service without data survive that unharmed. */
export function checkUnfencedResources(configuration: Configuration): readonly CibFault[] {
  return configuration.resources.flatMap((top) => {
    const isHot = isHotStandby(configuration, top);
    return [...everyResource([top])].flatMap((each): readonly CibFault[] => {
      if (each.kind === 'group' || each.kind === 'clone') return [];
      const agent = each.kind === 'primitive' ? each.agent : undefined;
      if (agent?.class === 'stonith' || isAddressAgent(agent)) return [];
      if (isHot && !isStorageAgent(agent)) return [];
      const what = `needs fencing, but this cluster has none and runs only hot standbys (crm setup service --hot-standby); ${ADD_FENCING}`;
      return [{ severity: 'error', element: each.id, attribute: '', value: '', what }];
    });
  });
}

function isHotStandby(configuration: Configuration, resource: Resource): boolean {
  if (resource.kind !== 'clone') return false;
  const meta = metaAttributesOf(configuration, resource);
  return metaOption(meta, 'hot-standby') && !metaOption(meta, 'promotable');
}

/** A device has no effect until fencing is enabled. */
export function unusedDevices(ids: readonly string[]): readonly CibFault[] {
  const what =
    'is not used yet; crm cluster init fence enables fencing once every node has a device';
  return ids.map((element) => ({ severity: 'warning', element, attribute: '', value: '', what }));
}
