/** Masks secrets in responses other than the CIB, for callers with restricted access. */
import {
  harmlessShellCommand,
  harmlessUrls,
  harmlessValue,
  isSecretName,
  maskSecretsInText,
  SECRET_MASK,
} from '@holdfast/base';
import {
  cibMessageMasker,
  formatXml,
  parseXml,
  privateAgentParameters,
  withAttributes,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';

/** Masks the defaults of secret parameters, which may be passwords that were never changed. */
export function maskMetadataSecrets(xml: string): string {
  const parsed = parseXml(xml);
  // If the metadata is not valid XML, its defaults cannot be identified.
  return parsed.ok
    ? formatXml(maskDefaults(parsed.value, privateAgentParameters(xml), false))
    : xml;
}

function maskDefaults(
  element: XmlElement,
  privateNames: readonly string[],
  isSecret: boolean,
): XmlElement {
  const isInside =
    isSecret ||
    (element.name === 'parameter' && isSecretName(element.attributes['name'] ?? '', privateNames));
  const children = element.children.map((child) =>
    child.kind === 'element' ? maskDefaults(child, privateNames, isInside) : child,
  );
  const hasDefault = isInside && element.attributes['default'] !== undefined;
  return withChildren(
    hasDefault ? withAttributes(element, { default: SECRET_MASK }) : element,
    children,
  );
}

/**
 * Returns the response with the hidden values of `cib` masked in its messages. Names and other single words are left
 * unchanged, unless they are URLs.
 */
export function redactApiAnswer<Value>(
  answer: Value,
  cib: XmlElement,
  privateNames: readonly string[] = [],
): Value {
  const maskMessage = cibMessageMasker(cib, privateNames);
  const redactField = (name: string, value: unknown, owner: object): unknown => {
    if (typeof value !== 'string') return redact(value);
    // A recorded command may contain a secret that is no longer in the configuration.
    if (name === 'words')
      return redact(maskSecretsInText(harmlessShellCommand(value, privateNames), privateNames));
    // The heuristics of the quorum device come from corosync.conf. Unlike a suggested command, each has a name.
    const isHeuristic = name === 'command' && 'name' in owner;
    return redact(isHeuristic ? harmlessValue({ name, value, isParameter: true }) : value);
  };
  const redact = (value: unknown): unknown => {
    if (typeof value === 'string')
      return value.includes(' ') ? maskMessage(value) : harmlessUrls(value);
    if (Array.isArray(value)) return value.map(redact);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(
      Object.entries(value).map(([name, each]) => [name, redactField(name, each, value)]),
    );
  };
  return redact(answer) as Value;
}
