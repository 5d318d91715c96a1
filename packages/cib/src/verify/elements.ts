/** Finds misplaced elements, which would otherwise be accepted and silently ignored. */
import type { CibFault } from '../fault.ts';
import { verifyObjectsOnce } from './once.ts';
import { childElements } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

const SETS = ['instance_attributes', 'meta_attributes'];
const PAIRS = ['nvpair', 'rule', 'attributes'];
const CONSTRAINT_PARTS = ['resource_set', 'lifetime'];

/** The allowed children of each element. Rules and ACLs are checked by their own readers. */
const CHILDREN: Readonly<Record<string, readonly string[]>> = {
  configuration: [
    ...['crm_config', 'nodes', 'resources', 'constraints', 'rsc_defaults', 'op_defaults'],
    ...['fencing-topology', 'acls', 'alerts', 'tags'],
  ],
  crm_config: ['cluster_property_set'],
  rsc_defaults: ['meta_attributes'],
  op_defaults: ['meta_attributes'],
  cluster_property_set: PAIRS,
  instance_attributes: PAIRS,
  meta_attributes: PAIRS,
  utilization: PAIRS,
  // Very old configurations wrap the pairs in this element.
  attributes: ['nvpair'],
  nvpair: [],
  resources: ['primitive', 'template', 'group', 'clone', 'master', 'bundle'],
  constraints: ['rsc_location', 'rsc_colocation', 'rsc_order', 'rsc_ticket'],
  nodes: ['node'],
  node: ['instance_attributes', 'utilization'],
  primitive: [...SETS, 'utilization', 'operations'],
  template: [...SETS, 'utilization', 'operations'],
  operations: ['op'],
  op: SETS,
  group: [...SETS, 'primitive'],
  clone: [...SETS, 'primitive', 'group'],
  master: [...SETS, 'primitive', 'group'],
  bundle: [...SETS, 'docker', 'podman', 'rkt', 'network', 'storage', 'primitive'],
  network: ['port-mapping'],
  storage: ['storage-mapping'],
  rsc_location: [...CONSTRAINT_PARTS, 'rule'],
  rsc_colocation: CONSTRAINT_PARTS,
  rsc_order: CONSTRAINT_PARTS,
  rsc_ticket: CONSTRAINT_PARTS,
  resource_set: ['resource_ref'],
  'fencing-topology': ['fencing-level'],
  alerts: ['alert'],
  alert: [...SETS, 'select', 'recipient'],
  recipient: SETS,
  select: ['select_attributes', 'select_fencing', 'select_nodes', 'select_resources'],
  select_attributes: ['attribute'],
  tags: ['tag'],
  tag: ['obj_ref'],
};

/**
 * Returns an error for each misplaced element. `validate-with="none"` disables this check and leaves the
 * responsibility with the author.
 */
export function verifyElements(cib: XmlElement): readonly CibFault[] {
  if (cib.attributes['validate-with'] === 'none') return [];
  return childElements(cib, 'configuration').flatMap((each) => misplacedIn(each, undefined));
}

const misplacedIn = verifyObjectsOnce((parent, around): readonly CibFault[] => {
  if (!Object.hasOwn(CHILDREN, parent.name)) return [];
  const known = CHILDREN[parent.name] ?? [];
  const id = parent.attributes['id'] ?? around;
  return childElements(parent).flatMap((child) =>
    known.includes(child.name)
      ? misplacedIn(child, id)
      : misplaced([parent, id ?? parent.name], child, known),
  );
});

/** Sections whose readers already report unknown children. */
const READ_STRICTLY: ReadonlySet<string> = new Set(['resources', 'constraints']);

function misplaced(
  [parent, element]: readonly [XmlElement, string],
  child: XmlElement,
  known: readonly string[],
): readonly CibFault[] {
  if (READ_STRICTLY.has(parent.name)) return [];
  const place = `<${child.name}> has no effect inside <${parent.name}>`;
  const what =
    known.length === 0
      ? `${place}, which cannot contain elements: remove it`
      : `${place}: expected ${known.join(', ')}`;
  return [{ severity: 'error', element, attribute: '', value: '', what }];
}
