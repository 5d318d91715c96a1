/** Makes the watchdog the last fencing level of every node. */
import { fail, type NodeName, nodeName, ok, type Result } from '@holdfast/base';
import {
  clusterOption,
  type Configuration,
  newXmlElement,
  readConfiguration,
  setCibClusterProperty,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { changeCibSection, parseCrmObject, putCrmObject } from '@holdfast/crm-language';
import {
  deviceKnowsTarget,
  everyFenceDevice,
  fenceLevelsFor,
  fencePlanFor,
  isWatchdogFenceDevice,
  readFencingConfig,
} from '@holdfast/fencing';

const DEVICE = 'fence-watchdog';
const WAIT = 'stonith-watchdog-timeout';
const INDEX_MAX = 9;

/** Keeps the order of the existing devices. A second call changes nothing. */
export function withWatchdogLevels(
  cib: XmlElement,
  nodes: readonly string[],
): Result<XmlElement, string> {
  const { configuration } = readConfiguration(cib);
  const obstacle = propertyObstacle(configuration);
  if (obstacle !== undefined) return fail(obstacle);
  const found = everyFenceDevice(configuration).find(({ device }) => isWatchdogFenceDevice(device));
  const id = found?.device.id ?? DEVICE;
  if (found?.isDisabled === true) return fail(`${id} is disabled; run crm resource start ${id}`);
  const levels: XmlElement[] = [];
  for (const node of nodes) {
    const added = missingLevels(configuration, nodeName(node), id);
    if (!added.ok) return added;
    levels.push(...added.value);
  }
  let next =
    clusterOption(configuration, WAIT) === 0 ? setCibClusterProperty(cib, WAIT, '-1') : cib;
  if (levels.length > 0)
    next = changeCibSection(next, 'fencing-topology', (section) =>
      withChildren(section, [...section.children, ...levels]),
    );
  return found === undefined ? withDevice(next) : ok(next);
}

/** Gives a joining node a watchdog level if another node has one. Without levels, its devices are tried by name. */
export function withInheritedWatchdogLevel(cib: XmlElement, node: string): XmlElement {
  const { devices, levels } = readFencingConfig(readConfiguration(cib).configuration);
  const watchdog = devices.find(isWatchdogFenceDevice)?.id;
  if (!levels.some((level) => level.devices.join() === watchdog)) return cib;
  const extended = withWatchdogLevels(cib, [node]);
  return extended.ok ? extended.value : cib;
}

function propertyObstacle(configuration: Configuration): string | undefined {
  if (!clusterOption(configuration, 'stonith-enabled'))
    return 'fencing is disabled; run crm configure property stonith-enabled=true';
  return clusterOption(configuration, 'no-quorum-policy') === 'ignore'
    ? 'no watchdog fires with no-quorum-policy=ignore; run crm configure property no-quorum-policy=stop'
    : undefined;
}

function withDevice(cib: XmlElement): Result<XmlElement, string> {
  const words = ['primitive', DEVICE, `stonith:${DEVICE}`, 'params', 'pcmk_host_check=none'];
  const parsed = parseCrmObject(words);
  return parsed.ok ? putCrmObject(cib, parsed.value, { comments: [], isUpdate: false }) : parsed;
}

function missingLevels(
  configuration: Configuration,
  target: NodeName,
  watchdog: string,
): Result<readonly XmlElement[], string> {
  const existing = fenceLevelsFor(readFencingConfig(configuration), target);
  if (existing.some(({ devices }) => devices.join() === watchdog)) return ok([]);
  const implied = existing.length === 0 ? impliedLevels(configuration, target) : ok([]);
  if (!implied.ok) return implied;
  if (existing.length + implied.value.length === 0) return ok([]);
  const first = (existing.at(-1)?.index ?? 0) + 1;
  if (first + implied.value.length > INDEX_MAX)
    return fail(
      `${target} already has a fencing level ${INDEX_MAX}, which is the highest; renumber its levels with crm configure edit`,
    );
  return ok(
    [...implied.value, watchdog].map((devices, offset) => {
      const index = String(first + offset);
      const id = `fencing-${target}-${index}-${devices.replaceAll(',', '-')}`;
      return newXmlElement('fencing-level', { id, target, index, devices });
    }),
  );
}

/** Returns the levels that apply without a topology. A disabled device must work again when it is started. */
function impliedLevels(
  configuration: Configuration,
  target: NodeName,
): Result<readonly string[], string> {
  const devices = everyFenceDevice(configuration)
    .map(({ device }) => device)
    .filter((device) => !isWatchdogFenceDevice(device));
  const config = { ...readFencingConfig(configuration), devices, disabledDevices: [] };
  const planned = fencePlanFor(config, { target, action: 'off' });
  // A device in a level is used without asking it whether it controls the node.
  const unsure = planned.flat().find((device) => deviceKnowsTarget(device, target) !== 'yes');
  return unsure === undefined
    ? ok(planned.map((level) => level.map(({ id }) => id).join()))
    : fail(
        `the configuration does not show whether ${unsure.id} can fence ${target}; set its pcmk_host_list, or define a fencing_topology`,
      );
}
