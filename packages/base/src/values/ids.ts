/** Branded types for IDs and names. */
import { assert } from '../errors/assert.ts';
import type { Brand } from './brand.ts';

/** The permanent ID of a node, from 1 to 2^32-1. It does not change with addresses or host names. */
export type NodeId = Brand<number, 'NodeId'>;

/** The name of a node, such as `haone`. It comes from `nodelist.node.name` and is unique in the cluster. */
export type NodeName = Brand<string, 'NodeName'>;

/** The ID of a resource or clone instance as written in the configuration, such as `web` or `db:1`. */
export type ResourceId = Brand<string, 'ResourceId'>;

/** The ID of one execution of an operation on this node. It is never reused during the lifetime of the process. */
export type CallId = Brand<number, 'CallId'>;

export function nodeId(value: number): NodeId {
  assert(Number.isInteger(value), 'a node ID must be an integer');
  assert(value > 0, 'a node ID must be positive');
  assert(value <= 0xffff_ffff, 'a node ID must fit in 32 bits');
  return value as NodeId;
}

export function nodeName(value: string): NodeName {
  assert(value.length > 0, 'a node name must not be empty');
  return value as NodeName;
}

/** Compares node names case-insensitively, like host names. */
export function sameNodeName(a: string, b: string): boolean {
  return a === b || (a.length === b.length && a.toLowerCase() === b.toLowerCase());
}

/**
 * Accepts any text. New IDs are checked when the configuration is verified (`isConfigurationId`), but a stored
 * configuration may contain others, and the connection to a guest node is named after the node, such as `10.0.0.5`.
 */
export function resourceId(value: string): ResourceId {
  return value as ResourceId;
}

export function callId(value: number): CallId {
  assert(Number.isInteger(value), 'a call ID must be an integer');
  return value as CallId;
}
