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
   * True if the change will survive any failure that the cluster is designed to tolerate. If false, the change is
   * stored on every current member, but a node that is not confirmed off may lack the change, and that node's
   * configuration may win a later conflict.
   */
  durable: flag,
  warnings: texts,
});

/** The response to a change. It reports where the change had been stored when the response was sent. */
export type Receipt = ValueOf<typeof receipt>;
