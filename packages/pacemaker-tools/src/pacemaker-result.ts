/** The envelope that all tools put around their `--output-as=xml` output. */
import { formatXml, newXmlElement, type XmlElement } from '@holdfast/cib';
import type { ToolCall, ToolResult } from './call.ts';
import { toolExitCodeWords } from './exit-codes.ts';

const API_VERSION = '2.42';

export function xmlResult(
  { program, words }: Pick<ToolCall, 'program' | 'words'>,
  children: readonly XmlElement[],
  end: { readonly code: number; readonly errors?: readonly string[] } = { code: 0 },
): ToolResult {
  const { code, errors = [] } = end;
  const lines = errors.map((text) => xmlTextElement('error', text));
  const told = lines.length === 0 ? [] : [newXmlElement('errors', {}, lines)];
  const status = newXmlElement(
    'status',
    { code: String(code), message: toolExitCodeWords(code) },
    told,
  );
  const request = [program, ...words].join(' ');
  const attributes = { 'api-version': API_VERSION, request };
  const root = newXmlElement('pacemaker-result', attributes, [...children, status]);
  return { code, stdout: formatXml(root), stderr: '', isFormatted: true };
}

/** Returns an element that contains only text. */
export function xmlTextElement(
  name: string,
  text: string,
  attributes: XmlElement['attributes'] = {},
): XmlElement {
  return newXmlElement(name, attributes, [{ kind: 'text', text }]);
}
