/** Three services with constraints in each form that users write, and the meaning of those constraints. */
import { newXmlElement, type XmlElement } from '@holdfast/cib';
import {
  colocationElement,
  orderElement,
  resourceSet,
  tagElement,
} from '../cluster/constraint-forms.ts';
import { A, B, C, service, SERVICE_AGENT, type Values } from './elements.ts';

type Pair = readonly [first: string, then: string];

export type Workload = {
  readonly elements: readonly XmlElement[];
  /** `then` starts after `first`, and stops before it. */
  readonly ordered?: readonly Pair[];
  /** `then` starts after one of the others, and may outlive them. */
  readonly startsAfter?: readonly (readonly [then: string, ...anyOf: string[]])[];
  /** `then` does not start while `first` is starting. */
  readonly notDuring?: readonly Pair[];
  readonly together?: readonly Pair[];
  readonly apart?: readonly Pair[];
};

const SERVICES = [A, B, C].map((id) => service(id));
const [AB, BC, AC] = [
  [A, B],
  [B, C],
  [A, C],
] as const;
const [CHAIN, FAN_OUT, FAN_IN] = [
  [AB, BC],
  [AB, AC],
  [AC, BC],
];
const PARALLEL = { sequential: 'false' };
const ALWAYS = { score: 'INFINITY' };

type SetDesign = readonly [members: readonly string[], options?: Values];

function constraint(
  kind: 'order' | 'colocation',
  options: Values,
  ...sets: SetDesign[]
): XmlElement {
  const id = `x-${kind}`;
  return newXmlElement(
    `rsc_${kind}`,
    { id, ...options },
    sets.map((set, index) => resourceSet(`${id}-${index}`, ...set)),
  );
}

const orders = (pairs: readonly Pair[]): XmlElement[] =>
  pairs.map(([first, then]) => orderElement(`${then}-after-${first}`, { first, then }));
const colocations = (pairs: readonly Pair[]): XmlElement[] =>
  pairs.map(([first, then]) => colocationElement(`${then}-with-${first}`, { first, then }));
const stacked = (pairs: readonly Pair[]): XmlElement[] => [...orders(pairs), ...colocations(pairs)];
const bothWays = (pairs: readonly Pair[]): Pair[] =>
  pairs.flatMap(([a, b]): Pair[] => [
    [a, b],
    [b, a],
  ]);
const stack = (pairs: readonly Pair[], ...elements: XmlElement[]): Workload => ({
  elements,
  ordered: pairs,
  together: pairs,
});
const group = (...ids: string[]): XmlElement =>
  newXmlElement(
    'group',
    { id: 'x-group' },
    ids.map((id) => service(id)),
  );

export const WORKLOADS: Readonly<Record<string, Workload>> = {
  'a chain of pairs': stack(CHAIN, ...SERVICES, ...stacked(CHAIN)),
  'a common prerequisite': stack(FAN_OUT, ...SERVICES, ...stacked(FAN_OUT)),
  'a group': stack(CHAIN, group(A, B, C)),
  'a reference to a group member': stack(CHAIN, group(A, B), service(C), ...stacked([BC])),
  'sequential sets': stack(
    CHAIN,
    ...SERVICES,
    constraint('order', {}, [[A, B, C]]),
    constraint('colocation', ALWAYS, [[A, B, C]]),
  ),
  'parallel sets': stack(
    FAN_OUT,
    ...SERVICES,
    constraint('order', {}, [[A]], [[B, C], PARALLEL]),
    constraint('colocation', ALWAYS, [[B, C], PARALLEL], [[A]]),
  ),
  'a tag': stack(FAN_OUT, ...SERVICES, tagElement('x-tag', [B, C]), ...stacked([[A, 'x-tag']])),
  'a template': stack(
    FAN_OUT,
    newXmlElement('template', { id: 'x-template', ...SERVICE_AGENT }),
    service(A),
    ...[B, C].map((id) => service(id, { agent: { template: 'x-template' } })),
    ...stacked([[A, 'x-template']]),
  ),
  'orders alone': { elements: [...SERVICES, ...orders(CHAIN)], ordered: CHAIN },
  'an ordered set alone': {
    elements: [...SERVICES, constraint('order', {}, [[A, B, C]])],
    ordered: CHAIN,
  },
  'require-all=true': {
    elements: [...SERVICES, constraint('order', {}, [AB, PARALLEL], [[C]])],
    ordered: FAN_IN,
  },
  'require-all=false': {
    elements: [
      ...SERVICES,
      constraint('order', {}, [AB, { ...PARALLEL, 'require-all': 'false' }], [[C]]),
    ],
    startsAfter: [[C, A, B]],
  },
  'symmetrical=false': {
    elements: [...SERVICES, constraint('order', { first: A, then: B, symmetrical: 'false' })],
    startsAfter: [[B, A]],
  },
  'an optional order': {
    elements: [...SERVICES, constraint('order', { first: A, then: B, kind: 'Optional' })],
    notDuring: [AB],
  },
  'a serialized pair': {
    elements: [...SERVICES, constraint('order', { first: A, then: B, kind: 'Serialize' })],
    notDuring: bothWays([AB]),
  },
  'a serialized set': {
    elements: [...SERVICES, constraint('order', { kind: 'Serialize' }, [[A, B, C]])],
    notDuring: bothWays([AB, BC, AC]),
  },
  'colocations alone': { elements: [...SERVICES, ...colocations(CHAIN)], together: CHAIN },
  'a colocated set alone': {
    elements: [...SERVICES, constraint('colocation', ALWAYS, [[A, B, C]])],
    together: CHAIN,
  },
  'an anti-colocation': {
    elements: [
      ...SERVICES,
      constraint('colocation', { rsc: B, 'with-rsc': A, score: '-INFINITY' }),
    ],
    apart: [AB],
  },
};
