/** Options that are set to different values under their old and new names, or in two property sets. */
import type { CibFault } from '../fault.ts';
import { optionNames } from '../options/names.ts';
import { childElements, everyElement, firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';
import { verifyPartOnce } from './once.ts';

export function verifyOptionNames(cib: XmlElement): readonly CibFault[] {
  const configuration = firstChild(cib, 'configuration') ?? cib;
  return [
    ...childElements(configuration).flatMap((section) =>
      section.name === 'resources' ? childElements(section).flatMap(checkTree) : checkTree(section),
    ),
    ...checkPropertySets(firstChild(configuration, 'crm_config')),
  ];
}

/** Sets with a rule or a score are meant to override one another. */
function checkPropertySets(section: XmlElement | undefined): readonly CibFault[] {
  const sets = (section === undefined ? [] : childElements(section, 'cluster_property_set')).filter(
    (set) => set.attributes['score'] === undefined && firstChild(set, 'rule') === undefined,
  );
  const first = new Map<string, { readonly set: XmlElement; readonly value: string }>();
  return sets.flatMap((set) =>
    childElements(set, 'nvpair').flatMap(
      ({ attributes: { id = '', name = '', value = '' } }): readonly CibFault[] => {
        const earlier = first.get(name) ?? { set, value };
        first.set(name, earlier);
        if (earlier.set === set || earlier.value === value) return [];
        const what = `is also set to ${earlier.value} in ${earlier.set.attributes['id'] ?? ''}, and only one value takes effect; remove one of them`;
        return [{ severity: 'warning', element: id, attribute: name, value, what }];
      },
    ),
  );
}

const checkTree = verifyPartOnce((root: XmlElement): readonly CibFault[] =>
  [...everyElement(root)].flatMap((parent) =>
    parent.children.length === 0
      ? []
      : ['cluster_property_set', 'meta_attributes'].flatMap((tag) => checkSets(parent, tag)),
  ),
);

function checkSets(parent: XmlElement, setTag: string): readonly CibFault[] {
  const pairs = childElements(parent, setTag).flatMap((set) => childElements(set, 'nvpair'));
  const values = new Map(
    pairs.toReversed().map(({ attributes: { name, value } }) => [name, value]),
  );
  return pairs.flatMap(
    ({ attributes: { id = '', name = '', value = '' } }): readonly CibFault[] => {
      const winner = optionNames(setTag, name).find((each) => values.has(each)) ?? name;
      const effective = values.get(winner) ?? '';
      if (winner === name || effective === value) return [];
      const what = `conflicts with ${winner}=${effective}, which is another name for the same option and takes precedence; remove one of them`;
      return [{ severity: 'warning', element: id, attribute: name, value, what }];
    },
  );
}
