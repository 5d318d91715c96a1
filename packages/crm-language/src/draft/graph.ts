/**
 * Renders the configuration as a Graphviz graph of resources, their groups and clones, and the constraints between
 * them.
 */
import { childElements, type XmlElement } from '@holdfast/cib';
import { abbreviateScore } from '../syntax/scores.ts';
import { isCrmResourceElement } from '../syntax/resource-elements.ts';
import { cibSectionElements } from './cib-objects.ts';

export function crmConfigurationGraph(cib: XmlElement): string {
  const resources = cibSectionElements(cib, 'resources').filter(isCrmResourceElement);
  return [
    'digraph configuration {',
    '  compound=true;',
    ...resources.flatMap((resource) => resourceLines(resource, '  ')),
    ...cibSectionElements(cib, 'constraints').flatMap(constraintLines),
    '}',
    '',
  ].join('\n');
}

function quote(text: string): string {
  return `"${text.replace(/["\\]/g, '\\$&')}"`;
}

/**
 * Renders a resource. A collective resource becomes a subgraph around its members, plus its own graph node for
 * constraints to point to.
 */
function resourceLines(resource: XmlElement, indent: string): readonly string[] {
  const { id = '', type } = resource.attributes;
  const members = childElements(resource).filter(isCrmResourceElement);
  const label = type === undefined ? `${resource.name} ${id}` : `${id}\\n${type}`;
  const own = `${indent}${quote(id)} [label=${quote(label).replace('\\\\n', '\\n')}];`;
  if (members.length === 0) return [own];
  const inside = members.flatMap((member) => resourceLines(member, `${indent}  `));
  return [`${indent}subgraph ${quote(`cluster_${id}`)} {`, `  ${own}`, ...inside, `${indent}}`];
}

function constraintLines(constraint: XmlElement): readonly string[] {
  const { attributes, name } = constraint;
  const { score = '', rsc = '', node } = attributes;
  const sets = childElements(constraint, 'resource_set').flatMap((set) =>
    childElements(set, 'resource_ref').map(({ attributes: { id = '' } }) => id),
  );
  const edge = (from: string, to: string, style: string): string =>
    `  ${quote(from)} -> ${quote(to)} [${style}];`;
  const chain = (style: string): readonly string[] =>
    sets.slice(1).map((id, index) => edge(sets[index] ?? '', id, style));
  const label = quote(abbreviateScore(score));
  switch (name) {
    case 'rsc_order': {
      const style = `label=${quote(attributes['kind'] ?? 'Mandatory')}`;
      return [...pair(attributes['first'], attributes['then'], style, edge), ...chain(style)];
    }
    case 'rsc_colocation': {
      const style = `style=dashed, label=${label}`;
      return [...pair(rsc, attributes['with-rsc'], style, edge), ...chain(style)];
    }
    case 'rsc_location':
      return pair(rsc, node, `style=dotted, label=${label}`, edge);
    default:
      return [];
  }
}

function pair(
  from: string | undefined,
  to: string | undefined,
  style: string,
  edge: (from: string, to: string, style: string) => string,
): readonly string[] {
  return from === undefined || from === '' || to === undefined ? [] : [edge(from, to, style)];
}
