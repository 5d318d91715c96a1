/** Describes a ban that results from a hold. */
import { HOLD_PREFIX, type ResourceHold } from '@holdfast/status';
import { type DecisionCause, ruleCause } from './cause.ts';

export function holdCause({ resource, node, reason }: ResourceHold): DecisionCause {
  const name = `${HOLD_PREFIX}${resource.xmlId}`;
  return {
    ...ruleCause(reason, name, resource.xmlId),
    kind: 'attribute',
    removals: [{ kind: 'node-attribute', node: node.name, name }],
  };
}
