/**
 * The CIB as a file: plain XML that any CIB tool reads, behind one comment line with what the cluster
 * must know besides (its term) and a checksum of everything that follows.
 */
import { fail, ok, type Result, sha256 } from '@holdfast/base';
import { compareCibVersions, readCibVersion } from './version.ts';
import { formatCib } from './xml-format.ts';
import { parseXml } from './xml-parse.ts';
import type { XmlElement } from './xml.ts';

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
 * Beside the daemon's `cib.xml`. After a daemon that was killed, one of them may be newer, and counts instead.
 * Used in turn: one may be the only copy of what is in force while the next is written.
 */
export const PREPARED_CIB_FILES = ['cib.prepared-1.xml', 'cib.prepared-2.xml'] as const;

const HEADER = /^<!-- holdfast term="(\d{1,15})" sha256="([0-9a-f]{64})" -->\n/;

export function encodeCibFile({ root, term }: CibFile): string {
  const body = formatCib(root);
  return `<!-- holdfast term="${term}" sha256="${sha256(body)}" -->\n${body}`;
}

/** The checksum in what `encodeCibFile` wrote; the term does not count. */
export function cibFileChecksum(text: string): string {
  return HEADER.exec(text)?.[2] ?? '';
}

/** Reads what `encodeCibFile` wrote, or a plain CIB of another origin (term 0, no checksum to keep). */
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

/** Was `a` made after `b`, in the same term? */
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
