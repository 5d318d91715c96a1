/** Parses lists that map node names to values, such as `haone:1;hatwo:2,3`. */

export type HostEntry = {
  /** The node name, or undefined if the value applies to all nodes. */
  readonly name: string | undefined;
  readonly value: string;
  /** Whether the value contains another unescaped `:` or `=`. */
  readonly isNested: boolean;
};

/** Splits the text into entries at `;` or whitespace. A backslash escapes the next character. */
export function splitHostEntries(text: string): readonly HostEntry[] {
  return hideEscaped(text)
    .split(/[;\s]+/)
    .filter((part) => part !== '')
    .map((part): HostEntry => {
      const at = part.search(/[:=]/);
      const name = at < 0 ? undefined : showEscaped(part.slice(0, at));
      const value = part.slice(at + 1);
      return { name, value: showEscaped(value), isNested: at >= 0 && /[:=]/.test(value) };
    });
}

/** Start of a private-use Unicode plane. Escaped characters are mapped into it while the text is split. */
const HIDDEN = 0xf0000;

function hideEscaped(text: string): string {
  return text.replace(/\\([\0-\uffff])/g, (_, letter: string) =>
    String.fromCodePoint(HIDDEN + letter.charCodeAt(0)),
  );
}

function showEscaped(text: string): string {
  return text.replace(/[\u{f0000}-\u{fffff}]/gu, (letter) =>
    String.fromCharCode((letter.codePointAt(0) ?? 0) - HIDDEN),
  );
}
