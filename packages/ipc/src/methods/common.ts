/** The schemas that several groups of methods share. */
import {
  boundedText,
  flag,
  orNull,
  record,
  type RpcSchema,
  text,
  texts,
  type ValueOf,
  word,
} from '../schema-parts.ts';

export const nothing: RpcSchema<Record<string, never>> = record({});

export const outcome = record({ outcome: text });

/** A value, or null to remove it. */
export const valueOrNull = orNull(boundedText);

export const receipt = record({
  /** `admin_epoch.epoch.num_updates` after the change. */
  version: word,
  /** Nodes that have the change on stable storage. */
  storedOn: texts,
  /**
   * True if no failure that the cluster is designed for can lose the change. If false, the change is stored on every
   * current member, but a node that is not confirmed off may lack it and win a later conflict.
   */
  durable: flag,
  warnings: texts,
});

/** The response to a change, which reports how far it had been stored at that point. */
export type Receipt = ValueOf<typeof receipt>;
