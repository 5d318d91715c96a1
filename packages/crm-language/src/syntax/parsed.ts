/** The result of parsing one line of the configure language, before it is applied to the configuration. */
import type { XmlElement } from '@holdfast/cib';

export type ParsedCrmObject =
  /** A resource or template. The IDs of its nested elements have not been generated yet. */
  | {
      readonly kind: 'resource';
      readonly element: XmlElement;
      /** Existing resources that become members of this resource. */
      readonly members: readonly string[];
    }
  | { readonly kind: 'constraint' | 'tag' | 'alert' | 'acl'; readonly element: XmlElement }
  /** A node. Its ID defaults to that of the existing node with this name, or else to the name itself. */
  | { readonly kind: 'node'; readonly element: XmlElement }
  /** Cluster properties or defaults, to be merged into the set that has the same ID and no rule. */
  | {
      readonly kind: 'set';
      readonly section: 'crm_config' | 'rsc_defaults' | 'op_defaults';
      readonly element: XmlElement;
    }
  /** The whole fencing topology. Levels without a target apply to every node. */
  | { readonly kind: 'topology'; readonly levels: readonly ShellTopologyLevel[] }
  /** An operation to add to an existing resource. */
  | { readonly kind: 'op'; readonly resource: string; readonly element: XmlElement }
  /** A raw XML element, whose name determines its section. */
  | { readonly kind: 'xml'; readonly element: XmlElement };

export type ShellTopologyLevel = {
  /** The attributes that identify the target, or undefined for every node. */
  readonly target: Readonly<Record<string, string>> | undefined;
  readonly index: number;
  readonly devices: string;
};
