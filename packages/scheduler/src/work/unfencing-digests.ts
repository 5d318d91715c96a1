/** Tracks digests of the device parameters with which a node was last unfenced (B5.7.1). */
import { metaOption } from '@holdfast/cib';
import {
  type ClusterNode,
  type ClusterResource,
  digestOfParameters,
  everyResourcePart,
  instanceParameters,
  hasNewSecureDigest,
  oldSecureDigest,
  operationParameters,
} from '@holdfast/status';
import { type ScheduledAction, addActionMeta } from './action.ts';
import { requireAction } from './action-standing.ts';
import type { SchedulerWork } from './work.ts';

/**
 * Adds the digests to a fencing action. An `on` action becomes required if a device has changed since the last
 * unfencing.
 */
export function noteDigests(work: SchedulerWork, node: ClusterNode, action: ScheduledAction): void {
  const devices = unfencingDevices(work);
  const all = new Map<ClusterResource, string>();
  const secure = new Map<ClusterResource, string>();
  for (const device of devices) {
    const { values } = operationParameters(work.cluster, device, node, {
      task: 'on',
      intervalMs: 0,
    });
    all.set(device, digestOfParameters(values));
    secure.set(device, secureDigestOf(work, device, node, values));
  }
  const text = (digests: ReadonlyMap<ClusterResource, string>): string =>
    devices.map((device) => lineOf(device, digests.get(device) ?? '')).join('');
  addActionMeta(action, 'digests_all', text(all));
  addActionMeta(action, 'digests_secure', text(secure));
  const known = node.attributes.get('#digests-all');
  if (known === undefined || action.meta.get('stonith_action') !== 'on') return;
  const knownSecure = node.attributes.get('#digests-secure') ?? '';
  for (const device of devices) {
    const isSame =
      known.includes(lineOf(device, all.get(device) ?? '')) ||
      knownSecure.includes(lineOf(device, secure.get(device) ?? ''));
    if (!isSame) requireAction(action, 'configuration');
  }
}

function lineOf({ id, agent }: ClusterResource, digest: string): string {
  return `${id}:${agent?.type ?? ''}:${digest},`;
}

const SECRET: ReadonlySet<string> = new Set(['passwd', 'password', 'user']);

function secureDigestOf(
  { cluster }: SchedulerWork,
  device: ClusterResource,
  node: ClusterNode,
  values: ReadonlyMap<string, string>,
): string {
  const version = cluster.cib.attributes['crm_feature_set'] ?? '3.20.0';
  if (hasNewSecureDigest(version)) {
    return digestOfParameters(new Map([...values].filter(([name]) => !SECRET.has(name))));
  }
  return oldSecureDigest(instanceParameters(cluster, device, node), device, SECRET);
}

/** Returns the unfencing devices in reverse order. */
function unfencingDevices({ cluster }: SchedulerWork): readonly ClusterResource[] {
  const found: ClusterResource[] = [];
  for (const resource of everyResourcePart(cluster.resources)) {
    if (resource.agent?.class !== 'stonith') continue;
    const isUsed =
      metaOption(resource.meta, 'requires') === 'unfencing' ||
      metaOption(resource.meta, 'provides') === 'unfencing';
    if (isUsed) found.unshift(resource);
  }
  return found;
}
