/** Refuses the resources that need fencing in a cluster that has none (`hot-standby-only`). */
import {
  isAddressAgent,
  isGuestAgent,
  isStorageAgent,
  knownDatabases,
  LOCAL_DATA,
} from '@holdfast/base';
import {
  type CibFault,
  type Configuration,
  everyResource,
  mergeNvSets,
  metaAttributesOf,
  metaListOption,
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
      if (isHot && !hasData(configuration, top, each)) return [];
      const what = `needs fencing, but this cluster has none and runs only hot standbys (crm setup service --hot-standby); ${ADD_FENCING}`;
      return [{ severity: 'error', element: each.id, attribute: '', value: '', what }];
    });
  });
}

/** The administrator may declare that each node has its own copy of a database, as for a cache. */
function hasData(configuration: Configuration, top: Resource, part: Resource): boolean {
  const agent = part.kind === 'primitive' ? part.agent : undefined;
  if (isStorageAgent(agent) || isGuestAgent(agent)) return true;
  const isAccepted = [...everyResource([top])].some((each) =>
    metaListOption(metaAttributesOf(configuration, each), 'harmless-warnings').includes(LOCAL_DATA),
  );
  const command = mergeNvSets(part.instance).get('command') ?? '';
  return !isAccepted && knownDatabases(agent?.type ?? '', command).length > 0;
}

/** `crm cluster init --fence none` also disables `wait_for_all`, without which a node that boots alone fences its peer. */
export function checkConversion(configuration: Configuration): readonly CibFault[] {
  const value = mergeNvSets(configuration.properties).get('hot-standby-only');
  if (value === undefined) return [];
  const what = `was set for a cluster without fencing, whose nodes do not wait for each other at boot; to enable fencing, ${ADD_FENCING}, or remove wait_for_all from corosync.conf and delete this property`;
  const place = { element: 'cib-bootstrap-options', attribute: 'hot-standby-only' };
  return [{ ...place, severity: 'error', value, what }];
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
