/** Explains the characters that appear in a text if its file has an unsupported encoding. */

export const INVALID_BYTES = {
  what: 'contains bytes that are not valid UTF-8',
  fix: 'retype the characters, or convert the file, for example with iconv -f WINDOWS-1252 -t UTF-8',
} as const;

export const NUL_BYTES = {
  what: 'contains NUL bytes, so it is binary, or UTF-16 without a byte order mark',
  fix: 'save it as UTF-8',
} as const;

/** Returns an error if the text contains a NUL, or the character U+FFFD that replaces invalid bytes. */
export function findUndecodedText(text: string): string | undefined {
  const lineOf = (at: number): number => text.slice(0, at).split(/\r\n?|\n/).length;
  const [nul, invalid] = [text.indexOf('\0'), text.indexOf('\ufffd')];
  if (nul >= 0) return `line ${lineOf(nul)}: the file ${NUL_BYTES.what}; ${NUL_BYTES.fix}`;
  if (invalid < 0) return undefined;
  return `line ${lineOf(invalid)} ${INVALID_BYTES.what}; ${INVALID_BYTES.fix}`;
}
