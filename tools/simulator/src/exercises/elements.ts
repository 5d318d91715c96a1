/** The resources and constraints that exercises add. Their IDs begin with `x-`, which no design may use. */
import { newXmlElement, setCibClusterProperty, type XmlElement } from '@holdfast/cib';
import type { Host, OwnershipLimit } from '@holdfast/world';
import { nvSet, operations } from '../cluster/cib.ts';
import { type CibEdit, putObject, setResourceValue } from '../steps/cib-edits.ts';

export type Values = Readonly<Record<string, string>>;

export const [A, B, C, FREE, INSTANCE, CLONE] = [
  'x-a',
  'x-b',
  'x-c',
  'x-free',
  'x-instance',
  'x-clone',
];
export const NON_ASCII = 'x-büro';
export const EXERCISE_PRIMITIVES: readonly string[] = [A, B, C, FREE, INSTANCE, NON_ASCII];
export const INSTANCE_LIMIT: OwnershipLimit = { active: Infinity, promoted: 1 };
export const SERVICE_AGENT = { class: 'ocf', provider: 'holdfast', type: 'service' };
export const MONITOR_MS = 5000;
export const MONITOR = { name: 'monitor', interval: `${MONITOR_MS}ms` };
/** An operation that an exercise holds must not time out. */
export const PATIENT: readonly Values[] = ['start', 'stop', 'promote', 'demote'].map((name) => ({
  name,
  timeout: '600s',
}));

type ServiceOptions = {
  readonly meta?: Values;
  readonly agent?: Values;
  readonly ops?: readonly Values[];
};

export function service(
  id: string,
  { meta = {}, agent = SERVICE_AGENT, ops = [MONITOR, ...PATIENT] }: ServiceOptions = {},
): XmlElement {
  return newXmlElement('primitive', { id, ...agent }, [
    ...nvSet('meta_attributes', `${id}-meta`, meta),
    operations(id, ops),
  ]);
}

export function clone(meta: Values): XmlElement {
  return newXmlElement('clone', { id: CLONE }, [
    ...nvSet('meta_attributes', `${CLONE}-meta`, meta),
    service(INSTANCE),
  ]);
}

/** Adds or replaces an element in the section to which it belongs. */
export function put(element: XmlElement): CibEdit {
  const {
    name,
    attributes: { id = '' },
  } = element;
  if (name === 'tag') return putObject('tags', id, element);
  if (name === 'fencing-level') return putObject('fencing-topology', id, element);
  return putObject(name.startsWith('rsc_') ? 'constraints' : 'resources', id, element);
}

export function prefer(rsc: string, { name: node }: Host, options: Values = {}): CibEdit {
  return put(
    newXmlElement('rsc_location', { id: `${rsc}-place`, rsc, node, score: '5000', ...options }),
  );
}

export function property(name: string, value: string): CibEdit {
  return (cib) => setCibClusterProperty(cib, name, value);
}

export function targetRole(id: string, role: string | null): CibEdit {
  return setResourceValue(id, 'meta_attributes', 'target-role', role);
}

export function fenceDevice(
  id: string,
  type: string,
  parameters: Values,
  meta: Values = {},
): XmlElement {
  return newXmlElement('primitive', { id, class: 'stonith', type }, [
    ...nvSet('instance_attributes', `${id}-parameters`, parameters),
    ...nvSet('meta_attributes', `${id}-meta`, meta),
  ]);
}
