/** Reduces a CIB to the facts that matter to a cluster, so that two CIBs with the same effect compare equal. */
import { ZERO_SCORE } from '@holdfast/base';
import {
  childElements,
  everyElement,
  firstChild,
  mergeNvSets,
  parseCibScore,
  parseRuleDate,
  parseXml,
  type XmlElement,
} from '@holdfast/cib';

type Values = ReadonlyMap<string, string>;
type Scope = {
  readonly path: string;
  readonly byId: ReadonlyMap<string, XmlElement>;
  /** The meta-attributes of the enclosing resources. */
  readonly inherited: Values;
  readonly nowMs: number;
};

const SETS = ['meta_attributes', 'instance_attributes', 'utilization', 'cluster_property_set'];
const RESOURCE = /^(primitive|group|clone|bundle)$/;
const ANONYMOUS = /^(rule|expression|date_expression)$/;
const BOOKKEEPING = /^(id|epoch|num_updates|cib-last-written|update-.*|crm_feature_set)$/;

/** Returns one line for each fact. Times are relative to `nowMs`, the time of the call. */
export function effectOf(cib: string, nowMs: number): readonly string[] {
  const root = parseXml(cib);
  if (!root.ok) return ['not XML'];
  const byId = new Map(
    [...everyElement(root.value)].map((each) => [each.attributes['id'] ?? '', each]),
  );
  byId.delete('');
  return factsOf(root.value, { path: '', byId, inherited: new Map(), nowMs });
}

function factsOf(element: XmlElement, scope: Scope): readonly string[] {
  const { name, attributes } = element;
  const id = ANONYMOUS.test(name) ? undefined : attributes['id'];
  const path = id === undefined ? `${scope.path}/${name}` : `${name}#${id}`;
  const valuesOf = (tag: string): Values =>
    new Map([
      ...(tag === 'meta_attributes' && RESOURCE.test(name) ? scope.inherited : []),
      ...ownValues(scope.byId.get(attributes['template'] ?? ''), tag, scope),
      ...ownValues(element, tag, scope),
    ]);
  const inner = { ...scope, path, inherited: valuesOf('meta_attributes') };
  const members = name === 'group' ? childElements(element, 'primitive') : [];
  return [
    ...(id === undefined || name === 'ticket_state' ? [] : [`${path} in ${scope.path}`]),
    ...members.map((each, index) => `${path} member ${index}=${each.attributes['id'] ?? ''}`),
    ...Object.entries(attributes)
      .filter(([key]) => !BOOKKEEPING.test(key))
      .map(([key, value]) => `${path} @${key}=${normalized(key, value, scope.nowMs)}`),
    ...SETS.flatMap((tag) =>
      [...valuesOf(tag)].map(([key, value]) => `${path} ${tag} ${key}=${value}`),
    ),
    ...childElements(element).flatMap((child) =>
      SETS.includes(child.name) ? [] : factsOf(child, inner),
    ),
  ];
}

/** Merges the sets without a rule. The values of a set with a rule are listed separately. */
function ownValues(owner: XmlElement | undefined, tag: string, { byId }: Scope): Values {
  const sets = (owner === undefined ? [] : childElements(owner, tag)).map((written) => {
    const set = byId.get(written.attributes['id-ref'] ?? '') ?? written;
    const { id = '', score } = set.attributes;
    const prefix = firstChild(set, 'rule') === undefined ? '' : 'conditional ';
    const pairs = childElements(set, 'nvpair').map(({ attributes: { name = '', value = '' } }) => ({
      id,
      name: prefix + name,
      value,
    }));
    return { id, score: parseCibScore(score) ?? ZERO_SCORE, rule: undefined, pairs };
  });
  return mergeNvSets(sets);
}

function normalized(name: string, value: string, nowMs: number): string {
  if (name === 'role' && value === 'Master') return 'Promoted';
  if (name !== 'end' && name !== 'last-granted') return value;
  const seconds = name === 'end' ? parseRuleDate(value, undefined) : Number(value);
  return seconds === undefined
    ? value
    : `in ${Math.round((seconds - nowMs / 1000) / 600) * 10} min`;
}
