/** Implements `default-timeouts`, which copies the timeouts from an agent's metadata to a primitive. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  childElements,
  firstChild,
  newXmlElement,
  replaceChild,
  withAttributes,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { assignIds } from '../syntax/assign-ids.ts';
import { replaceXmlElement } from './cib-objects.ts';
import { takeDraftIds } from './draft-ids.ts';

type Action = Readonly<Record<string, string>>;

/** Operations that the cluster runs without being configured, and that therefore need an entry for their timeout. */
const IMPLIED = ['start', 'stop', 'promote', 'demote'];
const MIGRATION = ['migrate_to', 'migrate_from'];

/** Sets the timeout of each operation that has none. A timeout that is already configured is kept. */
export function withRecommendedTimeouts(
  cib: XmlElement,
  primitive: XmlElement,
  actions: readonly Action[],
  isMigratable = false,
): Result<XmlElement, string> {
  const old = firstChild(primitive, 'operations');
  const shared = old?.attributes['id-ref'];
  if (shared !== undefined)
    return fail(`the operations are shared as ${shared}; name the resource that defines them`);
  const configured = old ?? newXmlElement('operations');
  const names = childElements(configured, 'op').map(({ attributes }) => attributes['name']);
  const implied = isMigratable && !names.includes('migrate') ? [...IMPLIED, ...MIGRATION] : IMPLIED;
  const added = implied
    .filter((name) => !names.includes(name) && actions.some((action) => action['name'] === name))
    .map((name) => newXmlElement('op', { name, interval: '0s' }));
  const operations = withChildren(
    configured,
    [...configured.children, ...added].map((op) =>
      op.kind === 'element' ? withTimeout(op, actions) : op,
    ),
  );
  const next =
    old === undefined
      ? withChildren(primitive, [...primitive.children, operations])
      : replaceChild(primitive, old, operations);
  return ok(replaceXmlElement(cib, primitive, assignIds(next, takeDraftIds(cib))));
}

function withTimeout(op: XmlElement, actions: readonly Action[]): XmlElement {
  const { name, role, timeout: given } = op.attributes;
  const named = actions.filter((action) => action['name'] === name);
  const timeout = (named.find((action) => action['role'] === role) ?? named[0])?.['timeout'];
  return given !== undefined || timeout === undefined ? op : withAttributes(op, { timeout });
}
