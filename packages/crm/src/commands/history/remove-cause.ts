/**
 * Removes a cause from a CIB. The cause is given as `crm explain` prints it, such as `fail-count of web on haone`,
 * `hatwo is offline` or `constraint web-on-haone`.
 */
import { isDeepStrictEqual } from 'node:util';
import { type EpochMs, fail, ok, type Result } from '@holdfast/base';
import { type Cib, everyResource, type NvSet } from '@holdfast/cib';
import { type CauseRemoval, cibWithout, optionWithout } from '@holdfast/scheduler';
import { type Cluster, readClusterStatus } from '@holdfast/status';

type Words = readonly (string | undefined)[];
type Scope = {
  readonly cib: Cib;
  readonly cluster: () => Cluster;
  /** The node named earlier in the text. */
  readonly node?: string | undefined;
};
/** Converts the matched words into removals, or returns undefined if they are not recognized. */
type Reader = (words: Words, scope: Scope) => readonly CauseRemoval[] | undefined;

const UNCLEAN =
  '(?:must be fenced first|is lost and (?:not|has not been) (?:confirmed|proven) off)';
const AWAY = '(?:is offline|is lost|is shutting down|is leaving|has not joined yet)';
/** Matches an optional node. If no node is given, the cause applies to every node. */
const PLACE = '(?: there| on (@))?';

const constraint: Reader = ([id = '']) => [{ kind: 'constraint', id }];
const presence: Reader = ([node]) => [{ kind: 'presence', node }];

function attribute(name: string): Reader {
  return ([named], { node }) => [{ kind: 'node-attribute', node: named ?? node, name }];
}

/** The recognized forms. The first match wins, and `@` matches a name. */
const CAUSES: readonly (readonly [form: string, read: Reader])[] = [
  ['(.+?)(?: \\((?:see crm explain|tried:) [^)]*\\))', inner],
  ['(.+?)(?:, (?:via|by) colocation @)+', inner],
  [`(@) ${UNCLEAN}: (.+)`, unclean],
  ['(@) would be fenced: (.+)', ([node, why = ''], scope) => readCause(why, { ...scope, node })],
  [`@ (?:${AWAY}|is unmanaged|is left alone): (.+)`, inner],
  ['(?:ticket constraint|constraint|colocation|order|location) (@?)(?:[:,]? .*)?', constraint],
  [
    'group (@?)[:,] .*',
    ([owner = '']) => [{ kind: 'option', owner, ...optionWithout('collocated') }],
  ],
  [
    '(?:this partition has )?no quorum(?:, .*)?|(?:cluster|this partition) does not have quorum(?:, .*)?',
    () => [{ kind: 'quorum' }],
  ],
  [
    `fail-count(?: @)? of (@)${PLACE}(?:, .*)?`,
    ([of = '', node]) => [{ kind: 'failures', node, of }],
  ],
  [
    '(@ failed on @(?:, @ failed on @)*)(?:, and .*)?',
    ([list = '']) => list.split(', ').map(failure),
  ],
  [`promotion score of (@)${PLACE}`, ([of = '', node]) => [{ kind: 'promotion-score', node, of }]],
  [
    `no promotion score of (@)${PLACE}`,
    ([of = '', node]) => [{ kind: 'new-attribute', node, name: `master-${of}`, value: '0' }],
  ],
  [
    'the utilization of (@(?:, @)*)(?: .*)?',
    ([ids = '']) => ids.split(', ').map((resource) => ({ kind: 'utilization', resource })),
  ],
  ['(@) has caused repeated fencing', ([of = '']) => [{ kind: 'failures', node: undefined, of }]],
  ['score of node (@)', ([node = '']) => [{ kind: 'node-score', node }]],
  ['health of (@)', attribute('#health')],
  ['(@) is (?:on )?standby', attribute('standby')],
  ['(@) is in maintenance', attribute('maintenance')],
  ['fencing was requested', attribute('terminate')],
  ['(peer .+)', ([reason], { cluster }) => lostNodes(cluster(), reason)],
  [
    '(.+), (?:via|by) constraint (@)',
    ([why = '', id = ''], scope) => [...(readCause(why, scope) ?? []), { kind: 'constraint', id }],
  ],
  [`(@) (?:${AWAY}|${UNCLEAN})`, presence],
  ['loss of (@)', presence],
  ['([\\w-]+)(?:=(@?))? (?:for|of) (@)', option],
  ['(resource-discovery-enabled)(?:=(@?))? on (@)', option],
  [
    '([\\w-]+)=(@?)(?:, and .*)?',
    ([name = '', value]) => [{ kind: 'property', ...optionWithout(name, value) }],
  ],
  ['(@)', constraint],
];

const PATTERNS = CAUSES.map(
  ([form, read]) => [new RegExp(`^(?:${form.replaceAll('@', '[^\\s,;]+')})$`), read] as const,
);

const EXAMPLES =
  '"fail-count of web on haone", "web failed on haone", "hatwo is offline", "haone is on standby", "target-role of web", "constraint ID" or "no quorum"';

/** Returns the CIB without the given causes, which are separated by semicolons. */
export function withoutCause(cib: Cib, text: string, now: EpochMs): Result<Cib, string> {
  const scope = { cib, cluster: () => readClusterStatus(cib, now) };
  let changed = cib;
  for (const words of text.trim().replace(/\s+/g, ' ').split('; ')) {
    const removals = readCause(words, scope);
    if (removals === undefined) {
      return fail(
        `unrecognized cause "${words}"; write it as crm explain prints it, for example ${EXAMPLES}`,
      );
    }
    // A later cause may apply only after the earlier ones have been removed.
    if (![cib, changed].some((of) => removals.some((each) => wasSo(of, each)))) {
      return fail(`"${words}" does not apply: the CIB contains no such condition`);
    }
    changed = cibWithout(changed, removals);
  }
  return ok(changed);
}

function readCause(text: string, scope: Scope): readonly CauseRemoval[] | undefined {
  for (const [pattern, read] of PATTERNS) {
    const match = pattern.exec(text);
    if (match !== null) return read(match.slice(1), scope);
  }
  return undefined;
}

function inner([text = '']: Words, scope: Scope): readonly CauseRemoval[] | undefined {
  return readCause(text, scope);
}

/** Marks the node as present and removes the reason for fencing it. */
function unclean([node, why = '']: Words, scope: Scope): readonly CauseRemoval[] {
  const reasons = why.startsWith('peer ') ? [] : (readCause(why, { ...scope, node }) ?? []);
  return [{ kind: 'presence', node }, ...reasons];
}

/** Returns a removal for every node with this fencing reason, because the reason itself does not name a node. */
function lostNodes({ nodes }: Cluster, reason: string | undefined): readonly CauseRemoval[] {
  const lost = nodes.filter(({ fenceCause }) => fenceCause?.reason === reason);
  return lost.map(({ name }) => ({ kind: 'presence', node: name }));
}

/** Returns the removal for a failure of a single operation or of a whole resource. */
function failure(words: string): CauseRemoval {
  const [what = '', node] = words.split(' failed on ');
  return /_[a-z]+_\d+$/.test(what)
    ? { kind: 'operation', node, key: what }
    : { kind: 'cleanup', node, of: what };
}

/** Returns the removal for a resource meta-attribute or a node attribute. */
function option([name = '', value, owner = '']: Words, { cib }: Scope): readonly CauseRemoval[] {
  const isOfNode = metaSetsOf(cib, owner) === undefined || name === 'resource-discovery-enabled';
  return isOfNode
    ? [{ kind: 'node-attribute', node: owner, name }]
    : [{ kind: 'option', owner, ...optionWithout(name, value) }];
}

function metaSetsOf({ configuration }: Cib, owner: string): readonly NvSet[] | undefined {
  if (owner === 'rsc_defaults') return configuration.resourceDefaults;
  return [...everyResource(configuration.resources)].find(({ id }) => id === owner)?.meta;
}

/** Options that an explanation may name even if they are not set explicitly. */
const DEFAULTS =
  /^(?:clone-max|clone-node-max|replicas|resource-stickiness|collocated|stonith-enabled)$/;

function wasSo(cib: Cib, removal: CauseRemoval): boolean {
  if (removal.kind !== 'option' && removal.kind !== 'property') {
    return !isDeepStrictEqual(cibWithout(cib, [removal]), cib);
  }
  const { name, value } = removal;
  const sets =
    removal.kind === 'option' ? metaSetsOf(cib, removal.owner) : cib.configuration.properties;
  if (sets === undefined) return false;
  const said = sets.flatMap(({ pairs }) => pairs).filter((pair) => pair.name === name);
  if (said.length === 0) return DEFAULTS.test(name);
  return said.some((pair) => pair.value !== value);
}
