/** Finds XML attributes that the cluster ignores because they are misspelled or belong to another version. */
import { nearestWord, ownValue } from '@holdfast/base';
import type { CibFault } from '../fault.ts';
import { verifyObjectsOnce } from './once.ts';
import { childElements, firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

const words = (text: string): readonly string[] => text.split(' ').filter((word) => word !== '');

const ROOT = [
  'validate-with crm_feature_set admin_epoch epoch num_updates have-quorum dc-uuid no-quorum-panic',
  'cib-last-written update-origin update-client update-user execution-date',
  'remote-tls-port remote-clear-port',
  // Holdfast's own attributes
  'lineage changes-at-risk unconfirmed-commits confirm-until',
];
const CONTAINER =
  'image replicas replicas-per-host promoted-max masters run-command network options';
const DATE_PARTS =
  'seconds minutes hours monthdays weekdays yeardays months weeks years weekyears moon';

/** The known attributes of each element. Those of an `<op>` are options and are checked separately. */
const KNOWN: Readonly<Record<string, readonly string[]>> = {
  cib: ROOT.flatMap(words),
  cluster_property_set: ['score'],
  instance_attributes: ['score'],
  meta_attributes: ['score'],
  utilization: ['score'],
  nvpair: words('name value'),
  node: words('uname type score'),
  primitive: words('class provider type template'),
  template: words('class provider type'),
  group: [],
  clone: [],
  master: [],
  bundle: [],
  docker: words(CONTAINER),
  podman: words(CONTAINER),
  rkt: words(CONTAINER),
  network: words('ip-range-start control-port host-interface host-netmask add-host'),
  'port-mapping': words('port internal-port range'),
  'storage-mapping': words('source-dir source-dir-root target-dir options'),
  rsc_location: words('rsc rsc-pattern role node score resource-discovery'),
  rsc_colocation: words('rsc with-rsc rsc-role with-rsc-role score node-attribute influence'),
  rsc_order: words('first then first-action then-action kind score symmetrical require-all'),
  rsc_ticket: words('rsc rsc-role ticket loss-policy'),
  resource_set: words('sequential require-all ordering action role score kind'),
  rule: words('role score score-attribute boolean-op'),
  expression: words('attribute operation value type value-source'),
  date_expression: words('operation start end'),
  date_spec: words(DATE_PARTS),
  duration: words(DATE_PARTS),
  op_expression: words('name interval'),
  rsc_expression: words('class provider type'),
  'fencing-level': words('target target-pattern target-attribute target-value index devices'),
  tag: [],
  alert: ['path'],
  recipient: ['value'],
  attribute: ['name'],
};

/** Attributes that are allowed on any element. Some are meaningless leftovers from old tools. */
const ANYWHERE = /^(crm-debug-origin|xmlns|xml(ns)?:.*)$/;
const IN_CONFIGURATION = /^(id|id-ref|description)$/;

export function verifyAttributeNames(cib: XmlElement): readonly CibFault[] {
  const section = firstChild(cib, 'configuration');
  return section === undefined ? [] : unreadIn(section, undefined);
}

/** Returns a warning for each unknown attribute of one element. `id` names the element in the warning. */
export function unknownAttributes(element: XmlElement, id?: string): readonly CibFault[] {
  const known = ownValue(KNOWN, element.name);
  const common = element.name === 'cib' ? [ANYWHERE] : [ANYWHERE, IN_CONFIGURATION];
  const unread = Object.entries(element.attributes).filter(
    ([name]) => known?.includes(name) === false && !common.some((each) => each.test(name)),
  );
  return unread.map(([attribute, value]): CibFault => {
    const near = nearestWord(attribute, known ?? []);
    const hint = near === undefined ? 'remove it' : `did you mean ${near}?`;
    const what = `the cluster ignores this attribute of <${element.name}>; ${hint}`;
    return { severity: 'warning', element: id ?? element.name, attribute, value, what };
  });
}

const unreadIn = verifyObjectsOnce((element, around): readonly CibFault[] => {
  const id = element.attributes['id'] ?? around;
  return [
    ...unknownAttributes(element, id),
    ...childElements(element).flatMap((child) => unreadIn(child, id)),
  ];
});
