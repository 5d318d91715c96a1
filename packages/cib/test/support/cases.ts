/**
 * Provides test CIBs: the project's recorded cases, Pacemaker's, and helpers for small inline ones.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GOLDEN } from '@holdfast/base/test/needs.js';
import { cibsOf, GOLDEN_CASES, PACEMAKER_CASES } from '@holdfast/base/test/scheduler-cases.js';
import { parseXml, type XmlElement } from '@holdfast/cib';

export type CibCase = { readonly name: string; readonly text: string };

export type Collection = {
  readonly name: string;
  /** The reason for skipping tests that use these cases, if any. */
  readonly skip: string | false;
  /** Minimum number of cases in a complete collection. */
  readonly countMin: number;
  readonly cases: () => readonly CibCase[];
};

export const COLLECTIONS: readonly Collection[] = [
  {
    name: 'golden',
    skip: false,
    countMin: 50,
    cases: () => [...cibsOf(GOLDEN_CASES), ...casesIn(join(GOLDEN, 'scheduler-examples'))],
  },
  {
    name: 'given',
    skip: PACEMAKER_CASES.skip,
    countMin: 500,
    cases: () => cibsOf(PACEMAKER_CASES),
  },
];

function casesIn(directory: string): readonly CibCase[] {
  return readdirSync(directory)
    .filter((name) => name.endsWith('.xml'))
    .sort()
    .map((name) => ({ name, text: readFileSync(join(directory, name), 'utf8') }));
}

export function parsed(text: string): XmlElement {
  const read = parseXml(text);
  if (!read.ok) throw new Error(`${read.fault.line}:${read.fault.column}: ${read.fault.what}`);
  return read.value;
}

/** Builds a CIB from the contents of its `<configuration>` and `<status>` elements. */
export function cibWith(configuration: string, status = ''): XmlElement {
  return parsed(
    `<cib have-quorum="true"><configuration>${configuration}</configuration><status>${status}</status></cib>`,
  );
}

export function primitive(id: string, inside = ''): string {
  return `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy">${inside}</primitive>`;
}
