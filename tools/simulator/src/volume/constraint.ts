/** The location constraint with which the fence-peer handler allows the promoted role on only one node. */
import { everyElement, newXmlElement, type XmlElement } from '@holdfast/cib';

export const FENCE_CONSTRAINT_ID = 'drbd-fence-by-handler';

export function fenceConstraint(clone: string, node: string): XmlElement {
  const id = FENCE_CONSTRAINT_ID;
  const test = { id: `${id}-expr`, attribute: '#uname', operation: 'ne', value: node };
  const rule = { id: `${id}-rule`, role: 'Promoted', score: '-INFINITY' };
  return newXmlElement('rsc_location', { id, rsc: clone }, [
    newXmlElement('rule', rule, [newXmlElement('expression', test)]),
  ]);
}

/** Returns the only node that may be promoted, or undefined if the constraint does not exist. */
export function allowedNode(cib: XmlElement): string | undefined {
  const id = `${FENCE_CONSTRAINT_ID}-expr`;
  return [...everyElement(cib)].find(({ attributes }) => attributes['id'] === id)?.attributes[
    'value'
  ];
}
