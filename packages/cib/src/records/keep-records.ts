/** Carries the current data records over a change of the configuration. */
import { cibConfigurationElement } from '../change/cib-change.ts';
import { changeSection, setNvPair } from '../change/edits.ts';
import { childElements, replaceChild, sameXml, withChildren } from '../xml/walk.ts';
import type { XmlElement, XmlNode } from '../xml/xml.ts';
import { fenceConstraintFor, findFencedClone } from './fence-constraints.ts';
import {
  type AttributeRecord,
  type CibDataRecord,
  findCibDataRecords,
  mayBarOutdatedCopy,
  sectionElements,
  type VolumeSync,
} from './find-records.ts';

export type CibWithRecords = {
  readonly cib: XmlElement;
  readonly warnings: readonly string[];
  /** The one of `warnings` that states the possible loss, if the change removes or overrides records. */
  readonly loss?: string;
  /** The error for a client that has not been forced, if one of those records may bar an outdated copy. */
  readonly refusal?: string;
};

/** Every warning about records starts with this text. */
export const DATA_RECORD_WARNING = 'data records ';

/** Returns `proposed` with the records of `current`, for a command that replaces the configuration. */
export function keepCibDataRecords(current: XmlElement, proposed: XmlElement): CibWithRecords {
  return withRecords(current, proposed, findCibDataRecords(current, proposed));
}

/**
 * Applies the rule for any change that a client sends. A change to nothing but records is deliberate: it comes from an
 * agent, or from a command that names the record. Any other change leaves the records alone, except that the removal of
 * a single node takes the node's records with it.
 */
export function guardCibDataRecords(
  current: XmlElement,
  proposed: XmlElement,
  volumes: readonly VolumeSync[] = [],
): CibWithRecords {
  const records = findCibDataRecords(current, proposed);
  const offered = findCibDataRecords(proposed, current);
  const changed = missingFrom(offered, records);
  if (changed.length === 0 && offered.length === records.length)
    return withRecords(current, proposed, records);
  const rest = (cib: XmlElement, omitted: readonly CibDataRecord[]): XmlElement =>
    cibConfigurationElement(withoutRecords(cib, omitted));
  if (sameXml(rest(current, records), rest(proposed, offered)))
    return withLoss({ cib: proposed, warnings: [] }, changed, volumes);
  const nodes = sectionElements(proposed, 'nodes');
  const removed = sectionElements(current, 'nodes').filter((node) => !findNode(nodes, node));
  const isRemoved = (record: CibDataRecord): boolean =>
    removed.length === 1 && record.kind === 'attribute' && record.node === removed[0];
  const kept = records.filter((record) => !isRemoved(record));
  return withLoss(withRecords(current, proposed, kept), records.filter(isRemoved), volumes);
}

/** The text suits both a client that warns before it sends the change, and the receipt. */
function withLoss(
  result: CibWithRecords,
  lost: readonly CibDataRecord[],
  volumes: readonly VolumeSync[],
): CibWithRecords {
  if (lost.length === 0) return result;
  const loss = `${DATA_RECORD_WARNING}identify outdated copies, and this change removes or overrides ${labelsOf(lost)}. If an outdated copy is promoted as a result, the writes that it lacks are lost`;
  const barring = lost.filter((record) => mayBarOutdatedCopy(record, volumes));
  const refusal = `${labelsOf(barring)} may keep an outdated copy from being promoted; let the copy resynchronize, or use --force to accept the loss of the writes that it lacks`;
  const warnings = [...result.warnings, loss];
  return { ...result, warnings, loss, ...(barring.length > 0 && { refusal }) };
}

/** Returns the configuration without records, for a cluster whose data they do not describe. */
export function withoutCibDataRecords(cib: XmlElement): XmlElement {
  return withoutRecords(cib, findCibDataRecords(cib));
}

function withRecords(
  current: XmlElement,
  proposed: XmlElement,
  records: readonly CibDataRecord[],
): CibWithRecords {
  const wanted = records.map((record) => {
    if (record.kind === 'attribute') return record;
    const element = fenceConstraintFor(record.element, proposed);
    return { ...record, label: element.attributes['id'] ?? '', element };
  });
  const offered = findCibDataRecords(proposed, current);
  const isWanted = ({ label }: CibDataRecord): boolean =>
    wanted.some((each) => each.label === label);
  // The constraint of a volume that this cluster does not know may be the only protection of its data.
  const isImported = (record: CibDataRecord): boolean =>
    record.kind === 'constraint' &&
    !isWanted(record) &&
    findFencedClone(record.element, current) === undefined &&
    !records.some(({ label }) => label === record.label);
  const wrong = missingFrom(wanted, offered).filter((record) => !isImported(record));
  const missing = missingFrom(offered, wanted);
  if (wrong.length + missing.length === 0) return { cib: proposed, warnings: [] };
  // An attribute keeps its position, so that the result equals `current` if only the values differ.
  const isUpdated = (record: CibDataRecord): boolean =>
    record.kind === 'attribute' &&
    isWanted(record) &&
    offered.every((each) => each === record || each.label !== record.label);
  const removed = wrong.filter((record) => !isUpdated(record));
  return {
    cib: missing.reduce(putRecord, withoutRecords(proposed, removed)),
    warnings: [
      `${DATA_RECORD_WARNING}describe the current data, and were left as they are: ${labelsOf([...missing, ...wrong])}`,
    ],
  };
}

/** Returns those of `records` that `present` does not have with the same content. */
function missingFrom(
  present: readonly CibDataRecord[],
  records: readonly CibDataRecord[],
): readonly CibDataRecord[] {
  const byLabel = new Map(present.map((record) => [record.label, record]));
  return records.filter((record) => {
    const other = byLabel.get(record.label);
    if (other === undefined) return true;
    return record.kind === 'attribute' && other.kind === 'attribute'
      ? record.value !== other.value
      : !sameXml(record.element, other.element);
  });
}

function labelsOf(records: readonly CibDataRecord[]): string {
  return [...new Set(records.map(({ label }) => label))].join(', ');
}

/** Also removes empty attribute sets, because a record may have created its set. */
function withoutRecords(cib: XmlElement, records: readonly CibDataRecord[]): XmlElement {
  const removed = new Set<XmlNode>(records.map(({ element }) => element));
  const prune = (element: XmlElement): XmlElement =>
    withChildren(
      element,
      element.children
        .filter((child) => !removed.has(child))
        .map((child) => (child.kind === 'element' ? prune(child) : child))
        .filter((child) => !isEmptySet(child)),
    );
  return ['crm_config', 'nodes', 'constraints'].reduce(
    (result, section) => changeSection(result, section, prune),
    cib,
  );
}

function isEmptySet(node: XmlNode): boolean {
  return (
    node.kind === 'element' &&
    ['instance_attributes', 'cluster_property_set'].includes(node.name) &&
    node.children.length === 0 &&
    node.attributes['id-ref'] === undefined
  );
}

function putRecord(cib: XmlElement, record: CibDataRecord): XmlElement {
  if (record.kind === 'attribute') return putAttribute(cib, record);
  return changeSection(cib, 'constraints', (section) =>
    withChildren(section, [...section.children, record.element]),
  );
}

function putAttribute(cib: XmlElement, record: AttributeRecord): XmlElement {
  const { node, setId } = record;
  if (node === undefined)
    return changeSection(cib, 'crm_config', (section) =>
      setNvPair(section, 'cluster_property_set', setId, record),
    );
  return changeSection(cib, 'nodes', (section) => {
    const entry = findNode(childElements(section), node);
    const next = setNvPair(entry ?? withChildren(node, []), 'instance_attributes', setId, record);
    return entry === undefined
      ? withChildren(section, [...section.children, next])
      : replaceChild(section, entry, next);
  });
}

function findNode(nodes: readonly XmlElement[], node: XmlElement): XmlElement | undefined {
  return nodes.find(({ attributes }) => attributes['uname'] === node.attributes['uname']);
}
