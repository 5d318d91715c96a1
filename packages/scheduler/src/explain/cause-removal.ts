/** Changes of a CIB that an explanation tries: without a cause, or after the command that it offers. */

export type CauseRemoval =
  | { readonly kind: 'constraint'; readonly id: string }
  /** A meta-attribute, or the `replicas` of a bundle; `owner` is a resource, or `rsc_defaults`. No value: nobody sets it there. */
  | ({ readonly kind: 'option'; readonly owner: string } & OptionValue)
  | ({ readonly kind: 'property' } & OptionValue)
  | { readonly kind: 'quorum' }
  | { readonly kind: 'utilization'; readonly resource: string }
  | { readonly kind: 'node-score'; readonly node: string }
  | NodeCauseRemoval
  /** As `crm resource start` sets it: on the clone of a cloned resource, and for all that is inside. */
  | ({ readonly kind: 'whole-option'; readonly owner: string } & OptionValue)
  /** A location constraint, in place of the one with that id. */
  | {
      readonly kind: 'location';
      readonly id: string;
      readonly resource: string;
      readonly node: string;
      readonly score: number;
    }
  /** Forbids every other node: is this one possible at all? */
  | { readonly kind: 'only-node'; readonly resource: string; readonly node: string };

export type OptionValue = { readonly name: string; readonly value: string | undefined };

/** Without `node`: on every node. */
export type NodeCauseRemoval = { readonly node: string | undefined } & (
  | {
      /** The node is there, with its daemon, and does not leave. */
      readonly kind: 'presence';
    }
  /** Permanent and transient; `#health` stands for all that begin so. */
  | { readonly kind: 'node-attribute'; readonly name: string }
  | { readonly kind: 'new-attribute'; readonly name: string; readonly value: string }
  /** It is 0: without one, the instance would stand below those that have 0. */
  | { readonly kind: 'promotion-score'; readonly of: string }
  /** The fail counts of the resource `of`. */
  | { readonly kind: 'failures'; readonly of: string }
  /** As `crm resource cleanup`: also its history, where it has failed. Without `of`: of all resources. */
  | { readonly kind: 'cleanup'; readonly of: string | undefined }
  /** The history forgets it, as if it had never been tried. */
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

/** The value with which an option is no longer in the way; undefined: its default. */
export function optionWithout(name: string, value?: string): OptionValue {
  // Fencing is in the way where it is off and a node is lost, and where it is on without a device.
  if (name === 'stonith-enabled') return { name, value: String(value !== 'true') };
  return { name, value: Object.hasOwn(OTHERWISE, name) ? OTHERWISE[name] : undefined };
}
