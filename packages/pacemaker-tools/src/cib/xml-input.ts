/** Reads the XML input of a call from a file, an argument or standard input. */
import { fail, ok, type Result } from '@holdfast/base';
import { decodeTextFile } from '@holdfast/base/encoding';
import { describeCibReadFault, parseXml, type XmlElement } from '@holdfast/cib';
import { ask, type ToolResult, type ToolSteps } from '../call.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import type { ToolOptions } from '../options.ts';

export const XML_INPUT_OPTIONS = {
  text: { spelled: '-X --xml-text', value: 'XML', help: 'read XML from this string' },
  file: { spelled: '-x --xml-file', value: 'FILE', help: 'read XML from a file' },
  pipe: { spelled: '-p --xml-pipe', help: 'read XML from standard input' },
} as const;

/** Reads a file that is named on the command line. `-` is standard input. */
export function* readInputFile(path: string): ToolSteps<Result<Uint8Array, string>> {
  return path === '-' ? ok(yield* ask('input.read', {})) : yield* ask('file.read', { path });
}

/** Reads and parses the XML input. Returns undefined if none was specified. */
export function* readXmlInput(
  options: Pick<ToolOptions<keyof typeof XML_INPUT_OPTIONS>, 'last' | 'text'>,
): ToolSteps<Result<XmlElement, ToolResult> | undefined> {
  const chosen = options.last('text', 'file', 'pipe');
  const given = options.text('text') ?? '';
  switch (chosen) {
    case undefined:
      return undefined;
    case 'text':
      if (given === '-') return parseBytes(yield* ask('input.read', {}), 'STDIN');
      return parseInput(given, 'input string');
    case 'pipe':
      return parseBytes(yield* ask('input.read', {}), 'STDIN');
    case 'file': {
      const path = options.text('file') ?? '';
      const file = yield* readInputFile(path);
      if (!file.ok) return fail(unreadable(path, file.fault));
      return parseBytes(file.value, path);
    }
  }
}

function parseBytes(bytes: Uint8Array, source: string): Result<XmlElement, ToolResult> {
  const text = decodeTextFile(bytes);
  return text.ok ? parseInput(text.value, source) : fail(unreadable(source, text.fault));
}

function parseInput(text: string, source: string): Result<XmlElement, ToolResult> {
  const parsed = parseXml(text);
  if (parsed.ok) return ok(parsed.value);
  return fail(unreadable(source, describeCibReadFault({ kind: 'not-xml', ...parsed.fault })));
}

/** Returns a parse failure. The first sentence matches Pacemaker's. */
function unreadable(source: string, why: string): ToolResult {
  const stderr = `Couldn't parse input from ${source}.\n${why}\n`;
  return { code: CRM_EXIT.configuration, stdout: '', stderr };
}
