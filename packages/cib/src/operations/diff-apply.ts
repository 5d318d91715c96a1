/** Applies a format 2 diff atomically. */
import { fail, ok, type Result } from '@holdfast/base';
import { compareCibVersions, formatCibVersion, readCibVersion } from '../model/version.ts';
import { childElements, firstChild, withChildren } from '../xml/walk.ts';
import type { XmlElement, XmlNode } from '../xml/xml.ts';
import type { XmlPlace } from '../xpath/select.ts';
import { cibDigest } from './digest.ts';
import type { CibOperationFault } from './operation.ts';
import { changeElementAt, elementAt, readPath, pathStepOf } from './places.ts';

type Applied = Result<XmlElement, CibOperationFault>;

const CHANGES_MAX = 20_000;

export function applyCibDiff(cib: XmlElement, diff: XmlElement): Applied {
  const fault = checkVersions(cib, diff) ?? checkForm(diff);
  if (fault !== undefined) return fail(fault);
  const changes = childElements(diff, 'change');
  let changed = cib;
  for (const change of changes.filter(is('delete'))) changed = applyDelete(changed, change);
  for (const change of changes.filter(is('modify'))) {
    const modified = applyModify(changed, change);
    if (!modified.ok) return modified;
    changed = modified.value;
  }
  const placed = applyPlacements(changed, changes);
  if (!placed.ok) return placed;
  const { digest } = diff.attributes;
  if (digest !== undefined && digest !== cibDigest(placed.value)) {
    return fail({ kind: 'not-a-patch', what: `the result does not match the digest ${digest}` });
  }
  return placed;
}

const is =
  (operation: string) =>
  (change: XmlElement): boolean =>
    change.attributes['operation'] === operation;

function checkForm(diff: XmlElement): CibOperationFault | undefined {
  if (diff.name !== 'diff') return { kind: 'not-a-patch', what: `the element is <${diff.name}>` };
  if (childElements(diff, 'change').length > CHANGES_MAX) {
    const what = `it has more than ${CHANGES_MAX} changes; split it, or use cibadmin --replace`;
    return { kind: 'not-a-patch', what };
  }
  const { format } = diff.attributes;
  if (format === '2') return undefined;
  return {
    kind: 'not-a-patch',
    what: `format ${format ?? '1'} is not supported, expected format 2`,
  };
}

/**
 * Checks that the diff's source is the current version and its target is newer. A diff without versions always
 * passes.
 */
function checkVersions(cib: XmlElement, diff: XmlElement): CibOperationFault | undefined {
  const version = firstChild(diff, 'version');
  const source = firstChild(version, 'source');
  const target = firstChild(version, 'target');
  if (source === undefined || target === undefined) return undefined;
  const current = readCibVersion(cib);
  const [from, to] = [readCibVersion(source), readCibVersion(target)];
  const order = compareCibVersions(from, current);
  const told = { current: formatCibVersion(current), given: formatCibVersion(from) };
  if (order > 0) return { kind: 'newer-version', ...told };
  if (order < 0) return { kind: 'older-version', ...told };
  if (compareCibVersions(to, current) > 0) return undefined;
  return { kind: 'older-version', ...told, given: formatCibVersion(to) };
}

const pathOf = (change: XmlElement): string => change.attributes['path'] ?? '';

function missing(path: string): Applied {
  return fail({ kind: 'patch-does-not-fit', path });
}

/** Applies a deletion. Deleting something that no longer exists succeeds. */
function applyDelete(cib: XmlElement, change: XmlElement): XmlElement {
  const path = pathOf(change);
  const owner = path.endsWith('/comment')
    ? readPath(cib, path.slice(0, -'/comment'.length))
    : undefined;
  if (owner !== undefined) {
    const position = Number(change.attributes['position']);
    return changeElementAt(cib, owner, (element) =>
      withChildren(
        element,
        element.children.filter((child, at) => at !== position || child.kind !== 'comment'),
      ),
    );
  }
  const place = readPath(cib, path);
  if (place === undefined || place.length === 0) return cib;
  return changeElementAt(cib, place, () => undefined);
}

function applyModify(cib: XmlElement, change: XmlElement): Applied {
  const place = readPath(cib, pathOf(change));
  const [result] = childElements(firstChild(change, 'change-result') ?? change);
  if (place === undefined) return missing(pathOf(change));
  if (result === undefined) {
    return fail({ kind: 'not-a-patch', what: `the change to ${pathOf(change)} has no result` });
  }
  const { attributes } = result;
  return ok(changeElementAt(cib, place, (element) => ({ ...element, attributes })));
}

const LAST_STEP = /\/[^/[]+(?:\[@id='[^']*'\])?$/;

/** The children to create or move, keyed by the position of their parent. */
type Placements = Map<string, { readonly parent: XmlPlace; readonly changes: XmlElement[] }>;

/** Applies creations and moves, innermost first, so that the positions of outer elements stay valid. */
function applyPlacements(cib: XmlElement, changes: readonly XmlElement[]): Applied {
  const placements: Placements = new Map();
  for (const change of changes) {
    const isMove = is('move')(change);
    if (!isMove && !is('create')(change)) continue;
    const path = pathOf(change);
    const parent = readPath(cib, isMove ? path.replace(LAST_STEP, '') : path);
    if (parent === undefined) return missing(path);
    const known = placements.get(parent.join('.'));
    if (known === undefined) placements.set(parent.join('.'), { parent, changes: [change] });
    else known.changes.push(change);
  }
  let changed = cib;
  for (const each of [...placements.values()].sort((a, b) => b.parent.length - a.parent.length)) {
    const parent = elementAt(changed, each.parent);
    const placed = parent === undefined ? undefined : placeChildren(parent, each.changes);
    if (placed === undefined) return missing(each.changes.map(pathOf).join(', '));
    changed = changeElementAt(changed, each.parent, () => placed);
  }
  return ok(changed);
}

/** Removes the moved children first, and then inserts all moved and new children in order of position. */
function placeChildren(parent: XmlElement, changes: readonly XmlElement[]): XmlElement | undefined {
  let children = parent.children;
  const placed: { readonly position: number; readonly node: XmlNode }[] = [];
  for (const change of changes) {
    const node = is('create')(change) ? change.children[0] : childNamed(children, pathOf(change));
    if (node === undefined) return undefined;
    children = children.filter((child) => child !== node);
    placed.push({ position: Number(change.attributes['position']), node });
  }
  const result = [...children];
  for (const { position, node } of placed.sort((a, b) => a.position - b.position)) {
    result.splice(position, 0, node);
  }
  return withChildren(parent, result);
}

function childNamed(children: readonly XmlNode[], path: string): XmlNode | undefined {
  const [step] = LAST_STEP.exec(path) ?? [];
  const isComment = step === '/comment';
  return children.find((child) => {
    if (child.kind !== 'element') return isComment && child.kind === 'comment';
    return pathStepOf(child) === step || `/${child.name}` === step;
  });
}
