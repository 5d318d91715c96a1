/** Reads transient attributes from a test cluster. */
import { nodeName } from '@holdfast/base';
import type { newestAttribute } from '@holdfast/attributes';
import type { attributesHere } from '@holdfast/controller';
import type { Host } from './cluster.js';

/** Returns the values of the attribute on `a` and `b` that the scheduler would see, according to the given host. */
export function counted({ machine }: Host, name: string): readonly (string | undefined)[] {
  const { nodes } = machine.controller.replica;
  return ['a', 'b'].map((node) => nodes.get(nodeName(node))?.transientAttributes[name]);
}

export function valuesOf(
  nodes: ReturnType<typeof attributesHere>['nodes'],
  name: string,
): Parameters<typeof newestAttribute>[0] {
  const found = nodes.get(nodeName(name));
  if (found === undefined) throw new Error(`there is no ${name}`);
  return found;
}
