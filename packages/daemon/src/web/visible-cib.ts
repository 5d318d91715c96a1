/** Removes from a CIB what the web process must not receive. */
import { harmlessCib, withChildren, type XmlElement } from '@holdfast/cib';
import type { Caller } from '@holdfast/ipc';

/** The elements whose `instance_attributes` are passed to an agent. */
const WITH_PARAMETERS: ReadonlySet<string> = new Set([
  'primitive',
  'template',
  'group',
  'clone',
  'master',
  'bundle',
  'op',
]);
const HIDDEN_FROM_METRICS: ReadonlySet<string> = new Set(['alerts', 'acls']);

/**
 * Masks all secrets, including those that the user could read in the shell. The CIB for metrics has no resource
 * parameters, alerts or ACLs.
 */
export function cibForWeb(
  cib: XmlElement,
  {
    web,
    privateNames,
  }: { readonly web?: Caller['web']; readonly privateNames?: readonly string[] },
): XmlElement {
  return harmlessCib(web === 'metrics' ? withoutParameters(cib) : cib, privateNames);
}

function withoutParameters(element: XmlElement): XmlElement {
  if (element.name === 'status') return element;
  const isHidden = ({ name }: XmlElement): boolean =>
    HIDDEN_FROM_METRICS.has(name) ||
    (name === 'instance_attributes' && WITH_PARAMETERS.has(element.name));
  return withChildren(
    element,
    element.children.flatMap((child) =>
      child.kind !== 'element' || isHidden(child) ? [] : [withoutParameters(child)],
    ),
  );
}
