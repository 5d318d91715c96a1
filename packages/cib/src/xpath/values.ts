/** The four XPath value types and the conversions between them. */
import { chargeXPathText, xpathStringValue, type XmlDocument } from './document.ts';

/** An XPath value. A list is a node set, in document order and without duplicates. */
export type XPathValue = number | string | boolean | readonly number[];

export function isXPathNodeSet(value: XPathValue): value is readonly number[] {
  return typeof value === 'object';
}

export function xpathValueToText(document: XmlDocument, value: XPathValue): string {
  if (typeof value === 'string') return chargeXPathText(document, value);
  if (!isXPathNodeSet(value)) return Object.is(value, -0) ? '0' : String(value);
  const [first] = value;
  return first === undefined ? '' : xpathStringValue(document, first);
}

export function xpathValueToNumber(document: XmlDocument, value: XPathValue): number {
  if (typeof value === 'number') return value;
  if (typeof value === 'boolean') return value ? 1 : 0;
  const text = xpathValueToText(document, value).trim();
  return /^-?(?:\d+(?:\.\d*)?|\.\d+)$/.test(text) ? Number(text) : NaN;
}

export function xpathValueToBoolean(value: XPathValue): boolean {
  return isXPathNodeSet(value) ? value.length > 0 : Boolean(value);
}

type Comparison = '=' | '!=' | '<' | '<=' | '>' | '>=';

/** Compares two values. A comparison with a node set is true if it is true for any of its nodes. */
export function compareXPathValues(
  document: XmlDocument,
  operator: Comparison,
  left: XPathValue,
  right: XPathValue,
): boolean {
  if (isXPathNodeSet(left) && typeof right !== 'boolean') {
    return left.some((each) =>
      compareXPathValues(document, operator, xpathStringValue(document, each), right),
    );
  }
  if (isXPathNodeSet(right) && typeof left !== 'boolean') {
    return right.some((each) =>
      compareXPathValues(document, operator, left, xpathStringValue(document, each)),
    );
  }
  if (operator === '=') return areEqual(document, left, right);
  if (operator === '!=') return !areEqual(document, left, right);
  return isInOrder(operator, numberOf(document, left), numberOf(document, right));
}

/** Converts an operand to a number. A node set that is compared with a boolean is converted to a boolean first. */
function numberOf(document: XmlDocument, value: XPathValue): number {
  return xpathValueToNumber(document, isXPathNodeSet(value) ? xpathValueToBoolean(value) : value);
}

function areEqual(document: XmlDocument, left: XPathValue, right: XPathValue): boolean {
  if (typeof left === 'boolean' || typeof right === 'boolean') {
    return xpathValueToBoolean(left) === xpathValueToBoolean(right);
  }
  if (typeof left === 'number' || typeof right === 'number') {
    return xpathValueToNumber(document, left) === xpathValueToNumber(document, right);
  }
  return xpathValueToText(document, left) === xpathValueToText(document, right);
}

function isInOrder(operator: '<' | '<=' | '>' | '>=', left: number, right: number): boolean {
  switch (operator) {
    case '<':
      return left < right;
    case '<=':
      return left <= right;
    case '>':
      return left > right;
    case '>=':
      return left >= right;
  }
}
