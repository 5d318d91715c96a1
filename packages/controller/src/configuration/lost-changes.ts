/**
 * Tracks changes that were made while absent nodes could have continued without this partition. If those nodes do
 * continue, the changes are reported as lost (C8.6.3).
 */
import {
  changedCibObjects,
  childElements,
  cibConfigurationElement,
  everyElement,
  formatXml,
  sameXml,
  type XmlElement,
} from '@holdfast/cib';
import { logEvent } from '../emit-effects.ts';
import type { ControllerState } from '../state.ts';
import { CHANGES_AT_RISK_MAX } from '../store/changes-at-risk.ts';
import { cibDescendsFrom } from '../store/lineage.ts';

/**
 * Records the objects that a non-durable change affected. `before` is the configuration that the change has just
 * replaced.
 */
export function noteChangesAtRisk(state: ControllerState, before: XmlElement): void {
  const { view, store } = state;
  const { changesAtRisk } = store;
  if (view.kind === 'agreed' && view.authoritative) return;
  for (const id of changedCibObjects(before, store.root))
    if (changesAtRisk.size < CHANGES_AT_RISK_MAX) changesAtRisk.add(id);
}

export type LostChanges = {
  readonly ids: readonly string[];
  /**
   * True if `ids` are the objects changed on this node. False if they are all objects that differ from the winning
   * configuration.
   */
  readonly isExact: boolean;
};

/**
 * Returns the changes that would be lost if `next` replaced this member's configuration, or undefined if there are
 * none.
 */
export function changesLostIn(state: ControllerState, next: XmlElement): LostChanges | undefined {
  const { root, changesAtRisk } = state.store;
  if (hasOnlyNodeNames(root)) return undefined;
  const ids = [...changesAtRisk].filter((id) => textOf(root, id) !== textOf(next, id));
  if (ids.length > 0) return { ids, isExact: true };
  if (cibDescendsFrom(next, root)) return undefined;
  if (sameXml(cibConfigurationElement(root), cibConfigurationElement(next))) return undefined;
  return { ids: [...changedCibObjects(next, root)].slice(0, CHANGES_AT_RISK_MAX), isExact: false };
}

/** Without `wait_for_all`, a new node lists the members in its empty configuration before it has met the cluster. */
function hasOnlyNodeNames(root: XmlElement): boolean {
  return childElements(cibConfigurationElement(root))
    .flatMap((section) => childElements(section))
    .every((each) => each.name === 'node' && childElements(each).length === 0);
}

export function reportLostChanges(
  state: ControllerState,
  from: string,
  { ids, isExact }: LostChanges,
): void {
  const text = isExact
    ? `changes made on this node while ${from} was absent have been lost because that node has the newer configuration: ${ids.join(', ')}; review them and reapply those that are still needed`
    : `the configuration from ${from} is replacing this node's configuration but is not derived from it, so acknowledged changes may be lost; differences: ${ids.join(', ')}; a copy has been kept (see crm status): reapply the changes that are still needed`;
  logEvent(state, 'warning', 'changes-lost', text);
}

function textOf(root: XmlElement, id: string): string {
  for (const element of everyElement(root))
    if (element.attributes['id'] === id) return formatXml(element);
  return '';
}
