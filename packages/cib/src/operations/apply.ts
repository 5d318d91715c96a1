/** Applies one operation to a CIB and returns the resulting tree, without the usual version increment. */
import { fail, ok, type Result } from '@holdfast/base';
import { changeChild, newXmlElement, withChildren } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';
import { applyCibDiff } from './diff-apply.ts';
import { isNamedBy, isSameObject, matchesElement, describeElement } from './match.ts';
import { mergeElement, newElementFrom } from './merge.ts';
import type { CibOperation, CibOperationFault } from './operation.ts';
import { changeElementAt, elementAt, findPlace } from './places.ts';
import { matchedPlaces } from './query.ts';
import { findSection, sectionSteps } from './sections.ts';

type Changed = Result<XmlElement, CibOperationFault>;

export function applyOperation(cib: XmlElement, operation: CibOperation): Changed {
  switch (operation.kind) {
    case 'patch':
      return applyCibDiff(cib, operation.diff);
    case 'erase':
      return ok(erased(cib));
    case 'bump':
      return ok(countUp(cib, 'epoch'));
    case 'create':
    case 'modify':
    case 'replace':
      return operation.scope.kind === 'xpath'
        ? changeMatches(cib, operation.scope.expression, operation)
        : changeSection(cib, operation.scope.name, operation);
    case 'delete':
    case 'delete-all':
      return operation.scope.kind === 'xpath'
        ? deleteMatches(cib, operation.scope.expression, operation.kind === 'delete-all')
        : deleteFromSection(cib, operation.scope.name, operation);
  }
}

function countUp(cib: XmlElement, name: 'epoch' | 'admin_epoch'): XmlElement {
  const next = String(Number(cib.attributes[name] ?? '0') + 1);
  return { ...cib, attributes: { ...cib.attributes, [name]: next } };
}

const ALWAYS_THERE = ['crm_config', 'nodes', 'resources', 'constraints'];

function erased(cib: XmlElement): XmlElement {
  return withChildren(countUp(cib, 'admin_epoch'), [
    newXmlElement(
      'configuration',
      {},
      ALWAYS_THERE.map((name) => newXmlElement(name)),
    ),
    newXmlElement('status'),
  ]);
}

type Change = Extract<CibOperation, { readonly kind: 'create' | 'modify' | 'replace' }>;

/**
 * Applies a change within a section. If `data` is the section itself or a whole CIB, the change applies to the
 * objects in it.
 */
function changeSection(cib: XmlElement, name: string, change: Change): Changed {
  const steps = sectionSteps(name);
  if (steps === undefined) return fail({ kind: 'unknown-section', name });
  const data = dataForSection(change.data, steps, name);
  if (data === undefined) return fail({ kind: 'no-such-object', object: `<${name}> in the data` });
  if (steps.length === 0 && change.kind === 'create') {
    return modifyWithin(cib, data, false);
  }
  const section = findSection(cib, name) ?? newXmlElement(steps.at(-1) ?? 'cib');
  const changed = changeWithin(section, { ...change, data });
  return changed.ok ? ok(withSection(cib, steps, changed.value)) : changed;
}

/** If the data is wrapped in `<cib>`, only the requested section is used. */
function dataForSection(
  data: XmlElement,
  steps: readonly string[],
  name: string,
): XmlElement | undefined {
  return data.name === 'cib' && steps.length > 0 ? findSection(data, name) : data;
}

function withSection(
  parent: XmlElement,
  steps: readonly string[],
  section: XmlElement,
): XmlElement {
  const [step, ...rest] = steps;
  if (step === undefined) return section;
  return changeChild(parent, step, (child) => withSection(child, rest, section));
}

function changeWithin(section: XmlElement, change: Change): Changed {
  switch (change.kind) {
    case 'create':
      return createWithin(section, change.data);
    case 'modify':
      return modifyWithin(section, change.data, change.mayCreate);
    case 'replace':
      return replaceWithin(section, change.data);
  }
}

function objectsIn(section: XmlElement, data: XmlElement): readonly XmlElement[] {
  if (data.name !== section.name) return [data];
  return data.children.filter((child) => child.kind === 'element');
}

function createWithin(section: XmlElement, data: XmlElement): Changed {
  let changed = section;
  for (const object of objectsIn(section, data)) {
    const isThere = changed.children.some(
      (child) => child.kind === 'element' && isNamedBy(child, object),
    );
    if (isThere) return fail({ kind: 'object-exists', object });
    changed = withChildren(changed, [...changed.children, newElementFrom(object)]);
  }
  return ok(changed);
}

function modifyWithin(section: XmlElement, data: XmlElement, mayCreate: boolean): Changed {
  const place = findPlace(section, (element) => isSameObject(element, data));
  if (place !== undefined) {
    return ok(changeElementAt(section, place, (element) => mergeElement(element, data)));
  }
  if (!mayCreate) return fail({ kind: 'no-such-object', object: describeElement(data) });
  return ok(withChildren(section, [...section.children, newElementFrom(data)]));
}

function replaceWithin(section: XmlElement, data: XmlElement): Changed {
  if (isSameObject(section, data)) return ok(newElementFrom(data));
  const place = findPlace(section, (each) => each !== section && isNamedBy(each, data));
  if (place === undefined) return fail({ kind: 'no-such-object', object: describeElement(data) });
  return ok(changeElementAt(section, place, () => newElementFrom(data)));
}

/** Changes only the first match, as Pacemaker does. */
function changeMatches(cib: XmlElement, expression: string, change: Change): Changed {
  const places = matchedPlaces(cib, expression);
  if (!places.ok) return places;
  const [place = []] = places.value;
  const changed = changeMatch(elementAt(cib, place) ?? cib, change);
  return changed.ok ? ok(changeElementAt(cib, place, () => changed.value)) : changed;
}

function changeMatch(element: XmlElement, change: Change): Changed {
  switch (change.kind) {
    case 'create':
      return ok(withChildren(element, [...element.children, newElementFrom(change.data)]));
    case 'modify':
      return modifyWithin(element, change.data, false);
    case 'replace':
      return ok(newElementFrom(change.data));
  }
}

/** Deletes matches in reverse document order, so that the positions of the others stay valid. */
function deleteMatches(cib: XmlElement, expression: string, isEvery: boolean): Changed {
  const places = matchedPlaces(cib, expression);
  if (!places.ok) return places.fault.kind === 'no-such-object' ? ok(cib) : places;
  const chosen = isEvery ? places.value.toReversed() : places.value.slice(0, 1);
  if (chosen.some((place) => place.length === 0)) return fail({ kind: 'not-the-whole-cib' });
  return ok(chosen.reduce((tree, place) => changeElementAt(tree, place, () => undefined), cib));
}

type Deletion = Extract<CibOperation, { readonly kind: 'delete' | 'delete-all' }>;

/** Deletes objects from a section. Deleting an object that does not exist succeeds. */
function deleteFromSection(cib: XmlElement, name: string, { kind, data }: Deletion): Changed {
  const steps = sectionSteps(name);
  if (steps === undefined) return fail({ kind: 'unknown-section', name });
  if (data === undefined) return fail({ kind: 'no-data', operation: kind });
  const section = findSection(cib, name);
  const given = dataForSection(data, steps, name);
  if (given === undefined) return fail({ kind: 'no-such-object', object: `<${name}> in the data` });
  if (section === undefined) return ok(cib);
  let changed = section;
  for (const object of objectsIn(section, given)) {
    const place = findPlace(changed, (each) => each !== changed && matchesElement(each, object));
    if (place !== undefined) changed = changeElementAt(changed, place, () => undefined);
  }
  return ok(withSection(cib, steps, changed));
}
