/**
 * Finds the parameters that an agent's metadata declares as private, and determines which agents' metadata must be
 * read.
 */
import { parseBoolean } from '../model/literals.ts';
import { parseXml } from '../xml/parse.ts';
import { childElements, everyElement, firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

/** Returns the names of the parameters with `private="1"`, including their old names. */
export function privateAgentParameters(metadata: string | undefined): readonly string[] {
  if (metadata?.includes('private') !== true) return [];
  const parsed = parseXml(metadata.replace(/<!DOCTYPE[^>]*>/, ''));
  const list = parsed.ok ? firstChild(parsed.value, 'parameters') : undefined;
  const parameters = list === undefined ? [] : childElements(list, 'parameter');
  const marked = parameters
    .filter(({ attributes }) => parseBoolean(attributes['private']) === true)
    .map(({ attributes }) => attributes['name'] ?? '');
  const names = parameters.map(namesOf).filter((all) => all.some((name) => marked.includes(name)));
  return [...new Set(names.flat())];
}

function namesOf(parameter: XmlElement): readonly string[] {
  const { name = '', obsoletes = '' } = parameter.attributes;
  const successor = firstChild(firstChild(parameter, 'deprecated'), 'replaced-with');
  const names = [name, ...obsoletes.split(/[\s,]+/), successor?.attributes['name'] ?? ''];
  return names.filter((each) => each !== '');
}

type AgentParameters = ReadonlyMap<string, ReadonlySet<string>>;

const known = new WeakMap<XmlElement, AgentParameters>();

/** Returns each OCF and fence agent that has parameters in `cib`, with the names of those parameters. */
export function cibAgentParameters(cib: XmlElement): AgentParameters {
  const resources = firstChild(firstChild(cib, 'configuration'), 'resources');
  if (resources === undefined) return new Map();
  const found = known.get(resources) ?? collect(resources);
  known.set(resources, found);
  return found;
}

function collect(resources: XmlElement): AgentParameters {
  const byId = new Map([...everyElement(resources)].map((each) => [each.attributes['id'], each]));
  const resolve = (element: XmlElement, reference: string): XmlElement => {
    const id = element.attributes[reference];
    return (id === undefined ? undefined : byId.get(id)) ?? element;
  };
  const found = new Map<string, Set<string>>();
  const visit = (element: XmlElement, inherited: readonly string[]): void => {
    const own = childElements(element, 'instance_attributes')
      .flatMap((set) => childElements(resolve(set, 'id-ref'), 'nvpair'))
      .map((pair) => pair.attributes['name'] ?? resolve(pair, 'id-ref').attributes['name'] ?? '');
    const names = [...inherited, ...own];
    const agent = agentOf(resolve(element, 'template'));
    if (agent !== undefined && names.length > 0)
      found.set(agent, new Set([...(found.get(agent) ?? []), ...names]));
    for (const child of childElements(element)) if (RESOURCE.test(child.name)) visit(child, names);
  };
  visit(resources, []);
  return found;
}

const RESOURCE = /^(primitive|template|group|clone|master|bundle)$/;

function agentOf({ attributes }: XmlElement): string | undefined {
  const { class: standard, provider = '', type = '' } = attributes;
  if (standard === 'ocf') return `ocf:${provider}:${type}`;
  return standard === 'stonith' ? `stonith:${type}` : undefined;
}
