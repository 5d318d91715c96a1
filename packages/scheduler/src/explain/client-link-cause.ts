/** Describes a ban that results from `follow-link`. */
import {
  CLIENT_LINK_PREFIX,
  clientLinkState,
  type ClusterNode,
  type ClusterResource,
} from '@holdfast/status';
import { type DecisionCause, ruleCause } from './cause.ts';

export function clientLinkCause(address: ClusterResource, node: ClusterNode): DecisionCause {
  const name = `${CLIENT_LINK_PREFIX}${address.xmlId}`;
  const rule = clientLinkState(address, node) === 'down' ? 'link-down' : 'link-unsteady';
  return {
    ...ruleCause(rule, name, `${address.xmlId} on ${node.name}`),
    kind: 'attribute',
    removals: [{ kind: 'node-attribute', node: node.name, name }],
  };
}
