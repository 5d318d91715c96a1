/** The syntax tree of XPath 1.0. Variables and namespaces are omitted, because CIBs use neither. */

export type XPathAxis =
  | 'ancestor'
  | 'ancestor-or-self'
  | 'attribute'
  | 'child'
  | 'descendant'
  | 'descendant-or-self'
  | 'following'
  | 'following-sibling'
  | 'parent'
  | 'preceding'
  | 'preceding-sibling'
  | 'self';

export const XPATH_AXES: ReadonlySet<string> = new Set<XPathAxis>([
  'ancestor',
  'ancestor-or-self',
  'attribute',
  'child',
  'descendant',
  'descendant-or-self',
  'following',
  'following-sibling',
  'parent',
  'preceding',
  'preceding-sibling',
  'self',
]);

export type XPathNodeTest =
  | { readonly kind: 'name'; readonly name: string }
  /** `*`, which matches every element, or every attribute on the attribute axis. */
  | { readonly kind: 'any-name' }
  | { readonly kind: 'type'; readonly type: 'node' | 'text' | 'comment' };

export type XPathStep = {
  readonly axis: XPathAxis;
  readonly test: XPathNodeTest;
  readonly predicates: readonly XPathExpression[];
};

export type XPathBinaryOperator =
  | 'or'
  | 'and'
  | '='
  | '!='
  | '<'
  | '<='
  | '>'
  | '>='
  | '+'
  | '-'
  | '*'
  | 'div'
  | 'mod'
  | '|';

export type XPathExpression =
  | { readonly kind: 'number'; readonly value: number }
  | { readonly kind: 'string'; readonly value: string }
  | { readonly kind: 'negate'; readonly of: XPathExpression }
  | {
      readonly kind: 'binary';
      readonly operator: XPathBinaryOperator;
      readonly left: XPathExpression;
      readonly right: XPathExpression;
    }
  | { readonly kind: 'call'; readonly name: string; readonly values: readonly XPathExpression[] }
  | {
      readonly kind: 'filter';
      readonly of: XPathExpression;
      readonly predicates: readonly XPathExpression[];
    }
  | {
      readonly kind: 'path';
      readonly from: 'root' | 'here' | XPathExpression;
      readonly steps: readonly XPathStep[];
    };
