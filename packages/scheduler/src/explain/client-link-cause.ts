/** Describes a ban that results from `follow-link`. */
import {
  CLIENT_LINK_PREFIX,
  clientLinkState,
  type ClusterNode,
  type ClusterResource,
  separationOf,
} from '@holdfast/status';
import { type DecisionCause, ruleCause } from './cause.ts';

export function clientLinkCause(address: ClusterResource, node: ClusterNode): DecisionCause {
  const name = `${CLIENT_LINK_PREFIX}${address.xmlId}`;
  const rule = clientLinkState(address, node) === 'down' ? 'link-down' : 'link-unsteady';
  const separation = separationOf(address, node);
  const reason =
    separation?.kind === 'cut-off'
      ? ` (the gateway ${separation.gateway} responds only to other nodes)`
      : '';
  return {
    ...ruleCause(rule, name, `${address.xmlId} on ${node.name}${reason}`),
    kind: 'attribute',
    removals: [{ kind: 'node-attribute', node: node.name, name }],
  };
}
