/** Applies operations to a CIB atomically and increments the CIB's version once (C8.2). */
import { fail, ok, type Result } from '@holdfast/base';
import { compareCibVersions, formatCibVersion, readCibVersion } from '../model/version.ts';
import { firstChild, sameXml } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';
import { applyOperation } from './apply.ts';
import type { CibOperation, CibOperationFault } from './operation.ts';

/** Returns the changed CIB, or the same tree if nothing changed. */
export function changeCib(
  cib: XmlElement,
  operations: readonly CibOperation[],
): Result<XmlElement, CibOperationFault> {
  let changed = cib;
  for (const operation of operations) {
    const next = applyOperation(changed, operation);
    if (!next.ok) return next;
    changed = next.value;
  }
  return nextVersion(cib, changed, operations);
}

function nextVersion(
  before: XmlElement,
  after: XmlElement,
  operations: readonly CibOperation[],
): Result<XmlElement, CibOperationFault> {
  const [from, to] = [readCibVersion(before), readCibVersion(after)];
  // When the whole CIB is replaced, no component of its version may be older than the current one. Other operations
  // may set `num_updates` freely.
  const isReplaced = operations.some((each) => each.kind === 'replace' && each.data.name === 'cib');
  const least = isReplaced ? from : { ...from, numUpdates: 0 };
  if (compareCibVersions(to, least) < 0) {
    const [current, given] = [formatCibVersion(from), formatCibVersion(to)];
    return fail({ kind: 'older-version', current, given });
  }
  if (sameXml(before, after)) return ok(before);
  const isConfiguration = !sameSection(before, after, 'configuration');
  const attributes = isConfiguration
    ? { ...after.attributes, epoch: String(to.epoch + 1), num_updates: '0' }
    : { ...after.attributes, num_updates: String(to.numUpdates + 1) };
  return ok({ ...after, attributes });
}

function sameSection(before: XmlElement, after: XmlElement, name: string): boolean {
  const [a, b] = [firstChild(before, name), firstChild(after, name)];
  return a === b || (a !== undefined && b !== undefined && sameXml(a, b));
}
