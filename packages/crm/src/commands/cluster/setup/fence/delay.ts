/**
 * Configures a fencing delay during setup. Two nodes that lose contact will fence each other simultaneously and both
 * go down unless fencing is delayed for one of them. With more nodes this is not a problem, because the partition
 * without quorum does not fence.
 */
import { nodeName, ok, parseDuration, type Result } from '@holdfast/base';
import { type FenceKind, ownFenceDeviceId } from '@holdfast/bootstrap';
import { clusterOption, readConfiguration, type XmlElement } from '@holdfast/cib';
import { everyResourceElement, nvpairValue } from '@holdfast/crm-language';
import { fenceHeadStartMs } from '@holdfast/fencing';
import { setResourcePair } from '../../../../core/cib/resource-edits.ts';
import { neededFenceDelay } from './configured-fencing.ts';

const DELAY = 'pcmk_delay_base';

type NewFenceDevice = {
  readonly id: string;
  readonly kind: FenceKind;
  readonly node: string;
  /** The existing nodes, starting with the cluster's first node. */
  readonly others: readonly string[];
};

/** Returns the draft CIB, which already contains the new device, with the delay added if it is still missing. */
export function withFenceDelay(
  cib: XmlElement,
  device: NewFenceDevice,
): Result<XmlElement, string> {
  const { id, kind, node, others } = device;
  if (kind.delay === undefined) return ok(cib);
  const delay = neededFenceDelay(cib);
  const [other, third] = others;
  if (other === undefined) return withDelay(cib, id, kind.isShared ? `${node}:${delay}` : delay);
  const { configuration } = readConfiguration(cib);
  if (clusterOption(configuration, 'priority-fencing-delay') > 0) return ok(cib);
  const [one, two] = [nodeName(other), nodeName(node)];
  const laterMs = fenceHeadStartMs(configuration, one, two);
  if (laterMs >= durationOf(delay) || fenceHeadStartMs(configuration, two, one) > 0) return ok(cib);
  if (laterMs > 0) return withLongerDelay(cib, other, delay);
  if (kind.isShared) return withDelay(cib, id, `${other}:${delay}`);
  return third === undefined ? withDelay(cib, id, delay) : ok(cib);
}

/** Increases the delay if an earlier setup chose it for devices that are faster than the new one. */
function withLongerDelay(cib: XmlElement, node: string, delay: string): Result<XmlElement, string> {
  const changes = everyResourceElement(cib).flatMap((device) => {
    const { id = '', class: standard } = device.attributes;
    const value = nvpairValue(device, 'instance_attributes', DELAY) ?? '';
    if (standard !== 'stonith' || value.includes(';')) return [];
    if (value.startsWith(`${node}:`)) return [{ id, value: `${node}:${delay}` }];
    return id === ownFenceDeviceId(node) && /^\w+$/.test(value) ? [{ id, value: delay }] : [];
  });
  let next: Result<XmlElement, string> = ok(cib);
  for (const { id, value } of changes) if (next.ok) next = withDelay(next.value, id, value);
  return next;
}

function withDelay(cib: XmlElement, id: string, value: string): Result<XmlElement, string> {
  return setResourcePair(cib, id, 'instance_attributes', { name: DELAY, value });
}

function durationOf(text: string): number {
  const length = parseDuration(text);
  return length.ok ? length.value : 0;
}
