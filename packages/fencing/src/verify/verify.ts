/** Reports fencing configurations that would fail when needed. */
import type { NodeName } from '@holdfast/base';
import {
  type CibFault,
  clusterOption,
  type Configuration,
  describeCibFault,
  everyResource,
  readConfiguration,
  isHotStandbyOnly,
  verifyConfiguration,
  type XmlElement,
} from '@holdfast/cib';
import {
  type ConfiguredFenceDevice,
  everyFenceDevice,
  readFencingConfig,
} from '../configuration.ts';
import { isSbdFenceDevice } from '../proof.ts';
import { checkFencingLevels, checkLevelOwners } from './levels.ts';
import { checkFenceDevicePlacement } from './device-placement.ts';
import { checkPriorityDelay } from './priority.ts';
import { checkSharedSwitches } from './shared-switch.ts';
import { checkSupplies } from './supplies.ts';
import { checkConversion, checkUnfencedResources, unusedDevices } from './unfenced.ts';
import { checkLiveFencing, type FencingSurroundings } from './live-cluster.ts';
import { checkFenceDeviceParameters } from './device-parameters.ts';

/**
 * Returns all problems in the configuration under `<cib>`, including fencing. With `surroundings`, also runs the
 * checks for a live cluster.
 */
export function verifyCibWithFencing(
  cib: XmlElement,
  surroundings?: FencingSurroundings,
): readonly CibFault[] {
  const { configuration } = readConfiguration(cib);
  return [...verifyConfiguration(cib), ...verifyFencing(configuration, surroundings)];
}

/**
 * Returns the problems in `cib` that were not present in `before`, so that existing problems do not block an unrelated
 * change.
 */
export function newCibFaults(
  before: XmlElement,
  cib: XmlElement,
  verify: (cib: XmlElement) => readonly CibFault[] = verifyCibWithFencing,
): readonly CibFault[] {
  const found = verify(cib);
  if (found.length === 0) return found;
  const known = new Set(verify(before).map(describeCibFault));
  return found.filter((fault) => !known.has(describeCibFault(fault)));
}

export function verifyFencing(
  configuration: Configuration,
  surroundings?: FencingSurroundings,
): readonly CibFault[] {
  const devices = everyFenceDevice(configuration);
  const fencer = readFencingConfig(configuration);
  const wrong = devices.flatMap((device) => checkFenceDeviceParameters(device, fencer));
  if (isHotStandbyOnly(configuration))
    return [
      ...wrong,
      ...checkUnfencedResources(configuration),
      ...unusedDevices(devices.map(({ device }) => device.id)),
    ];
  if (!clusterOption(configuration, 'stonith-enabled')) return [...wrong, switchedOff()];
  return [
    ...wrong,
    ...checkConversion(configuration),
    ...checkFencingLevels(configuration, devices),
    ...checkLevelOwners(fencer),
    ...checkFenceDevicePlacement(configuration, fencer),
    ...checkSharedSwitches(fencer, membersOf(configuration)),
    ...checkSupplies(
      fencer,
      configuration.nodes.map(({ name }) => name),
    ),
    ...checkMeans(configuration, devices),
    ...checkPriorityDelay(configuration, membersOf(configuration)),
    ...(surroundings === undefined
      ? []
      : checkLiveFencing(configuration, fencer, surroundings, membersOf(configuration))),
  ];
}

function switchedOff(): CibFault {
  const what =
    'the resources of a lost node will be recovered without confirmation that the node is off, which can corrupt shared data';
  const place = { element: 'cib-bootstrap-options', attribute: 'stonith-enabled' };
  return { ...place, code: 'fencing-disabled', severity: 'warning', value: 'false', what };
}

function membersOf({ nodes }: Configuration): readonly NodeName[] {
  return nodes.filter(({ kind }) => kind === 'member').map(({ name }) => name);
}

/** Checks that there is at least one means of confirming that a node is off. */
function checkMeans(
  configuration: Configuration,
  devices: readonly ConfiguredFenceDevice[],
): readonly CibFault[] {
  const watchdog = checkWatchdog(configuration, devices);
  const isUsed = devices.some(({ isDisabled }) => !isDisabled);
  const hasWatchdog =
    clusterOption(configuration, 'have-watchdog') ||
    clusterOption(configuration, 'stonith-watchdog-timeout') !== 0;
  const hasPrimitives = [...everyResource(configuration.resources)].some(
    ({ kind }) => kind === 'primitive',
  );
  if (isUsed || watchdog.length > 0 || hasWatchdog || !hasPrimitives) return watchdog;
  const what =
    devices.length === 0
      ? 'fencing is enabled, but there is no fence device, so no resources will be started or recovered from a lost node; add a device (crm configure primitive … stonith:…)'
      : 'all fence devices are disabled by their target-role, so no resources will be recovered from a lost node; start a device (crm resource start …)';
  return [
    { code: NO_MEANS, severity: 'error', element: 'resources', attribute: '', value: '', what },
  ];
}

const NO_MEANS = 'no-fence-device';

/** Returns true for the error that reports fencing enabled without a device. Every new cluster starts in this state. */
export function isMissingFenceMeans({ code }: CibFault): boolean {
  return code === NO_MEANS;
}

const USELESS_IN_PAIR = 'two-node-watchdog';

/**
 * Drops the two-node warning if there is an arbitrator, because only one side of a split then keeps quorum. The CIB
 * does not show whether an arbitrator exists.
 */
export function cibFaultsWithArbitrator(
  faults: readonly CibFault[],
  hasArbitrator: boolean,
): readonly CibFault[] {
  if (!hasArbitrator) return faults;
  return faults.filter(({ code }) => code !== USELESS_IN_PAIR);
}

/**
 * Checks watchdog fencing in a two-node cluster. Both sides of a split keep quorum, so no watchdog fires and a node's
 * silence confirms nothing.
 */
function checkWatchdog(
  configuration: Configuration,
  devices: readonly ConfiguredFenceDevice[],
): readonly CibFault[] {
  const given = clusterOption(configuration, 'stonith-watchdog-timeout');
  if (given === 0 || membersOf(configuration).length !== 2) return [];
  if (devices.some(({ device }) => isSbdFenceDevice(device))) return [];
  const rest =
    devices.length === 0
      ? 'so no node can ever be confirmed off'
      : 'so only the fence devices are used';
  const what = `a watchdog without a shared disk cannot confirm that a node is off in a two-node cluster, because both sides of a split keep running; the watchdog is ignored, ${rest}; add an arbitrator (crm cluster init qdevice), a third node or a shared disk`;
  const severity = devices.length === 0 ? 'error' : 'warning';
  const attribute = 'stonith-watchdog-timeout';
  const value = given === 'auto' ? '-1' : `${given / 1000}s`;
  return [
    { code: USELESS_IN_PAIR, severity, element: 'cib-bootstrap-options', attribute, value, what },
  ];
}
