/** Formats the parts common to all objects: values, pairs, blocks and rules. */
import { childElements, type XmlElement } from '@holdfast/cib';
import { abbreviateScore } from './scores.ts';

export type ShowOptions = {
  /** IDs that are referenced elsewhere and must therefore be shown. */
  readonly referenced: ReadonlySet<string>;
  /**
   * The defaults section that a bare set of meta-attributes belongs to. This cannot be determined from the element
   * itself.
   */
  readonly section?: 'rsc_defaults' | 'op_defaults' | undefined;
};

/** Quotes a value if the shell would split it, or if it is conventionally shown in quotes. */
export function quoteValue(value: string): string {
  if (/^[\p{L}\p{N}._-]+$/u.test(value)) return value;
  return `"${value.replace(/[\\"]/g, '\\$&')}"`;
}

/** Quotes a standalone word, such as `#uname` or a date, only if necessary. */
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

/** Formats the contents of a block: its ID if referenced, score, rules and pairs. */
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

/** Formats each block of the given kinds as one part of an object, such as `meta a=b c=d`. */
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
  const { operation = '', attribute = '', type, value, 'value-source': source } = term.attributes;
  if (value === undefined) return `${operation} ${quoteWord(attribute)}`;
  const comparison = type === undefined ? operation : `${type}:${operation}`;
  const compared = source === undefined ? value : `${source}{${value}}`;
  return `${quoteWord(attribute)} ${comparison} ${compared === '' ? '""' : quoteWord(compared)}`;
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
