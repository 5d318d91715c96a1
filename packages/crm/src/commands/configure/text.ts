/**
 * Loads text that defines multiple objects into the draft, whether it comes from a file, a filter program or an
 * editor.
 */
import { fail, ok, type Result } from '@holdfast/base';
import { childElements, parseXml, type XmlElement } from '@holdfast/cib';
import {
  configurationOf,
  findCrmObject,
  joinContinuedLines,
  parseCrmObject,
  type ParsedCrmObject,
  prepareReplacement,
  putCrmObject,
  rankOfCrmElement,
  removeCrmReferences,
  restoreMaskedValues,
  splitCommandLine,
} from '@holdfast/crm-language';
import { printShellInfo, printShellWarning, type CrmShell } from '../../core/shell.ts';
import { checkObject, describeObjectFault } from '../../core/draft/checks.ts';
import { linesOfXmlElements, rememberObjectPlace } from '../../core/draft/object-locations.ts';

/** One command or XML element of the text, with the comments that precede it. */
export type TextObject = {
  readonly line: number;
  readonly words: readonly string[];
  readonly comments: readonly string[];
  readonly parsed: ParsedCrmObject;
};

export type TextFault = { readonly line: number; readonly text: string };

const REPORTED_FAULTS_MAX = 20;

/** The text to load. `file` is its source, used to locate errors that are detected only at commit time. */
type CrmText = {
  readonly text: string;
  readonly file?: string;
  /** The configuration from which masked secrets in the text are restored. */
  readonly shownFrom?: XmlElement;
};

/**
 * Returns `cib` with all objects in the text applied, or all errors in the text. `replaced` lists the objects from
 * which the text was generated; any of them that are missing from the text are deleted.
 */
export async function takeText(
  shell: CrmShell,
  cib: XmlElement,
  { text, file, shownFrom = cib }: CrmText,
  replaced: readonly XmlElement[] = [],
): Promise<Result<XmlElement, readonly TextFault[]>> {
  const read = /^\s*</.test(text) ? readXmlObjects(text) : readTextObjects(text);
  if (!read.ok) return read;
  const restored = withSecretsOf(shownFrom, read.value);
  if (!restored.ok) return restored;
  const prepared = prepareReplacement(cib, replaced, restored.value);
  const put = await putAll(shell, prepared.cib, prepared.objects);
  if (!put.ok) return put;
  if (file !== undefined)
    for (const { parsed, line } of prepared.objects)
      rememberObjectPlace(shell, parsed, `${file}: line ${line}`);
  let next = put.value;
  for (const id of prepared.gone.filter((each) => findCrmObject(next, each) === undefined)) {
    const cleaned = removeCrmReferences(next, id);
    for (const note of cleaned.notes) printShellInfo(shell, note);
    next = cleaned.cib;
  }
  return ok(next);
}

function withSecretsOf(
  cib: XmlElement,
  objects: readonly TextObject[],
): Result<readonly TextObject[], readonly TextFault[]> {
  const faults: TextFault[] = [];
  const restored = objects.map((object) => {
    const parsed = restoreMaskedValues(cib, object.parsed);
    if (!parsed.ok) faults.push({ line: object.line, text: parsed.fault });
    return parsed.ok ? { ...object, parsed: parsed.value } : object;
  });
  return faults.length === 0 ? ok(restored) : fail(faults);
}

/** Returns the first errors in line order, and counts the rest. A file of another kind has an error on every line. */
export function describeTextFaults(faults: readonly TextFault[]): readonly string[] {
  const lines = faults
    .toSorted((a, b) => a.line - b.line)
    .map(({ line, text }) => `line ${line}: ${text}`);
  if (lines.length <= REPORTED_FAULTS_MAX) return lines;
  return [
    ...lines.slice(0, REPORTED_FAULTS_MAX / 2),
    `${lines.length - REPORTED_FAULTS_MAX / 2} more errors are not shown; check that this is a configuration in crm syntax or XML`,
  ];
}

/** `definitionOf` returns the part of a command that defines an object, or an empty string to skip the command. */
export function readTextObjects(
  text: string,
  definitionOf: (command: string) => string = (command) => command,
): Result<readonly TextObject[], readonly TextFault[]> {
  const objects: TextObject[] = [];
  const faults: TextFault[] = [];
  let comments: string[] = [];
  for (const { text: written, number: line } of joinContinuedLines(text)) {
    const command = definitionOf(written);
    if (/^\s*$/.test(command)) continue;
    const [, comment] = /^\s*#(.*)$/.exec(command) ?? [];
    if (comment !== undefined) {
      comments.push(comment);
      continue;
    }
    const words = splitCommandLine(command);
    const parsed = words.ok ? parseCrmObject(words.value) : words;
    if (words.ok && parsed.ok)
      objects.push({ line, words: words.value, comments, parsed: parsed.value });
    else if (!parsed.ok) faults.push({ line, text: parsed.fault });
    comments = [];
  }
  return faults.length === 0 ? ok(objects) : fail(faults);
}

/**
 * Parses an XML configuration. Properties, defaults and the fencing topology are taken as whole sections, and
 * everything else object by object.
 */
function readXmlObjects(text: string): Result<readonly TextObject[], readonly TextFault[]> {
  const read = parseXml(text);
  if (!read.ok) return fail([{ line: read.fault.line, text: read.fault.what }]);
  const configuration = configurationOf(read.value);
  if (configuration === undefined) {
    const found = `expected <cib> or <configuration>, found <${read.value.name}>`;
    return fail([{ line: 1, text: found }]);
  }
  const elements = childElements(configuration).flatMap((section) =>
    /^(crm_config|rsc_defaults|op_defaults|fencing-topology)$/.test(section.name)
      ? [section]
      : childElements(section),
  );
  const lines = linesOfXmlElements(text, read.value);
  return ok(
    elements.map((element) => ({
      line: lines.get(element) ?? 1,
      words: ['xml'],
      comments: [],
      parsed: { kind: 'xml', element },
    })),
  );
}

/** Adds the objects in dependency order, regardless of their order in the text. */
async function putAll(
  shell: CrmShell,
  cib: XmlElement,
  objects: readonly TextObject[],
): Promise<Result<XmlElement, readonly TextFault[]>> {
  let next = cib;
  const faults: TextFault[] = [];
  for (const { line, words, comments, parsed } of inDependencyOrder(objects)) {
    const checked = await checkObject(shell, next, parsed, words);
    const errors = checked.ok ? [] : checked.fault.map(describeObjectFault);
    if (!checked.ok && !shell.options.isForced) {
      faults.push(...errors.map((text) => ({ line, text })));
      continue;
    }
    for (const text of errors) printShellWarning(shell, text);
    const put = putCrmObject(next, checked.ok ? checked.value : parsed, {
      comments,
      isUpdate: true,
    });
    if (put.ok) next = put.value;
    // After an earlier error, a failure here may only be a consequence of the rejected object being missing.
    else if (faults.length === 0) faults.push({ line, text: put.fault });
  }
  return faults.length === 0 ? ok(next) : fail(faults);
}

export function inDependencyOrder(objects: readonly TextObject[]): readonly TextObject[] {
  const ranked = objects.map((object) => ({ object, rank: rankOf(object.parsed) }));
  return ranked.sort((a, b) => a.rank - b.rank).map(({ object }) => object);
}

function rankOf(parsed: ParsedCrmObject): number {
  if (parsed.kind === 'topology') return rankOfCrmElement('fencing-topology');
  // An operation must be added after its resource.
  return rankOfCrmElement(parsed.kind === 'op' ? 'tag' : parsed.element.name);
}
