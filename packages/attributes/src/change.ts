/**
 * The attribute changes that are multicast in agreed order and applied identically by every member. They are encoded
 * as JSON.
 */
import type { NodeName } from '@holdfast/base';

/**
 * The dampening delay of an attribute, which is how long a new value waits for further changes before it takes
 * effect.
 */
export type DampeningChange = {
  readonly ms: number;
  /** If true, the delay applies only to new attributes, and existing ones keep theirs. */
  readonly isForNewNames: boolean;
};

export type AttributeChange =
  | {
      readonly kind: 'set';
      readonly names: readonly string[];
      readonly nodes: readonly NodeName[];
      /**
       * The new value. `value++` and `value+=10` are relative to the previous value. Null deletes the attribute. If
       * absent, the value is unchanged.
       */
      readonly value?: string | null;
      readonly delay?: DampeningChange;
      /**
       * Whether the attribute is private. A private attribute is never written to the CIB, so no scheduler decision
       * depends on it.
       */
      readonly isPrivate?: boolean;
      /** Whether this is a utilization attribute, stored with the node's capacities. */
      readonly isUtilization?: boolean;
    }
  /** Makes all values that are waiting for their dampening delay take effect now. */
  | { readonly kind: 'refresh' };

/**
 * An attribute whose dampening delay has expired, as seen by the DC. The entry is ignored if the attribute has changed
 * again since then.
 */
export type DueAttribute = { readonly name: string; readonly changes: number };
