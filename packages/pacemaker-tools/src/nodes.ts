/** Resolves the node that a call refers to (C5.4.1) and looks up nodes in the CIB. */
import { sameNodeName } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import { cibFileOf } from './cib/source.ts';
import type { ToolCall } from './call.ts';

export type KnownNode = { readonly id: string; readonly name: string };

/**
 * Returns the name of the target node. Agents on a remote node or in a container get the node name from their
 * environment.
 */
export function targetNodeName(call: ToolCall, given: string | undefined): string {
  if (given !== undefined && given !== 'auto' && given !== 'localhost') return given;
  const { environment, node, host } = call;
  const meta = (name: string): string | undefined => environment[`OCF_RESKEY_CRM_meta_${name}`];
  const physical = meta('physical_host');
  if (meta('container_attribute_target') === 'host' && physical !== undefined) return physical;
  return meta('on_node') ?? (cibFileOf(call) === undefined ? node.name : host);
}

/** Finds a node by name. The comparison is case-insensitive because some agents lowercase node names. */
export function findKnownNode({ configuration, status }: Cib, name: string): KnownNode | undefined {
  return [...configuration.nodes, ...status.nodes].find((each) => sameNodeName(each.name, name));
}

export function isCibMember({ status }: Cib, name: string): boolean {
  return status.nodes.some((each) => sameNodeName(each.name, name) && each.inCluster === true);
}
