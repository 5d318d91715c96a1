/** Answers other than the CIB, for those who may only read. */
import { isSecretName, redactSecretValues, SECRET_MASK } from '@holdfast/base';
import {
  cibSecretValues,
  formatXml,
  parseXml,
  withAttributes,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';

/** An agent's defaults may be passwords that nobody has changed. */
export function maskMetadataSecrets(xml: string): string {
  const parsed = parseXml(xml);
  // What is no XML tells nobody which of its words is a default.
  return parsed.ok ? formatXml(maskDefaults(parsed.value, false)) : xml;
}

function maskDefaults(element: XmlElement, isSecret: boolean): XmlElement {
  const isInside =
    isSecret || (element.name === 'parameter' && isSecretName(element.attributes['name'] ?? ''));
  const children = element.children.map((child) =>
    child.kind === 'element' ? maskDefaults(child, isInside) : child,
  );
  const hasDefault = isInside && element.attributes['default'] !== undefined;
  return withChildren(
    hasDefault ? withAttributes(element, { default: SECRET_MASK }) : element,
    children,
  );
}

/** An answer whose sentences hold none of the secrets that are in `cib`. Names and single words stay. */
export function redactApiAnswer<Value>(answer: Value, cib: XmlElement): Value {
  const secrets = cibSecretValues(cib);
  const redact = (value: unknown): unknown => {
    if (typeof value === 'string')
      return value.includes(' ') ? redactSecretValues(value, secrets) : value;
    if (Array.isArray(value)) return value.map(redact);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, redact(each)]));
  };
  return secrets.length === 0 ? answer : (redact(answer) as Value);
}
