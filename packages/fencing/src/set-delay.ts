/** Writes the shortest safe delay into a configuration. One commit leaves no moment at which the pair has no delay. */
import { fail, listOf, ok, type Result } from '@holdfast/base';
import {
  changeSection,
  childElements,
  clusterOption,
  firstChild,
  readConfiguration,
  setCibClusterProperty,
  setNvPair,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { readFencingConfig } from './configuration.ts';
import type { FenceDelayChange, SafeFenceDelay } from './safe-delay.ts';

const SET = 'instance_attributes';

/** Returns the changed CIB, or the reason why the delay cannot be set. */
export function withSafeFenceDelay(
  cib: XmlElement,
  { shortestMs, commands, changes }: Pick<SafeFenceDelay, 'shortestMs' | 'commands' | 'changes'>,
): Result<XmlElement, string> {
  if (shortestMs === null)
    return fail(`not every fencing level has been measured; first run ${listOf(commands)}`);
  const changed = changes.reduce(applyChange, cib);
  const { configuration } = readConfiguration(changed);
  const { devices } = readFencingConfig(configuration);
  const ineffective = changes.find(({ device, name, value }) =>
    device === null
      ? clusterOption(configuration, 'priority-fencing-delay') !== shortestMs
      : (devices.find(({ id }) => id === device)?.parameters[name] ?? null) !== value,
  );
  if (ineffective === undefined) return ok(changed);
  const { device, name, value } = ineffective;
  return fail(
    `${name} of ${device ?? 'the cluster'} comes from a template, a rule or another attribute set; ${value === null ? 'delete it' : `set it to ${value}`} there with crm configure edit`,
  );
}

function applyChange(cib: XmlElement, change: FenceDelayChange): XmlElement {
  return change.device === null
    ? setCibClusterProperty(cib, change.name, change.value)
    : changeSection(cib, 'resources', (section) => withParameter(section, change));
}

function withParameter(element: XmlElement, change: FenceDelayChange): XmlElement {
  const { id = '' } = element.attributes;
  if (element.name !== 'primitive')
    return withChildren(
      element,
      element.children.map((each) =>
        each.kind === 'element' ? withParameter(each, change) : each,
      ),
    );
  if (id !== change.device) return element;
  const set = childElements(element, SET).find((each) => firstChild(each, 'rule') === undefined);
  return setNvPair(element, SET, set?.attributes['id'] ?? `${id}-delay`, change);
}
