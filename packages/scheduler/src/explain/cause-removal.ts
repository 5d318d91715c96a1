/** Hypothetical CIB changes that an explanation tests: removing a cause, or applying a suggested command. */

export type CauseRemoval =
  | { readonly kind: 'constraint'; readonly id: string }
  /**
   * Sets a meta-attribute or the `replicas` of a bundle. `owner` is a resource ID or `rsc_defaults`. An undefined
   * value unsets the option.
   */
  | ({ readonly kind: 'option'; readonly owner: string } & OptionValue)
  | ({ readonly kind: 'property' } & OptionValue)
  | { readonly kind: 'quorum' }
  | { readonly kind: 'utilization'; readonly resource: string }
  | { readonly kind: 'node-score'; readonly node: string }
  | NodeCauseRemoval
  /**
   * Sets an option as `crm resource start` does: on the clone if the resource is cloned, overriding the values of all
   * children.
   */
  | ({ readonly kind: 'whole-option'; readonly owner: string } & OptionValue)
  /** Adds a location constraint, replacing any with the same ID. */
  | {
      readonly kind: 'location';
      readonly id: string;
      readonly resource: string;
      readonly node: string;
      readonly score: number;
    }
  /** Bans all other nodes, to test whether the resource can run on this one at all. */
  | { readonly kind: 'only-node'; readonly resource: string; readonly node: string };

export type OptionValue = { readonly name: string; readonly value: string | undefined };

/** A change to one node, or to every node if `node` is undefined. */
export type NodeCauseRemoval = { readonly node: string | undefined } & (
  | {
      /** Makes the node a member whose daemon is online and not shutting down. */
      readonly kind: 'presence';
    }
  /** Removes a permanent or transient attribute. `#health` matches all names with that prefix. */
  | { readonly kind: 'node-attribute'; readonly name: string }
  | { readonly kind: 'new-attribute'; readonly name: string; readonly value: string }
  /** Sets the promotion score to 0. Without a score, the instance would rank below those with a score of 0. */
  | { readonly kind: 'promotion-score'; readonly of: string }
  /** Clears the fail counts of the resource `of`. */
  | { readonly kind: 'failures'; readonly of: string }
  /**
   * Clears fail counts and, on nodes where the resource failed, its history, as `crm resource cleanup` does. Applies
   * to all resources if `of` is undefined.
   */
  | { readonly kind: 'cleanup'; readonly of: string | undefined }
  /** Removes the operation from the history, as if it had never run. */
  | { readonly kind: 'operation'; readonly key: string }
);

export function causeRemovalKey(removal: CauseRemoval): string {
  return JSON.stringify(removal, Object.keys(removal).sort());
}

const OTHERWISE: Readonly<Record<string, string>> = {
  'resource-stickiness': '0',
  'target-role': 'Started',
  'multiple-active': 'stop_start',
  'clone-max': '99',
  'clone-node-max': '99',
  'promoted-max': '99',
  replicas: '32',
  'is-managed': 'true',
  collocated: 'false',
  maintenance: 'false',
  'symmetric-cluster': 'true',
  'shutdown-lock': 'false',
  'maintenance-mode': 'false',
  'stop-all-resources': 'false',
  'no-quorum-policy': 'ignore',
};

/** Returns the option value that removes the obstacle. An undefined value means the default. */
export function optionWithout(name: string, value?: string): OptionValue {
  // Fencing is an obstacle in two cases: if it is disabled while a node is lost, and if it is enabled without a
  // device.
  if (name === 'stonith-enabled') return { name, value: String(value !== 'true') };
  return { name, value: Object.hasOwn(OTHERWISE, name) ? OTHERWISE[name] : undefined };
}
