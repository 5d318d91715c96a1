/** Reduces a CIB, and the messages that quote it, to what is known to be harmless. */
import {
  doubtfulWords,
  harmlessShellCommand,
  harmlessUrls,
  harmlessValue,
  isSecretName,
  maskSecretsInText,
  maskSecretValue,
  type NamedValue,
  redactSecretValues,
  SECRET_MASK,
} from '@holdfast/base';
import { everyElement, withAttributes } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';
import {
  cibSecretValues,
  type ElementMasker,
  maskXmlTree,
  valueNameOf,
  withoutDigests,
} from './secrets.ts';

/** A text that must not be shown, and the text to show instead. */
export type HiddenText = readonly [text: string, shown: string];

/** The elements whose `instance_attributes` are node attributes. */
const NODES: ReadonlySet<string> = new Set(['node', 'transient_attributes']);

/** Returns the values below `root`, by the element that holds them. */
function namedValues(root: XmlElement): ReadonlyMap<XmlElement, NamedValue> {
  const values = new Map<XmlElement, NamedValue>();
  const visit = (element: XmlElement, isInParameters: boolean): void => {
    const [name, { value }] = [valueNameOf(element), element.attributes];
    if (name !== undefined && value !== undefined)
      values.set(element, { name, value, isParameter: isInParameters });
    for (const child of element.children) {
      if (child.kind !== 'element') continue;
      const isSet = child.name === 'instance_attributes' && !NODES.has(element.name);
      visit(child, isSet || isInParameters);
    }
  };
  visit(root, false);
  return values;
}

/** Returns a masker for the elements of `root`. */
export function harmlessMasker(
  root: XmlElement,
  privateNames: readonly string[] = [],
): ElementMasker {
  const values = namedValues(root);
  let maskMessage: ((text: string) => string) | undefined;
  const maskText = (text: string): string => {
    maskMessage ??= cibMessageMasker(root, privateNames);
    return maskSecretsInText(maskMessage(text), privateNames);
  };
  const maskCommandLine = (value: string): string =>
    harmlessValue({ name: 'command', value, isParameter: true });
  const masks = new Map([
    ['update-client', (text: string) => maskText(harmlessShellCommand(text, privateNames))],
    ['exit-reason', maskText],
    ['description', maskText],
    // The containers of a bundle have these two.
    ['run-command', maskCommandLine],
    ['options', maskCommandLine],
  ]);
  return (element) => {
    const named = values.get(element);
    let masked = element.name === 'lrm_rsc_op' ? withoutDigests(element) : element;
    for (const [name, mask] of masks) masked = withMasked(masked, name, mask);
    return named === undefined
      ? masked
      : withMasked(masked, 'value', () => harmlessValue(named, privateNames));
  };
}

function withMasked(element: XmlElement, name: string, mask: (text: string) => string): XmlElement {
  const text = element.attributes[name] ?? '';
  const masked = text === '' ? text : mask(text);
  return masked === text ? element : withAttributes(element, { [name]: masked });
}

/** Returns the tree with the mask in place of everything that is not known to be harmless. */
export function harmlessCib(root: XmlElement, privateNames: readonly string[] = []): XmlElement {
  return maskXmlTree(root, harmlessMasker(root, privateNames));
}

type Quotations = {
  /** Whole values, which are hidden even if they consist of ordinary words. */
  readonly values: readonly HiddenText[];
  readonly words: readonly string[];
  /** The text that readers see anyway. Masking it elsewhere would only garble the names of resources and hosts. */
  readonly visible: string;
};

/** The log and every response to a read-only user need the result for the current configuration. */
const QUOTATIONS = new WeakMap<XmlElement, Quotations>();

function quotationsOf(root: XmlElement): Quotations {
  const known = QUOTATIONS.get(root);
  if (known !== undefined) return known;
  const values: HiddenText[] = [];
  const words = new Set<string>();
  const visible = [...everyElement(root)].map(
    ({ attributes: { id = '', uname = '', type = '', name = '' } }) =>
      `${id} ${uname} ${type} ${name}`,
  );
  for (const named of namedValues(root).values()) {
    const shown = harmlessValue(named);
    visible.push(shown);
    if (shown === named.value) continue;
    values.push(...quotedValues(named, shown));
    for (const word of doubtfulWords(named)) words.add(word);
  }
  const found = { values, words: [...words], visible: visible.join('\n') };
  QUOTATIONS.set(root, found);
  return found;
}

/** A single word is recognized only after its name. Another program may have masked a part of the value already. */
function quotedValues({ name, value }: NamedValue, shown: string): readonly HiddenText[] {
  // After "password", a message may continue with any word.
  const named = isSecretName(name) ? [`${name}=`] : [`${name}=`, `${name}="`, `${name} `];
  const prefixes = shown !== SECRET_MASK || /\S\s+\S/.test(value) ? [''] : named;
  return [...new Set([value, maskSecretValue(name, value)])]
    .filter((text) => text !== shown)
    .flatMap((text) => prefixes.map((prefix): HiddenText => [prefix + text, prefix + shown]));
}

/** Returns the texts by which a message would reveal a hidden part of a value. Optionally, only those in `message`. */
export function cibHiddenTexts(root: XmlElement, message?: string): readonly HiddenText[] {
  const { values, words, visible } = quotationsOf(root);
  const occurs = (text: string): boolean => message?.includes(text) ?? true;
  return [
    ...values.filter(([text]) => occurs(text)),
    ...words
      .filter((word) => occurs(word) && !visible.includes(word))
      .map((word): HiddenText => [word, SECRET_MASK]),
  ];
}

export function replaceHiddenTexts(message: string, hidden: readonly HiddenText[]): string {
  return hidden
    .filter(([text]) => message.includes(text))
    .sort(([a], [b]) => b.length - a.length)
    .reduce((rest, [text, shown]) => rest.replaceAll(text, () => shown), message);
}

/** Masks what a message quotes from the hidden parts of the values in `root`. */
export function maskCibQuotations(root: XmlElement, message: string): string {
  return replaceHiddenTexts(message, cibHiddenTexts(root, message));
}

/** Returns a function that also masks every occurrence of a recognized secret, and reduces all URLs. */
export function cibMessageMasker(
  root: XmlElement,
  privateNames: readonly string[] = [],
): (message: string) => string {
  const secrets = cibSecretValues(root, privateNames);
  return (message) => harmlessUrls(redactSecretValues(maskCibQuotations(root, message), secrets));
}
