/** The methods that read and change node attributes. */
import {
  count,
  dictionary,
  flag,
  integer,
  list,
  oneOf,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../schema-parts.ts';
import { outcome, receipt, valueOrNull } from './common.ts';

/** One day. A longer dampening delay is assumed to be a typing error. */
const DELAY_MS_MAX = 86_400_000;

const attributeUpdate = record({
  name: optional(word),
  /** An extended regular expression. Every existing attribute whose name matches is selected. */
  pattern: optional(word),
  /** The node to update. If absent, all nodes are updated. */
  node: optional(word),
  /**
   * The new value. `value++` and `value+=10` increment the previous value, and null deletes it. If absent, only the
   * delay changes.
   */
  value: optional(valueOrNull),
  /** The dampening delay, during which a new value waits for further changes before it takes effect. */
  delayMs: optional(integer(0, DELAY_MS_MAX)),
  /**
   * If true, the delay applies only to new attributes (`-U … -d`). Otherwise the attribute's delay is changed, and
   * pending values take effect immediately.
   */
  delaysNewOnly: optional(flag),
  /**
   * Whether the attribute is kept out of the CIB. Like `isUtilization`, this is determined when the attribute is first
   * set.
   */
  isPrivate: optional(flag),
  isUtilization: optional(flag),
  user: word,
});

/** An attribute update. Exactly one of `name` and `pattern` must be given. */
export type RpcAttributeUpdate = ValueOf<typeof attributeUpdate>;

const attributeRecord = record({
  name: text,
  delayMs: count,
  isPrivate: flag,
  isUtilization: flag,
  /** The values by node. Nodes without a value are omitted. */
  values: dictionary(text),
});

export type AttributeRecord = ValueOf<typeof attributeRecord>;

export const ATTRIBUTE_METHODS = {
  /**
   * Sets a node attribute, or removes it if `value` is null. `forever` stores it in the configuration, and `reboot`
   * in the status.
   */
  'node.attribute': {
    params: record({
      node: word,
      name: word,
      value: valueOrNull,
      lifetime: oneOf('forever', 'reboot'),
      user: word,
    }),
    result: receipt,
  },
  /**
   * Changes transient attributes, which last until their node leaves. Responds when every member has received the
   * change, or after one second at most; a change that takes longer is not lost. Setting an attribute to its current
   * value costs nothing.
   */
  'attribute.update': { params: attributeUpdate, result: outcome },
  /**
   * Returns the newest values, including those that are still being dampened. Names that were never set are omitted.
   */
  'attribute.query': {
    params: record({ name: optional(word) }),
    result: record({ attributes: list(attributeRecord) }),
  },
  /** Applies all dampened values immediately. */
  'attribute.refresh': { params: record({ user: word }), result: outcome },
};
