/** Aliases for exports that were renamed after 0.1.0, so that code written against that version still works. */
import { type Milliseconds, milliseconds, parseDurationLeniently } from '@holdfast/base';
import { integerPrefix, parseBoolean } from './model/literals.ts';
import type { CibFault } from './fault.ts';
import type { Configuration } from './model/model.ts';
import { findOption } from './options/option.ts';
import { CLUSTER_PROPERTIES } from './options/table.ts';
import type { RuleContext } from './rules/rules.ts';
import { type CibClusterOptionName, clusterOptionText } from './options/typed-options.ts';
import { verifyConfiguration } from './verify/verify.ts';
import type { XmlElement } from './xml/xml.ts';

export { BUNDLE_REPLICAS_MAX as REPLICAS_MAX } from './model/bundle-counts.ts';
export { parseRuleDate as parseDate } from './rules/calendar.ts';
export {
  decodeCibFile as decodeDisk,
  describeCibFileFault as describeDiskFault,
  type CibFileFault as DiskFault,
  encodeCibFile as encodeDisk,
  type CibFile as OnDisk,
} from './cib-file.ts';
export {
  ensureCibNodeEntry as ensureNode,
  setNvPair as setPair,
  setCibClusterProperty as setProperty,
} from './change/edits.ts';
export { describeCibFault as describeFault } from './fault.ts';
export { parseCibScore as readScore } from './model/literals.ts';
export { addMissingValues as addMissing, mergeNvSets as unpack } from './options/merge-nvsets.ts';
export {
  instanceAttributesOf as instanceOf,
  metaAttributesOf as metaOf,
} from './options/merged-attributes.ts';
export {
  type ResourceDiscovery as Discovery,
  type NvPair as NameValue,
  type CibVersion as Version,
} from './model/model.ts';
export { CLUSTER_PROPERTIES as PROPERTIES } from './options/table.ts';
export { type CibOption as Option } from './options/option.ts';
export { diffCib as diff } from './change/patch.ts';
export { readCibStatus as readStatus } from './read/status.ts';
export {
  describeCibReadFault as describeReadFault,
  readCibElement as readDocument,
  type CibDocument as ReadDocument,
  type CibReadFault as ReadFault,
} from './read/read.ts';
export { ruleMatches as matches } from './rules/rules.ts';
export { type CibNodeState as NodeState, type CibStatus as Status } from './model/status-model.ts';
export { CLONE_INSTANCES_MAX as INSTANCES_MAX } from './verify/amounts.ts';
export {
  compareCibVersions as compareVersions,
  formatCibVersion as formatVersion,
  parseCibVersion as parseVersion,
  readCibVersion as readVersion,
  type CibVersionFault as VersionFault,
} from './model/version.ts';
export { newXmlElement as element } from './xml/walk.ts';
export { expectedOptionValue as expectation } from './options/faults.ts';
export { parseDurationLeniently as readDuration } from '@holdfast/base';

/** Returns a cluster property as written, or its default. Use `clusterOption` for a typed value. */
export function property(
  configuration: Configuration,
  name: string,
  context?: RuleContext,
): string | undefined {
  const option = findOption(CLUSTER_PROPERTIES, name);
  if (option === undefined) return undefined;
  const text = clusterOptionText(configuration, option.name as CibClusterOptionName, context);
  return text === '' ? undefined : text;
}

export function booleanProperty(configuration: Configuration, name: string): boolean {
  return parseBoolean(property(configuration, name)) ?? false;
}

export function durationProperty(configuration: Configuration, name: string): Milliseconds {
  return parseDurationLeniently(property(configuration, name)) ?? milliseconds(0);
}

export function integerProperty(configuration: Configuration, name: string): number {
  return integerPrefix(property(configuration, name) ?? '0') ?? 0;
}

/** Additional information from a running cluster. `crm verify` uses it, but this package no longer does. */
export type Surroundings = { readonly ringAddresses: readonly string[] };

export const verify: (cib: XmlElement, surroundings?: Surroundings) => readonly CibFault[] =
  verifyConfiguration;
