/** The XPath 1.0 functions, except `id`, `lang` and `namespace-uri`. */
import { type XmlDocument, xpathStringValue } from './document.ts';
import {
  isXPathNodeSet,
  xpathValueToBoolean,
  xpathValueToNumber,
  xpathValueToText,
  type XPathValue,
} from './values.ts';

export type XPathCallContext = {
  readonly document: XmlDocument;
  readonly node: number;
  /** The 1-based position among the nodes of the current step. */
  readonly position: number;
  readonly size: number;
};

type XPathFunction = {
  readonly least: number;
  readonly most: number;
  readonly call: (context: XPathCallContext, ...values: readonly XPathValue[]) => XPathValue;
};

const here = ({ node }: XPathCallContext): XPathValue => [node];

/** Defines a function with string arguments. If it is called without arguments, it receives the context node. */
function ofTexts(
  least: number,
  most: number,
  call: (...texts: readonly string[]) => XPathValue,
): XPathFunction {
  return {
    least,
    most,
    call: (context, ...values) => {
      const given = values.length === 0 ? [here(context)] : values;
      return call(...given.map((value) => xpathValueToText(context.document, value)));
    },
  };
}

const ofNumber = (call: (value: number) => number): XPathFunction => ({
  least: 1,
  most: 1,
  call: ({ document }, value = NaN) => call(xpathValueToNumber(document, value)),
});

const nameOf: XPathFunction = {
  least: 0,
  most: 1,
  call: (context, value = here(context)) => {
    const [first] = isXPathNodeSet(value) ? value : [];
    return first === undefined ? '' : (context.document.nodes[first]?.name ?? '');
  },
};

export const XPATH_FUNCTIONS: ReadonlyMap<string, XPathFunction> = new Map<string, XPathFunction>([
  ['last', { least: 0, most: 0, call: ({ size }) => size }],
  ['position', { least: 0, most: 0, call: ({ position }) => position }],
  [
    'count',
    { least: 1, most: 1, call: (_, value = []) => (isXPathNodeSet(value) ? value.length : NaN) },
  ],
  ['name', nameOf],
  ['local-name', nameOf],
  ['true', { least: 0, most: 0, call: () => true }],
  ['false', { least: 0, most: 0, call: () => false }],
  ['not', { least: 1, most: 1, call: (_, value = false) => !xpathValueToBoolean(value) }],
  ['boolean', { least: 1, most: 1, call: (_, value = false) => xpathValueToBoolean(value) }],
  [
    'number',
    {
      least: 0,
      most: 1,
      call: (context, value = here(context)) => xpathValueToNumber(context.document, value),
    },
  ],
  ['sum', { least: 1, most: 1, call: ({ document }, value = []) => sumOf(document, value) }],
  ['floor', ofNumber(Math.floor)],
  ['ceiling', ofNumber(Math.ceil)],
  ['round', ofNumber(Math.round)],
  ['string', ofTexts(0, 1, (text = '') => text)],
  ['concat', ofTexts(2, 100, (...texts) => texts.join(''))],
  ['starts-with', ofTexts(2, 2, (text = '', start = '') => text.startsWith(start))],
  ['contains', ofTexts(2, 2, (text = '', part = '') => text.includes(part))],
  ['substring-before', ofTexts(2, 2, (text = '', part = '') => before(text, part))],
  ['substring-after', ofTexts(2, 2, (text = '', part = '') => after(text, part))],
  ['substring', { least: 2, most: 3, call: substring }],
  ['string-length', ofTexts(0, 1, (text = '') => Array.from(text).length)],
  ['normalize-space', ofTexts(0, 1, (text = '') => text.trim().replace(/\s+/g, ' '))],
  ['translate', ofTexts(3, 3, (text = '', from = '', to = '') => translate(text, from, to))],
]);

function sumOf(document: XmlDocument, value: XPathValue): number {
  if (!isXPathNodeSet(value)) return NaN;
  return value.reduce(
    (sum, each) => sum + xpathValueToNumber(document, xpathStringValue(document, each)),
    0,
  );
}

function before(text: string, part: string): string {
  const at = text.indexOf(part);
  return at < 0 ? '' : text.slice(0, at);
}

function after(text: string, part: string): string {
  const at = text.indexOf(part);
  return at < 0 ? '' : text.slice(at + part.length);
}

/** Implements `substring()`. Positions start at 1, and both numbers are rounded. */
function substring(
  { document }: XPathCallContext,
  value: XPathValue = '',
  from: XPathValue = 1,
  length: XPathValue = Infinity,
): string {
  const first = Math.round(xpathValueToNumber(document, from));
  const end = first + Math.round(xpathValueToNumber(document, length));
  return Array.from(xpathValueToText(document, value))
    .filter((_, index) => index + 1 >= first && index + 1 < end)
    .join('');
}

/** Implements `translate()`. A character of `from` without a counterpart in `to` is removed. */
function translate(text: string, from: string, to: string): string {
  const targets = Array.from(to);
  const replacements = new Map<string, string>();
  Array.from(from).forEach((source, at) => {
    if (!replacements.has(source)) replacements.set(source, targets[at] ?? '');
  });
  return Array.from(text)
    .map((each) => replacements.get(each) ?? each)
    .join('');
}
