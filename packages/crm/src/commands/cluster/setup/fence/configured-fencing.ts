/** Derives the fencing settings of a new node from the cluster's existing fence devices. */
import {
  answersFromFenceDevice,
  type FenceKind,
  fenceKindOfAgent,
  type SetupAnswers,
} from '@holdfast/bootstrap';
import { clusterOption, readConfiguration, type XmlElement } from '@holdfast/cib';
import { everyResourceElement, nvpairValues } from '@holdfast/crm-language';

/**
 * Returns setup answers derived from the fence devices; the first device determines the kind. Without devices, the
 * answers only indicate whether fencing is disabled.
 */
export function configuredFencingAnswers(cib: XmlElement): SetupAnswers {
  const devices = fenceDevices(cib);
  const told = devices.map((device) =>
    answersFromFenceDevice(
      device.attributes['type'] ?? '',
      nvpairValues(device, 'instance_attributes'),
      device.attributes['id'],
    ),
  );
  const { configuration } = readConfiguration(cib);
  const isOff = devices.length === 0 && !clusterOption(configuration, 'stonith-enabled');
  return Object.assign(isOff ? { fence: 'none' } : {}, ...told.toReversed()) as SetupAnswers;
}

/** Returns true if a node must have a watchdog before the other nodes can consider it off. */
export function isWatchdogNeeded(cib: XmlElement): boolean {
  const { configuration } = readConfiguration(cib);
  return (
    clusterOption(configuration, 'stonith-watchdog-timeout') !== 0 ||
    fenceDevices(cib).some((device) => kindOfDevice(device)?.needsWatchdog === true)
  );
}

/** Returns the ID of an existing device of this kind, whatever its name, or undefined if there is none. */
export function configuredFenceDeviceId(cib: XmlElement, kind: FenceKind): string | undefined {
  return fenceDevices(cib).find((device) => kindOfDevice(device) === kind)?.attributes['id'];
}

/**
 * Returns the fencing delay that ensures that one node of a two-node cluster powers off its peer first, regardless of
 * which device the node uses.
 */
export function neededFenceDelay(cib: XmlElement): string {
  const delays = fenceDevices(cib).map((device) => {
    const kind = kindOfDevice(device);
    return kind === undefined ? LONGEST_DELAY : (kind.delay ?? '0s');
  });
  return delays.reduce((one, other) => (lengthOf(other) > lengthOf(one) ? other : one), '0s');
}

/** Delay used for device types that the setup does not create. */
const LONGEST_DELAY = '20s';

function lengthOf(delay: string): number {
  return Number.parseInt(delay, 10);
}

function kindOfDevice({ attributes }: XmlElement): FenceKind | undefined {
  return fenceKindOfAgent(attributes['type'] ?? '');
}

function fenceDevices(cib: XmlElement): readonly XmlElement[] {
  return everyResourceElement(cib).filter(({ attributes }) => attributes['class'] === 'stonith');
}
