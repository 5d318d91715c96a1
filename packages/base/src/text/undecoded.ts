/** Explains the characters that appear in a text if its file has an unsupported encoding. */

export const INVALID_BYTES = {
  what: 'contains bytes that are not valid UTF-8',
  fix: 'retype the characters, or convert the file, for example with iconv -f WINDOWS-1252 -t UTF-8',
} as const;

export const NUL_BYTES = {
  what: 'contains NUL bytes, so it is binary, or UTF-16 without a byte order mark',
  fix: 'save it as UTF-8',
} as const;

/** Returns the number of the first line that contains the character, or undefined if none does. */
export function firstLineWith(text: string, character: string): number | undefined {
  const at = text.indexOf(character);
  return at < 0 ? undefined : text.slice(0, at).split(/\r\n?|\n/).length;
}

/** Returns an error if the text contains a NUL, or the character U+FFFD that replaces invalid bytes. */
export function findUndecodedText(text: string): string | undefined {
  const [nul, invalid] = [firstLineWith(text, '\0'), firstLineWith(text, '\ufffd')];
  if (nul !== undefined) return `line ${nul}: the file ${NUL_BYTES.what}; ${NUL_BYTES.fix}`;
  if (invalid === undefined) return undefined;
  return `line ${invalid} ${INVALID_BYTES.what}; ${INVALID_BYTES.fix}`;
}
