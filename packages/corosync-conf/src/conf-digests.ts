/**
 * Checksums of the settings that must be identical on all members. They are sent with every join (rules T3.5, T6.32).
 */
import { sha256 } from '@holdfast/base';
import type { CorosyncConf } from './model.ts';

/** One checksum per section, so that a mismatch can be reported by section. */
export type ConfDigests = {
  readonly totem: string;
  readonly nodelist: string;
  readonly quorum: string;
};

/** Fields excluded from the checksums: line numbers and host-specific settings. */
const OWN: ReadonlySet<string> = new Set(['line', 'key', 'keyFile', 'configVersion', 'heuristics']);

/** Number of hex digits (64 bits). This is enough to distinguish files, but is not meant to resist forgery. */
const DIGITS = 16;

/**
 * Returns checksums of the file's effective settings. Comments, ordering and explicitly set defaults do not affect
 * them. Secrets, host-specific paths, heuristics and `config_version` are excluded.
 */
export function confSectionDigests({ totem, nodes, quorum, written }: CorosyncConf): ConfDigests {
  // The checksum must match that of the previous release, so the default cannot be dropped from it in one step.
  const alike = written.has('totem.ip_version') ? totem : { ...totem, ipVersion: 'ipv6-4' };
  return { totem: digest(alike), nodelist: digest(nodes), quorum: digest(quorum) };
}

/** Returns the names of the sections that differ, or an empty list if all match. */
export function differingConfSections(a: ConfDigests, b: ConfDigests): readonly string[] {
  return (['totem', 'nodelist', 'quorum'] as const).filter((section) => a[section] !== b[section]);
}

function digest(value: unknown): string {
  return sha256(canonical(value)).slice(0, DIGITS);
}

/** Serializes a value as JSON with sorted keys, omitting undefined and host-specific fields. */
function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join(',')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const entries = Object.entries(value)
    .filter(([key, each]) => each !== undefined && !OWN.has(key))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, each]) => `${JSON.stringify(key)}:${canonical(each)}`);
  return `{${entries.join(',')}}`;
}
