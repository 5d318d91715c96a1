/** Parses the inside of a tag for the fast XML parser: names, attributes and values. */

const ENTITIES: Readonly<Record<string, string>> = {
  '&lt;': '<',
  '&gt;': '>',
  '&amp;': '&',
  '&quot;': '"',
  '&apos;': "'",
};

/** Decodes the five predefined XML entities. Returns undefined if the text contains any other. */
export function decodeXmlEntities(text: string): string | undefined {
  if (!text.includes('&')) return text;
  const entities = text.match(/&[^;&]*;?/g) ?? [];
  if (!entities.every((entity) => Object.hasOwn(ENTITIES, entity))) return undefined;
  return text.replace(/&[^;&]*;/g, (entity) => ENTITIES[entity] ?? '');
}

/**
 * An ASCII-only document. Offsets are the same in the text and in the bytes, so the parser can scan the bytes, which
 * is much faster.
 */
export type XmlParserSource = {
  readonly text: string;
  readonly bytes: Uint8Array;
  /** A view of the same bytes, for comparing several at a time. */
  readonly view: DataView;
};

/** The layout of the most recent tag with a given name. Most later tags with that name have the same layout. */
type Pattern = {
  readonly names: readonly string[];
  attributes: Readonly<Record<string, string>>;
  /** The offset after the element name at which the attributes start. `end` is the offset of the tag's end. */
  from: number;
  end: number;
  /** The offset at which each value starts. `ends` holds the offset of each closing quote. */
  readonly starts: number[];
  readonly ends: number[];
};

/** Patterns keyed by element name. */
export type XmlTagPatterns = Map<string, Pattern>;

type Written = {
  readonly attributes: Readonly<Record<string, string>>;
  /** The offset of the `>` or `/` that ends the tag. */
  readonly end: number;
};

const QUOTE = 0x22;
const APOSTROPHE = 0x27;

/** Reads a tag's attributes. Returns undefined if the tag needs the strict parser. */
export function readXmlAttributes(
  source: XmlParserSource,
  patterns: XmlTagPatterns,
  element: string,
  from: number,
): Written | undefined {
  const pattern = patterns.get(element);
  const alike = pattern === undefined ? undefined : readAlike(source, pattern, from);
  return alike ?? readEach(source, patterns, element, from);
}

/**
 * Reads a tag by copying the previous tag's attributes and updating the values that differ, skipping from one
 * difference to the next. Returns undefined if anything other than values differs. The pattern is then invalid, and
 * `readEach` creates a new one.
 */
function readAlike(source: XmlParserSource, pattern: Pattern, from: number): Written | undefined {
  const { bytes } = source;
  const { names, starts, ends } = pattern;
  const attributes: Record<string, string> = { ...pattern.attributes };
  const lastEnd = pattern.end;
  let at = from;
  let last = pattern.from;
  let index = 0;
  for (;;) {
    const ahead = at - last;
    last = firstDifference(source, last, lastEnd, ahead);
    index = moveUntil(pattern, index, last, ahead);
    at = last + ahead;
    if (last === lastEnd) break;
    const start = (starts[index] ?? lastEnd) + ahead;
    if (at < start) return undefined;
    const end = valueEnd(bytes, at, bytes[start - 1] ?? QUOTE);
    const value = plainValue(source, start, end);
    if (value === undefined) return undefined;
    attributes[names[index] ?? ''] = value;
    last = (ends[index] ?? lastEnd) + 1;
    starts[index] = start;
    ends[index] = end;
    at = end + 1;
    index += 1;
  }
  if (!isTagEnd(bytes, at)) return undefined;
  pattern.attributes = attributes;
  pattern.from = from;
  pattern.end = at;
  return { attributes, end: at };
}

/**
 * Shifts the offsets of the unchanged attributes that end before `place`, starting at index `from`. Returns the index
 * of the next attribute.
 */
function moveUntil({ starts, ends }: Pattern, from: number, place: number, ahead: number): number {
  let index = from;
  for (let end = ends[index]; end !== undefined && end < place; end = ends[index]) {
    starts[index] = (starts[index] ?? 0) + ahead;
    ends[index] = end + ahead;
    index += 1;
  }
  return index;
}

/**
 * Returns the first offset between `from` and `end` whose byte differs from the one `ahead` bytes later, or `end` if
 * none does.
 */
function firstDifference(
  { bytes, view }: XmlParserSource,
  from: number,
  end: number,
  ahead: number,
): number {
  const wordsEnd = Math.min(end, bytes.length - ahead) - 4;
  let at = from;
  while (at <= wordsEnd && view.getInt32(at, true) === view.getInt32(at + ahead, true)) at += 4;
  while (at < end && bytes[at] === bytes[at + ahead]) at += 1;
  return at;
}

/** Reads the attributes one by one, and records their layout as the pattern for the next element with this name. */
function readEach(
  source: XmlParserSource,
  patterns: XmlTagPatterns,
  element: string,
  from: number,
): Written | undefined {
  const { text, bytes } = source;
  const attributes: Record<string, string> = {};
  const [starts, ends]: [number[], number[]] = [[], []];
  let at = from;
  for (;;) {
    const start = skipXmlBlanks(bytes, at);
    if (isTagEnd(bytes, start)) {
      const names = Object.keys(attributes);
      patterns.set(element, { names, attributes, from, end: start, starts, ends });
      return { attributes, end: start };
    }
    const nameEnd = skipXmlName(bytes, start);
    const name = text.slice(start, nameEnd);
    const quote = bytes[nameEnd + 1];
    if (start === at || name === '' || bytes[nameEnd] !== 0x3d) return undefined;
    if (quote !== QUOTE && quote !== APOSTROPHE) return undefined;
    const end = valueEnd(bytes, nameEnd + 2, quote);
    const value = plainValue(source, nameEnd + 2, end);
    if (value === undefined || name === '__proto__' || Object.hasOwn(attributes, name)) {
      return undefined;
    }
    attributes[name] = value;
    starts.push(nameEnd + 2);
    ends.push(end);
    at = end + 1;
  }
}

/** Returns whether the byte at `at` is `>` or `/`. */
function isTagEnd(bytes: Uint8Array, at: number): boolean {
  return bytes[at] === 0x3e || bytes[at] === 0x2f;
}

/** Returns the offset of the value's closing quote, or the end of the document if there is none. */
function valueEnd(bytes: Uint8Array, from: number, quote: number): number {
  let at = from;
  while (at < bytes.length && bytes[at] !== quote) at += 1;
  return at;
}

/**
 * Returns an attribute value, or undefined if it needs the strict parser, for example to normalize whitespace other
 * than spaces.
 */
function plainValue(
  { text, bytes }: XmlParserSource,
  start: number,
  end: number,
): string | undefined {
  if (end >= bytes.length) return undefined;
  let isVerbatim = true;
  for (let at = start; at < end; at += 1) {
    const byte = bytes[at] ?? 0;
    if (byte < 0x20 || byte === 0x3c || byte === 0x7f) return undefined;
    if (byte === 0x26) isVerbatim = false;
  }
  const value = text.slice(start, end);
  return isVerbatim ? value : decodeXmlEntities(value);
}

export function skipXmlBlanks(bytes: Uint8Array, from: number): number {
  let at = from;
  while (bytes[at] === 0x20 || bytes[at] === 0x0a || bytes[at] === 0x09) at += 1;
  return at;
}

/** Skips a name made of letters, digits, `_`, `-` and `.`. A name cannot start with a digit, `-` or `.`. */
export function skipXmlName(bytes: Uint8Array, from: number): number {
  let at = from;
  for (;;) {
    const byte = bytes[at] ?? 0;
    const isLetter = (byte | 0x20) >= 0x61 && (byte | 0x20) <= 0x7a;
    const isInner = (byte >= 0x30 && byte <= 0x39) || byte === 0x2d || byte === 0x2e;
    if (!isLetter && byte !== 0x5f && !(isInner && at > from)) return at;
    at += 1;
  }
}
