/** Writes one relation between resources in each of the forms that the CIB allows. */
import { newXmlElement, type XmlElement } from '@holdfast/cib';
import type { ConstraintForm } from '../scenario/scenario.ts';

type Values = Readonly<Record<string, string>>;

/** `then` depends on `first`, or on its promoted instance. */
export type Relation = {
  readonly first: string;
  readonly then: string;
  readonly isPromoted?: boolean;
};

export function resourceSet(
  id: string,
  members: readonly string[],
  options: Values = {},
): XmlElement {
  return newXmlElement(
    'resource_set',
    { id, ...options },
    members.map((each) => newXmlElement('resource_ref', { id: each })),
  );
}

export function tagElement(id: string, members: readonly string[]): XmlElement {
  return newXmlElement(
    'tag',
    { id },
    members.map((each) => newXmlElement('obj_ref', { id: each })),
  );
}

export function orderElement(
  id: string,
  { first, then, isPromoted = false }: Relation,
  form?: ConstraintForm,
): XmlElement {
  const head = { id, kind: 'Mandatory' };
  if (form === undefined) {
    const actions = isPromoted && { 'first-action': 'promote', 'then-action': 'start' };
    return newXmlElement('rsc_order', { id, first, then, kind: head.kind, ...actions });
  }
  if (form === 'one-set' && !isPromoted)
    return newXmlElement('rsc_order', head, [resourceSet(`${id}-0`, [first, then])]);
  return newXmlElement('rsc_order', head, [
    resourceSet(`${id}-0`, [first], { action: isPromoted ? 'promote' : 'start' }),
    resourceSet(`${id}-1`, [then], { action: 'start' }),
  ]);
}

export function colocationElement(
  id: string,
  { first, then, isPromoted = false }: Relation,
  form?: ConstraintForm,
): XmlElement {
  const score = 'INFINITY';
  if (form === undefined) {
    const role = isPromoted && { 'with-rsc-role': 'Promoted' };
    return newXmlElement('rsc_colocation', { id, rsc: then, 'with-rsc': first, ...role, score });
  }
  if (form === 'one-set' && !isPromoted)
    return newXmlElement('rsc_colocation', { id, score }, [resourceSet(`${id}-0`, [first, then])]);
  return newXmlElement('rsc_colocation', { id, score }, [
    resourceSet(`${id}-0`, [then]),
    resourceSet(`${id}-1`, [first], isPromoted ? { role: 'Promoted' } : {}),
  ]);
}
