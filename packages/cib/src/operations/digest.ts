/** Checksums of CIBs (C8.4.5, C8.5.3), as Pacemaker's tools show them. */
import { md5 } from '@holdfast/base';
import { formatXmlCompactly } from '../xml/format.ts';
import { withChildren } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

/**
 * Attributes that record who changed the CIB and when. They may differ between members and are excluded from the
 * digest.
 */
const PROVENANCE: ReadonlySet<string> = new Set([
  'crm-debug-origin',
  'cib-last-written',
  'update-origin',
  'update-client',
  'update-user',
]);

/** Returns the digest of a CIB as members exchange it. A CIB without a feature set gets the file digest instead. */
export function cibDigest(cib: XmlElement): string {
  if (cib.attributes['crm_feature_set'] === undefined) return cibFileDigest(cib);
  return md5(formatXmlCompactly(withoutProvenance(cib)));
}

/** Returns the digest of a CIB as stored in a file. */
export function cibFileDigest(cib: XmlElement): string {
  return md5(` ${formatXmlCompactly(cib)}\n`);
}

function withoutProvenance(element: XmlElement): XmlElement {
  const kept = Object.entries(element.attributes).filter(([name]) => !PROVENANCE.has(name));
  const children = element.children.map((child) =>
    child.kind === 'element' ? withoutProvenance(child) : child,
  );
  return { ...withChildren(element, children), attributes: Object.fromEntries(kept) };
}
