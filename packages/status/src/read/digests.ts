/** Computes parameter digests and compares them with the recorded ones (B3). */
import { md5 } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { instanceParameters, isHidden, operationParameters } from './parameters.ts';

const ESCAPES: Readonly<Record<string, string>> = {
  '<': '&lt;',
  '>': '&gt;',
  '&': '&amp;',
  '"': '&quot;',
};

function escapeValue(text: string): string {
  return text.replace(/[<>&"\u0000-\u001f\u007f]/g, (character) => {
    const code = character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0');
    return ESCAPES[character] ?? `&#x${code};`;
  });
}

const digestOf = new Map<string, string>();

/** Returns the MD5 of the parameters, serialized as one XML element with names in byte order (B3.1.3, B3.1.4). */
export function digestOfParameters(values: ReadonlyMap<string, string>): string {
  const names = [...values.keys()].sort();
  const pairs = names.map((name) => ` ${name}="${escapeValue(values.get(name) ?? '')}"`);
  const text = ` <parameters${pairs.join('')}/>\n`;
  let digest = digestOf.get(text);
  if (digest === undefined) {
    digest = md5(text);
    if (digestOf.size > 20_000) digestOf.clear();
    digestOf.set(text, digest);
  }
  return digest;
}

type Digests = {
  readonly all: string;
  readonly restart: string | undefined;
  readonly secure: string | undefined;
  readonly hasOwn: boolean;
};

/** Returns the digests that `entry` would have with the current configuration. */
export function operationDigestsFor(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode,
  entry: HistoryEntry,
): Digests {
  const { values, hasOwn } = operationParameters(cluster, resource, node, entry);
  return {
    all: digestOfParameters(values),
    restart:
      entry.opRestartDigest === undefined ? undefined : restartDigest(values, entry.opForceRestart),
    secure:
      entry.opSecureDigest === undefined
        ? undefined
        : secureDigest(cluster, resource, node, { values, entry }),
    hasOwn,
  };
}

/** Returns `op-force-restart` and `op-restart-digest` for a resource that runs with these parameters (B3.2). */
export function historyRestartDigestFor(
  given: Readonly<Record<string, string>>,
  names: readonly string[],
): { readonly forced: string; readonly digest: string } {
  const forced = ` ${names.join(' ')} `;
  const values = Object.entries(given).filter(([name]) => !isHidden(name));
  return { forced, digest: restartDigest(new Map(values), forced) };
}

function words(text: string): readonly string[] {
  return text.split(' ').filter((word) => word !== '');
}

/** Returns the digest of the parameters that cannot be changed without a restart (B3.2). */
function restartDigest(values: ReadonlyMap<string, string>, forced: string | undefined): string {
  if (forced === undefined) return digestOfParameters(values);
  const kept = new Set(words(forced));
  return digestOfParameters(new Map([...values].filter(([name]) => kept.has(name))));
}

/** Returns the digest of the parameters that are not sensitive (B3.3). */
function secureDigest(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode,
  { values, entry }: { readonly values: ReadonlyMap<string, string>; readonly entry: HistoryEntry },
): string {
  const dropped = new Set(words(entry.opSecureParams ?? ''));
  const version = entry.featureSet ?? cluster.cib.attributes['crm_feature_set'] ?? '3.20.0';
  if (hasNewSecureDigest(version)) {
    return digestOfParameters(new Map([...values].filter(([name]) => !dropped.has(name))));
  }
  return oldSecureDigest(instanceParameters(cluster, resource, node), resource, dropped);
}

/** Returns the secure digest as computed before feature set 3.16.0. */
export function oldSecureDigest(
  parameters: ReadonlyMap<string, string>,
  { agent }: ClusterResource,
  dropped: ReadonlySet<string>,
): string {
  const isDevice = agent?.class === 'stonith';
  const special = (name: string): boolean =>
    isDevice && (name.startsWith('pcmk_') || name === 'provides' || name === 'stonith-timeout');
  const kept = [...parameters].filter(
    ([name]) => !dropped.has(name) && !special(name) && !name.startsWith('CRM_meta_'),
  );
  return digestOfParameters(new Map(kept));
}

export function hasNewSecureDigest(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return major > 3 || (major === 3 && minor >= 16);
}

export type HistoryDigestComparison = 'match' | 'restart' | 'unknown' | 'mismatch';

/**
 * Compares the recorded digests with the current ones (B3.4.2). An expired failure of a recurring operation counts as
 * a change, so that the operation is sent again (B1.7.7). `first` is the operation's first entry and determines
 * whether restart digests are compared at all (B3.4.1).
 */
export function compareHistoryDigests(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode,
  entry: HistoryEntry,
  first: HistoryEntry,
): HistoryDigestComparison {
  if (entry.areDigestsMasked === true && !cluster.expired.has(entry)) return 'match';
  const digests = operationDigestsFor(cluster, resource, node, entry);
  const recorded = cluster.expired.has(entry) ? 'an expired failure' : entry.opRestartDigest;
  const isCompared = cluster.expired.has(first) || first.opRestartDigest !== undefined;
  if (isCompared && digests.restart !== recorded) return 'restart';
  if (entry.opDigest === undefined) return 'unknown';
  if (digests.all === entry.opDigest) return 'match';
  return entry.intervalMs === 0 && digests.hasOwn ? 'restart' : 'mismatch';
}

/**
 * Returns true if the secure digest matches the recorded one, so that no non-sensitive parameter has changed (B3.6).
 */
export function hasSameSecureDigest(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode,
  entry: HistoryEntry,
): boolean {
  if (entry.opSecureDigest === undefined) return false;
  return operationDigestsFor(cluster, resource, node, entry).secure === entry.opSecureDigest;
}
