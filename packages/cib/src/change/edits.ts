/** Small configuration edits that the cluster makes itself. Each returns a new tree. */
import type { NodeName } from '@holdfast/base';
import { cibElementId } from './element-id.ts';
import { unifyOptionName } from '../options/names.ts';
import {
  changeChild,
  childElements,
  newXmlElement,
  firstChild,
  replaceChild,
  withAttributes,
  withChildren,
} from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

/** Returns the CIB of an unconfigured cluster. */
export function emptyCib(): XmlElement {
  return newXmlElement(
    'cib',
    {
      crm_feature_set: '3.19.0',
      'validate-with': 'pacemaker-3.9',
      admin_epoch: '0',
      epoch: '0',
      num_updates: '0',
    },
    [
      newXmlElement('configuration', {}, [
        newXmlElement('crm_config'),
        newXmlElement('nodes'),
        newXmlElement('resources'),
        newXmlElement('constraints'),
      ]),
      newXmlElement('status'),
    ],
  );
}

export function changeSection(
  cib: XmlElement,
  section: string,
  change: (section: XmlElement) => XmlElement,
): XmlElement {
  return changeChild(cib, 'configuration', (configuration) =>
    changeChild(configuration, section, change),
  );
}

/** Returns `cib` with a `<node>` entry for this node, or the same tree if the entry already exists. */
export function ensureCibNodeEntry(
  cib: XmlElement,
  node: { readonly id: string; readonly name: NodeName },
): XmlElement {
  const nodes = firstChild(firstChild(cib, 'configuration'), 'nodes');
  const found =
    nodes === undefined
      ? undefined
      : childElements(nodes, 'node').find((each) => each.attributes['uname'] === node.name);
  if (found?.attributes['id'] === node.id) return cib;
  return changeSection(cib, 'nodes', (section) =>
    found === undefined
      ? withChildren(section, [
          ...section.children,
          newXmlElement('node', { id: node.id, uname: node.name }),
        ])
      : replaceChild(section, found, withAttributes(found, { id: node.id })),
  );
}

/**
 * Sets a permanent node attribute, or removes it if the value is null. Like Pacemaker, this uses the attribute set
 * `nodes-<id>`.
 */
export function setNodeAttribute(
  cib: XmlElement,
  what: {
    readonly node: NodeName;
    readonly id: string;
    readonly name: string;
    readonly value: string | null;
  },
): XmlElement {
  const withNode = ensureCibNodeEntry(cib, { id: what.id, name: what.node });
  return changeSection(withNode, 'nodes', (section) => {
    const entry = childElements(section, 'node').find(
      (each) => each.attributes['uname'] === what.node,
    );
    if (entry === undefined) return section;
    return replaceChild(
      section,
      entry,
      setNvPair(entry, 'instance_attributes', `nodes-${what.id}`, what),
    );
  });
}

/** Sets a cluster property in `cib-bootstrap-options`, or removes it if the value is null. */
export function setCibClusterProperty(
  cib: XmlElement,
  name: string,
  value: string | null,
): XmlElement {
  return changeSection(cib, 'crm_config', (section) =>
    setNvPair(section, 'cluster_property_set', 'cib-bootstrap-options', { name, value }),
  );
}

/**
 * Sets or removes one `<nvpair>` under `owner`. An existing pair is updated in place, under any of the option's
 * names. Otherwise the pair is appended to the set `wantedSetId`, which is created if necessary and removed with its
 * last pair.
 */
export function setNvPair(
  owner: XmlElement,
  setTag: string,
  wantedSetId: string,
  pair: { readonly name: string; readonly value: string | null },
): XmlElement {
  const parent = unifyOptionName(owner, setTag, pair.name);
  const setId = cibElementId(wantedSetId);
  const sets = childElements(parent, setTag);
  const holders = sets.filter((set) =>
    childElements(set, 'nvpair').some((each) => each.attributes['name'] === pair.name),
  );
  // Prefer a set without a rule, because a set with a rule applies only conditionally.
  const holder = holders.find((set) => firstChild(set, 'rule') === undefined) ?? holders[0];
  const set = holder ?? sets.find((each) => each.attributes['id'] === setId);
  const { value } = pair;
  if (set === undefined) {
    if (value === null) return parent;
    const made = newXmlElement(setTag, { id: setId }, [nvpair(setId, pair.name, value)]);
    return withChildren(parent, [...parent.children, made]);
  }
  const found = childElements(set, 'nvpair').find((each) => each.attributes['name'] === pair.name);
  if (value === null) {
    if (found === undefined) return parent;
    const rest = set.children.filter((child) => child !== found);
    return rest.length === 0 && set.attributes['id'] === setId
      ? withChildren(
          parent,
          parent.children.filter((child) => child !== set),
        )
      : replaceChild(parent, set, withChildren(set, rest));
  }
  const changed =
    found === undefined
      ? withChildren(set, [
          ...set.children,
          nvpair(set.attributes['id'] ?? setId, pair.name, value),
        ])
      : replaceChild(set, found, withAttributes(found, { value }));
  return replaceChild(parent, set, changed);
}

function nvpair(setId: string, name: string, value: string): XmlElement {
  return newXmlElement('nvpair', { id: cibElementId(`${setId}-${name}`), name, value });
}
