/** Finds ACL rules that do not have their intended effect. */
import type { CibFault } from '../fault.ts';
import { newXmlSelector, selectXmlWith, XPATH_TOO_EXPENSIVE } from '../xpath/select.ts';
import { childElements, firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

const SELECTORS = ['xpath', 'reference', 'object-type'] as const;
const RIGHTS: readonly string[] = ['read', 'write', 'deny'];

export function verifyAccessRules(cib: XmlElement): readonly CibFault[] {
  const acls = firstChild(firstChild(cib, 'configuration'), 'acls');
  if (acls === undefined) return [];
  const roles = childElements(acls, 'acl_role');
  const rules = roles.flatMap((role) => childElements(role, 'acl_permission'));
  const known = new Set(roles.map(({ attributes }) => attributes['id']));
  return [
    ...rules.flatMap(checkPermission),
    ...checkXPaths(cib, rules),
    ...childElements(acls, 'acl_target').flatMap((each) => checkRoles(each, known)),
    ...childElements(acls, 'acl_group').flatMap((each) => checkRoles(each, known)),
    ...childElements(acls, 'acl_user').map(({ attributes: { id = '' } }) =>
      fault('warning', id, ['', ''], 'the legacy acl_user grants no rights; use acl_target'),
    ),
  ];
}

function fault(
  severity: CibFault['severity'],
  element: string,
  [attribute, value]: readonly [string, string],
  what: string,
): CibFault {
  return { severity, element, attribute, value, what };
}

function checkPermission({ attributes }: XmlElement): readonly CibFault[] {
  const { id = 'acl_permission', kind = '', xpath } = attributes;
  if (!RIGHTS.includes(kind))
    return [fault('error', id, ['kind', kind], 'expected read, write or deny')];
  const given = SELECTORS.filter((name) => attributes[name] !== undefined);
  if (given.length !== 1)
    return [fault('error', id, ['xpath', xpath ?? ''], `expected one of ${SELECTORS.join(', ')}`)];
  return [];
}

/**
 * Checks the XPath rules. The cluster evaluates them for every request from the users they apply to, with the same
 * limits that are used here.
 */
function checkXPaths(cib: XmlElement, rules: readonly XmlElement[]): readonly CibFault[] {
  const withXPath = rules.filter(({ attributes }) => attributes['xpath'] !== undefined);
  if (withXPath.length === 0) return [];
  const selector = newXmlSelector(cib);
  const faults = withXPath.flatMap(({ attributes: { id = 'acl_permission', xpath = '' } }) => {
    const found = selectXmlWith(selector, xpath);
    if (found.ok) return [];
    const { what } = found.fault;
    const isSharedLimit = what === XPATH_TOO_EXPENSIVE && selector.budget.stepsLeft < 0;
    return isSharedLimit ? [] : [fault('error', id, ['xpath', xpath], what)];
  });
  if (selector.budget.stepsLeft >= 0) return faults;
  const what =
    'together, the XPath rules exceed the per-user limit; a user who is subject to all of them will lose access';
  return [...faults, fault('warning', 'acls', ['', ''], what)];
}

function checkRoles(
  holder: XmlElement,
  known: ReadonlySet<string | undefined>,
): readonly CibFault[] {
  return childElements(holder, 'role')
    .map(({ attributes }) => attributes['id'] ?? '')
    .filter((role) => !known.has(role))
    .map((role) =>
      fault('warning', holder.attributes['id'] ?? '', ['role', role], 'there is no such role'),
    );
}
