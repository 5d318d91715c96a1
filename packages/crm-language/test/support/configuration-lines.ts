/** Converts between a configuration and crm shell syntax. */
import type { Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { putCrmObject, type PutOptions } from '#src/draft/put.js';
import { selectCrmObjects, showCrmObjects } from '#src/draft/select.js';
import { parseCrmObject } from '#src/syntax/parse.js';
import { joinContinuedLines, splitCommandLine } from '#src/syntax/tokens.js';

/** Formats the configuration like `crm configure show`. */
export function showConfiguration(cib: XmlElement): string {
  const request = { before: cib, cib };
  const objects = selectCrmObjects(request, []);
  return objects.ok ? showCrmObjects(request, objects.value) : objects.fault;
}

/** Returns `cib` with the line's object added, or the reason why the line is rejected. */
export function putConfigurationLine(
  cib: XmlElement,
  line: string,
  options: PutOptions = {},
): Result<XmlElement, string> {
  const words = splitCommandLine(line);
  const parsed = words.ok ? parseCrmObject(words.value) : words;
  return parsed.ok ? putCrmObject(cib, parsed.value, options) : parsed;
}

/** Returns `cib` with the objects of all lines added. Throws if a line is rejected. */
export function loadConfiguration(cib: XmlElement, text: string): XmlElement {
  let next = cib;
  let comments: string[] = [];
  for (const { text: line, number } of joinContinuedLines(text)) {
    const [, comment] = /^#(.*)$/.exec(line) ?? [];
    if (comment !== undefined) comments.push(comment);
    if (comment !== undefined || line.trim() === '') continue;
    const put = putConfigurationLine(next, line, { comments });
    if (!put.ok) throw new Error(`line ${number}: ${line}: ${put.fault}`);
    next = put.value;
    comments = [];
  }
  return next;
}
