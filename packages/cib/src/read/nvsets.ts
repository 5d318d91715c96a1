/** Reads sets of name-value pairs and their rules. */
import { appendItem, ZERO_SCORE } from '@holdfast/base';
import type { NvPair, NvSet, Rule, RuleExpression } from '../model/model.ts';
import { resolveIdRef, attributeFault, type ReadContext, readScoreAttribute } from './context.ts';
import { childElements } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

/** A shared empty list, because most elements have no sets. */
const NO_SETS: readonly NvSet[] = [];

/** Returns all sets with the given tag under `parent`, in document order and with references resolved. */
export function readNvSets(
  context: ReadContext,
  parent: XmlElement | undefined,
  tag: string,
): readonly NvSet[] {
  let sets = NO_SETS;
  if (parent === undefined) return sets;
  for (const child of childElements(parent, tag)) {
    const target = resolveIdRef(context, child);
    if (target !== undefined) sets = appendItem(sets, readNvSet(context, target));
  }
  return sets;
}

function readNvSet(context: ReadContext, set: XmlElement): NvSet {
  const rules = childElements(set, 'rule');
  const [rule] = rules;
  if (rules.length > 1) {
    context.faults.push(
      attributeFault(set, '', 'has several top-level rules; only the first is used'),
    );
  }
  return {
    id: set.attributes['id'] ?? '',
    score: readScoreAttribute(context, set, 'score') ?? ZERO_SCORE,
    rule: rule === undefined ? undefined : (readRule(context, rule) ?? NEVER),
    pairs: readPairs(context, set),
  };
}

/** A placeholder for an invalid rule. Never matching is safer than always matching. */
const NEVER: Rule = {
  id: '',
  booleanOp: 'and',
  role: undefined,
  score: undefined,
  scoreAttribute: undefined,
  expressions: [{ kind: 'unreadable' }],
};

function readPairs(context: ReadContext, set: XmlElement): readonly NvPair[] {
  const holder = childElements(set, 'attributes')[0] ?? set;
  let pairs: readonly NvPair[] = [];
  for (const child of childElements(holder, 'nvpair')) {
    const target = resolveIdRef(context, child);
    if (target === undefined) continue;
    const name = child.attributes['name'] ?? target.attributes['name'];
    const { id = '', value } = target.attributes;
    if (name === undefined) context.faults.push(attributeFault(child, 'name', 'is missing'));
    // A pair without a value is ignored (A0.13).
    if (name !== undefined && value !== undefined) pairs = appendItem(pairs, { id, name, value });
  }
  return pairs;
}

/**
 * Maximum number of conditions in a rule, including those in referenced rules. The limit prevents circular references
 * from being expanded indefinitely.
 */
const CONDITIONS_MAX = 1000;

type Budget = { conditionsLeft: number };

/** Returns the rule with references resolved. If it cannot be read, records an error and returns undefined. */
export function readRule(
  context: ReadContext,
  element: XmlElement,
  budget: Budget = { conditionsLeft: CONDITIONS_MAX },
): Rule | undefined {
  const rule = resolveIdRef(context, element);
  if (rule === undefined) return undefined;
  const booleanOp = rule.attributes['boolean-op'] ?? 'and';
  const isKnown = booleanOp === 'and' || booleanOp === 'or';
  if (!isKnown) context.faults.push(attributeFault(rule, 'boolean-op', 'expected "and" or "or"'));
  return {
    id: rule.attributes['id'] ?? '',
    booleanOp: booleanOp === 'or' ? 'or' : 'and',
    role: rule.attributes['role'],
    score: rule.attributes['score'],
    scoreAttribute: rule.attributes['score-attribute'],
    expressions: isKnown
      ? childElements(rule).map((child) => readExpression(context, child, budget))
      : [{ kind: 'unreadable' }],
  };
}

function readExpression(context: ReadContext, element: XmlElement, budget: Budget): RuleExpression {
  const { attributes } = element;
  budget.conditionsLeft -= 1;
  if (budget.conditionsLeft <= 0) {
    if (budget.conditionsLeft === 0) {
      context.faults.push(attributeFault(element, '', 'the rule is circular or too long'));
    }
    return { kind: 'unreadable' };
  }
  switch (element.name) {
    case 'rule': {
      const rule = readRule(context, element, budget);
      return rule === undefined ? { kind: 'unreadable' } : { kind: 'rule', rule };
    }
    case 'expression':
      return {
        kind: 'attribute',
        attribute: attributes['attribute'] ?? '',
        operation: attributes['operation'] ?? '',
        value: attributes['value'],
        type: attributes['type'],
        valueSource: attributes['value-source'],
      };
    case 'date_expression':
      // The time zone is defined elsewhere in the document, so the enclosing object must not be cached.
      context.references += 1;
      return {
        kind: 'date',
        element,
        ...(context.timeZone !== undefined && { timeZone: context.timeZone }),
      };
    case 'op_expression':
      return { kind: 'op', name: attributes['name'] ?? '', interval: attributes['interval'] };
    case 'rsc_expression':
      return {
        kind: 'resource',
        class: attributes['class'],
        provider: attributes['provider'],
        type: attributes['type'],
      };
    default:
      context.faults.push(attributeFault(element, '', `<${element.name}> is not valid in a rule`));
      return { kind: 'unreadable' };
  }
}
