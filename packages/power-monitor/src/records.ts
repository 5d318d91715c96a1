/** What a node has learned about the power devices of its peers, and keeps across restarts. */
import { fenceAgentFacts, isStringList, type NodeName, parseJson, sha256 } from '@holdfast/base';
import { drillKey, type FenceDevice } from '@holdfast/fencing';

/** The lists contain keys, so an entry no longer applies if its device, plugs or level are reconfigured. */
export type PowerRecords = {
  /** The fencing levels that have cut the power of their node in a drill. */
  readonly verified: readonly string[];
  /** The paths that have reported a running node as off since their last drill. */
  readonly distrusted: readonly string[];
  /** The paths whose meter has shown 0 W for a running node, which may therefore be plugged in elsewhere. */
  readonly unloaded: readonly string[];
  /** The paths whose meter has shown a load again after that. Their 0 W is no evidence of a power loss. */
  readonly erratic: readonly string[];
  /** The paths that have passed a drill at 0 W. Their meters miss small loads, and are ignored. */
  readonly unmetered: readonly string[];
};

/** Maximum number of entries in each list. The oldest entries belong to earlier configurations. */
const ENTRIES_MAX = 1024;

/** Identifies the outlet. Another discharge time must not make a wrong outlet trusted again. */
export function pathKey(device: FenceDevice, target: NodeName): string {
  // The stored keys of smart plugs include that time, and the members compare them.
  if (fenceAgentFacts(device.agent).variant === 'smartplug') return drillKey(device, target);
  const others = Object.entries(device.parameters).filter(([name]) => name !== 'discharge_time');
  return drillKey({ ...device, parameters: Object.fromEntries(others) }, target);
}

export function levelKey(target: NodeName, pathKeys: readonly string[]): string {
  return `${target} ${sha256(pathKeys.toSorted().join())}`;
}

export const NO_POWER_RECORDS: PowerRecords = {
  verified: [],
  distrusted: [],
  unloaded: [],
  erratic: [],
  unmetered: [],
};

export function formatPowerRecords(records: PowerRecords): string {
  const lists = Object.fromEntries(
    Object.entries(records).map(([name, keys]) => [name, keys.slice(-ENTRIES_MAX)]),
  );
  return `${JSON.stringify({ version: 1, ...lists })}\n`;
}

/** Parses the stored records. If they are missing or damaged, no level is verified. */
export function parsePowerRecords(text: string | undefined): PowerRecords {
  const stored = (parseJson(text ?? '') ?? {}) as Readonly<Record<string, unknown>>;
  const { verified, distrusted, unloaded = [], erratic = [], unmetered = [] } = stored;
  const lists = { verified, distrusted, unloaded, erratic, unmetered };
  return Object.values(lists).every(isStringList) ? (lists as PowerRecords) : NO_POWER_RECORDS;
}
