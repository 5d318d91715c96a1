/**
 * Translates legacy syntax to its current meaning (A1.1.2, A1.1.3). The document keeps the legacy form; only the
 * typed model is upgraded.
 */
import { INFINITY, type Score, ZERO_SCORE } from '@holdfast/base';
import type { NvPair, NvSet } from '../model/model.ts';

/** Creates a synthetic set that represents a setting written in a legacy location. */
export function impliedNvSet(
  id: string,
  values: Readonly<Record<string, string>>,
  score: Score = ZERO_SCORE,
): NvSet {
  const pairs = Object.entries(values).map(([name, value]) => ({
    id: `${id}-${name}`,
    name,
    value,
  }));
  return { id, score, rule: undefined, pairs };
}

/** Returns the set implied by `<master>`, which is always a promotable clone regardless of its other settings. */
export function impliedPromotable(id: string): NvSet {
  return impliedNvSet(`${id}-promotable`, { promotable: 'true' }, INFINITY);
}

function rename(
  sets: readonly NvSet[],
  change: (pair: NvPair) => NvPair | undefined,
): readonly NvSet[] {
  if (sets.length === 0) return sets;
  return sets.map((set) => ({
    ...set,
    pairs: set.pairs.map(change).filter((pair) => pair !== undefined),
  }));
}

export const LEGACY_PROPERTY_NAMES: ReadonlyMap<string, string> = new Map([
  ['transition_idle_timeout', 'cluster-delay'],
  ['crmd-finalization-timeout', 'join-finalization-timeout'],
  ['crmd-integration-timeout', 'join-integration-timeout'],
  ['crmd-transition-delay', 'transition-delay'],
  ['no_quorum_policy', 'no-quorum-policy'],
  ['stonith_enabled', 'stonith-enabled'],
  ['stonith_action', 'stonith-action'],
  ['startup_fencing', 'startup-fencing'],
  ['symmetric_cluster', 'symmetric-cluster'],
  ['stop_orphan_resources', 'stop-orphan-resources'],
  ['stop_orphan_actions', 'stop-orphan-actions'],
  ['dc_deadtime', 'dc-deadtime'],
  ['cluster_recheck_interval', 'cluster-recheck-interval'],
  ['election_timeout', 'election-timeout'],
  ['shutdown_escalation', 'shutdown-escalation'],
]);

/** Legacy cluster properties that are now resource or operation defaults. */
const MOVED: readonly (readonly [old: RegExp, to: 'resource' | 'op', name: string])[] = [
  [/^default[-_]action[-_]timeout$/, 'op', 'timeout'],
  [/^default[-_]resource[-_]stickiness$/, 'resource', 'resource-stickiness'],
  [/^is[-_]managed[-_]default$/, 'resource', 'is-managed'],
  [/^default[-_]resource[-_]failure[-_]stickiness$/, 'resource', 'migration-threshold'],
];

type ModernProperties = {
  readonly properties: readonly NvSet[];
  /**
   * Defaults converted from legacy properties. They go before the regular defaults in document order, so that the
   * regular ones win.
   */
  readonly resourceDefaults: readonly NvSet[];
  readonly opDefaults: readonly NvSet[];
};

export function upgradeProperties(sets: readonly NvSet[]): ModernProperties {
  const moved: { readonly to: 'resource' | 'op'; readonly set: NvSet }[] = [];
  const properties = rename(sets, (pair) => {
    const place = MOVED.find(([old]) => old.test(pair.name));
    if (place !== undefined) {
      const [, to, name] = place;
      const value = modernFailureStickiness(name, pair.value);
      if (value !== undefined)
        moved.push({ to, set: impliedNvSet(`${pair.id}-moved`, { [name]: value }) });
      return undefined;
    }
    const name = LEGACY_PROPERTY_NAMES.get(pair.name) ?? pair.name;
    return { ...pair, name };
  });
  const movedTo = (to: 'resource' | 'op'): readonly NvSet[] =>
    moved.filter((each) => each.to === to).map(({ set }) => set);
  return { properties, resourceDefaults: movedTo('resource'), opDefaults: movedTo('op') };
}

/**
 * Converts a failure stickiness to a migration threshold. Only -INFINITY, meaning "move after the first failure", has
 * a current equivalent.
 */
function modernFailureStickiness(name: string, value: string): string | undefined {
  if (name !== 'migration-threshold') return value;
  return value === '-INFINITY' ? '1' : undefined;
}

export function upgradeMetaAttributes(sets: readonly NvSet[]): readonly NvSet[] {
  return rename(sets, modernMetaPair);
}

function modernMetaPair(pair: NvPair): NvPair | undefined {
  if (pair.name.startsWith('isolation')) return { ...pair, name: 'target-role', value: 'Stopped' };
  if (!/^resource[-_]failure[-_]stickiness$/.test(pair.name)) return pair;
  const value = modernFailureStickiness('migration-threshold', pair.value);
  return value === undefined ? undefined : { ...pair, name: 'migration-threshold', value };
}

/**
 * Upgrades fence device parameters. For example, `pcmk_off_cmd` becomes `pcmk_off_action`, and `pcmk_arg_map` becomes
 * `pcmk_host_argument`.
 */
export function upgradeFenceParameters(sets: readonly NvSet[]): readonly NvSet[] {
  return rename(sets, modernFencingPair);
}

function modernFencingPair(pair: NvPair): NvPair | undefined {
  if (pair.name === 'pcmk_arg_map') {
    const argument = /^port:(.+)$/.exec(pair.value)?.[1];
    return argument === undefined
      ? undefined
      : { ...pair, name: 'pcmk_host_argument', value: argument };
  }
  return { ...pair, name: pair.name.replace(/^(pcmk_.+)_cmd$/, '$1_action') };
}

const OP_OPTIONS: ReadonlySet<string> = new Set([
  'enabled',
  'interval-origin',
  'on-fail',
  'record-pending',
  'role',
  'start-delay',
  'timeout',
]);

function isOption({ name }: NvPair): boolean {
  return OP_OPTIONS.has(name);
}

/** Moves operation options that were written among the agent's parameters to the meta-attributes. */
export function upgradeOperationOptions(
  instance: readonly NvSet[],
  meta: readonly NvSet[],
): { readonly instance: readonly NvSet[]; readonly meta: readonly NvSet[] } {
  if (!instance.some(({ pairs }) => pairs.some(isOption))) return { instance, meta };
  const options = rename(instance, (pair) => (isOption(pair) ? pair : undefined));
  return {
    instance: rename(instance, (pair) => (isOption(pair) ? undefined : pair)),
    meta: [...options, ...meta],
  };
}
