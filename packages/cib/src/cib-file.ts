/**
 * The CIB file format. It is plain XML that any CIB tool can read, preceded by one comment line with the term and a
 * checksum of the rest of the file.
 */
import { fail, ok, type Result, sha256 } from '@holdfast/base';
import { compareCibVersions, readCibVersion } from './model/version.ts';
import { formatCib } from './xml/format.ts';
import { parseXml } from './xml/parse.ts';
import type { XmlElement } from './xml/xml.ts';

export type CibFileFault =
  | { readonly kind: 'checksum'; readonly expected: string; readonly found: string }
  | {
      readonly kind: 'not-xml';
      readonly line: number;
      readonly column: number;
      readonly what: string;
    }
  | { readonly kind: 'not-a-cib'; readonly found: string };

export type CibFile = { readonly root: XmlElement; readonly term: number };

/**
 * The files for prepared changes, stored next to the daemon's `cib.xml`. After the daemon is killed, one of them may
 * be newer than `cib.xml` and is then used instead. They are written alternately, because one may hold the only copy
 * of the committed CIB while the other is being written.
 */
export const PREPARED_CIB_FILES = ['cib.prepared-1.xml', 'cib.prepared-2.xml'] as const;

const HEADER = /^<!-- holdfast term="(\d{1,15})" sha256="([0-9a-f]{64})" -->\n/;

export function encodeCibFile({ root, term }: CibFile): string {
  const body = formatCib(root);
  return `<!-- holdfast term="${term}" sha256="${sha256(body)}" -->\n${body}`;
}

/** Returns the checksum from the output of `encodeCibFile`. The checksum does not cover the term. */
export function cibFileChecksum(text: string): string {
  return HEADER.exec(text)?.[2] ?? '';
}

/** Decodes the output of `encodeCibFile`, or a plain CIB from another source, which has term 0 and no checksum. */
export function decodeCibFile(text: string): Result<CibFile, CibFileFault> {
  const header = HEADER.exec(text);
  const body = header === null ? text : text.slice(header[0].length);
  if (header !== null) {
    const found = sha256(body);
    const expected = header[2] ?? '';
    if (found !== expected) return fail({ kind: 'checksum', expected, found });
  }
  const parsed = parseXml(body);
  if (!parsed.ok) return fail({ kind: 'not-xml', ...parsed.fault });
  if (parsed.value.name !== 'cib') return fail({ kind: 'not-a-cib', found: parsed.value.name });
  return ok({ root: parsed.value, term: header === null ? 0 : Number(header[1]) });
}

/** Returns whether `a` is newer than `b` within the same term. */
export function isNewerCibFile(a: CibFile, b: CibFile): boolean {
  if (a.term !== b.term) return false;
  return compareCibVersions(readCibVersion(a.root), readCibVersion(b.root)) > 0;
}

export function describeCibFileFault(fault: CibFileFault): string {
  switch (fault.kind) {
    case 'checksum':
      return `its checksum is ${fault.found.slice(0, 12)}…, expected ${fault.expected.slice(0, 12)}…`;
    case 'not-xml':
      return `line ${fault.line}, column ${fault.column}: ${fault.what}`;
    case 'not-a-cib':
      return `its root element is <${fault.found}>, not <cib>`;
  }
}
