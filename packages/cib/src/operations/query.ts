/** Queries parts of a CIB, as `cibadmin --query` does. */
import { fail, ok, type Result } from '@holdfast/base';
import { newXmlElement, withChildren } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';
import { selectXml, type XmlPlace } from '../xpath/select.ts';
import type { CibOperationFault, CibScope } from './operation.ts';
import { elementAt, writePath } from './places.ts';
import { findSection, sectionSteps } from './sections.ts';

/**
 * Returns a single match as is, and multiple matches wrapped in `<xpath-query>`. If `isBare` is true, their children
 * are omitted.
 */
export function queryCib(
  cib: XmlElement,
  scope: CibScope,
  { isBare = false }: { readonly isBare?: boolean } = {},
): Result<XmlElement, CibOperationFault> {
  const bare = (element: XmlElement): XmlElement => (isBare ? withChildren(element, []) : element);
  if (scope.kind === 'section') {
    if (sectionSteps(scope.name) === undefined) {
      return fail({ kind: 'unknown-section', name: scope.name });
    }
    const section = findSection(cib, scope.name);
    if (section === undefined) return fail({ kind: 'no-such-object', object: `<${scope.name}>` });
    return ok(bare(section));
  }
  const places = matchedPlaces(cib, scope.expression);
  if (!places.ok) return places;
  const found = places.value.flatMap((place) => elementAt(cib, place) ?? []).map(bare);
  const [only] = found;
  return ok(
    found.length === 1 && only !== undefined ? only : newXmlElement('xpath-query', {}, found),
  );
}

/** Returns the path of each match, such as `/cib/configuration/nodes/node[@id='1']`. */
export function queryCibPaths(
  cib: XmlElement,
  expression: string,
): Result<readonly string[], CibOperationFault> {
  const places = matchedPlaces(cib, expression);
  return places.ok ? ok(places.value.map((place) => writePath(cib, place))) : places;
}

/**
 * Returns the positions of the matching elements, without duplicates. A matching attribute, text or comment selects
 * the element that contains it.
 */
export function matchedPlaces(
  cib: XmlElement,
  expression: string,
): Result<readonly XmlPlace[], CibOperationFault> {
  const found = selectXml(cib, expression);
  if (!found.ok) return found;
  if (found.value.length === 0) return fail({ kind: 'no-such-object', object: expression });
  return ok([...new Map(found.value.map(({ place }) => [place.join('.'), place])).values()]);
}
