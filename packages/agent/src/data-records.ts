/** Stores facts about a resource's data in permanent node attributes that no change of the configuration rolls back. */
import type { NodeAttributeOptions, NodeAttributes } from './node-attributes.ts';

/** Access to the resource's data records. Each node has its own values; `node` defaults to the local node. */
export type DataRecords = {
  readonly get: (name: string, node?: string) => Promise<string | undefined>;
  /** Resolves when every member has stored the value. */
  readonly set: (name: string, value: string | number, node?: string) => Promise<void>;
  readonly remove: (name: string, node?: string) => Promise<void>;
};

export function dataRecords(attributes: NodeAttributes, resource: string): DataRecords {
  const attribute = (name: string): string => `holdfast-record-${resource}-${name}`;
  const options = (node: string | undefined): NodeAttributeOptions => ({
    lifetime: 'forever',
    ...(node === undefined ? {} : { node }),
  });
  return {
    get: (name, node) => attributes.get(attribute(name), options(node)),
    set: (name, value, node) => attributes.set(attribute(name), value, options(node)),
    remove: (name, node) => attributes.remove(attribute(name), options(node)),
  };
}
