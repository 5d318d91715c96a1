/** Pieces that every shown object is made of: values, pairs, blocks, rules. */
import { childElements, type XmlElement } from '@holdfast/cib';
import { abbreviateScore } from './scores.ts';

export type ShowOptions = {
  /** Ids that something refers to: those must be spelt out. */
  readonly referenced: ReadonlySet<string>;
  /** Which defaults a bare set of meta-attributes is: they look the same. */
  readonly section?: 'rsc_defaults' | 'op_defaults' | undefined;
};

/** Quoted where the shell would take it apart, and where people expect to see it quoted. */
export function quoteValue(value: string): string {
  if (/^[\p{L}\p{N}._-]+$/u.test(value)) return value;
  return `"${value.replace(/[\\"]/g, '\\$&')}"`;
}

/** A word that stands alone: attributes like `#uname`, dates. Quoted only where it must be. */
export function quoteWord(value: string): string {
  return /^[^\s"'\\]+$/.test(value) ? value : quoteValue(value);
}

export function formatNameValue(name: string, value: string): string {
  return `${name}=${value === '' ? '' : quoteValue(value)}`;
}

function showPair(nvpair: XmlElement, { referenced }: ShowOptions): string {
  const { id = '', name, value, 'id-ref': reference } = nvpair.attributes;
  if (reference !== undefined) return `@${reference}${name === undefined ? '' : `:${name}`}`;
  if (name === undefined) return '';
  if (value === undefined) return name;
  const shown = formatNameValue(name, value);
  return referenced.has(id) ? `$${id}:${shown}` : shown;
}

/** The inside of a block: id where it matters, score, rules, pairs. */
export function showAttributeSet(set: XmlElement, options: ShowOptions): readonly string[] {
  const { id = '', score, 'id-ref': reference } = set.attributes;
  if (reference !== undefined) return [`$id-ref=${reference}`];
  return [
    ...(options.referenced.has(id) ? [`$id=${id}`] : []),
    ...(score === undefined ? [] : [`${abbreviateScore(score)}:`]),
    ...childElements(set, 'rule').map((rule) => showRule(rule, options)),
    ...childElements(set, 'nvpair').map((each) => showPair(each, options)),
  ];
}

/** `meta a=b c=d`, one part of an object for every block of this kind. */
export function showShellBlocks(
  object: XmlElement,
  kinds: Readonly<Record<string, string>>,
  options: ShowOptions,
): readonly string[] {
  return childElements(object).flatMap((child) => {
    const keyword = Object.keys(kinds).find((each) => kinds[each] === child.name);
    return keyword === undefined ? [] : [[keyword, ...showAttributeSet(child, options)].join(' ')];
  });
}

export function showDescription(object: XmlElement): readonly string[] {
  const text = object.attributes['description'];
  return text === undefined ? [] : [formatNameValue('description', text)];
}

export function showRule(rule: XmlElement, { referenced }: ShowOptions): string {
  const { id = '', role, score, 'id-ref': reference } = rule.attributes;
  if (reference !== undefined) return `rule $id-ref=${reference}`;
  const label = score === undefined ? rule.attributes['score-attribute'] : abbreviateScore(score);
  const terms = childElements(rule).map(showTerm);
  return [
    'rule',
    ...(referenced.has(id) ? [`$id=${id}`] : []),
    ...(role === undefined ? [] : [`$role=${role}`]),
    ...(label === undefined || label === 'inf' ? [] : [`${label}:`]),
    terms.join(` ${rule.attributes['boolean-op'] ?? 'and'} `),
  ].join(' ');
}

function showTerm(term: XmlElement): string {
  if (term.name === 'date_expression') return showDate(term);
  const { operation = '', attribute = '', type, value } = term.attributes;
  if (value === undefined) return `${operation} ${quoteWord(attribute)}`;
  const comparison = type === undefined ? operation : `${type}:${operation}`;
  return `${quoteWord(attribute)} ${comparison} ${value === '' ? '""' : quoteWord(value)}`;
}

function showDate(term: XmlElement): string {
  const { operation = '', start, end } = term.attributes;
  const [inside] = childElements(term);
  const units = Object.entries(inside?.attributes ?? {})
    .filter(([name]) => name !== 'id')
    .map(([name, value]) => `${name}=${quoteWord(value)}`);
  switch (operation) {
    case 'lt':
      return `date lt ${quoteWord(end ?? '')}`;
    case 'gt':
      return `date gt ${quoteWord(start ?? '')}`;
    case 'date_spec':
      return ['date spec', ...units].join(' ');
    default:
      return [
        'date in',
        ...(start === undefined ? [] : [`start=${quoteWord(start)}`]),
        ...(end === undefined ? [] : [`end=${quoteWord(end)}`]),
        ...units,
      ].join(' ');
  }
}
