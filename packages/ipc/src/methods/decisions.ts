/** The methods that show the scheduler's decisions. */
import {
  count,
  list,
  optional,
  orNull,
  record,
  text,
  texts,
  type ValueOf,
  word,
} from '../schema-parts.ts';
import { nothing } from './common.ts';

const decisionRecord = record({
  node: text,
  /** The events that triggered this decision, all of which occurred after the previous one. */
  why: text,
  /** The version of the configuration. */
  version: text,
  /** The sequence number, which is local to the node that made the decision. */
  number: count,
  atMs: count,
  /** One line for each affected resource and each fencing operation, including blocked actions. */
  summary: texts,
  /** The names of the resources and nodes that the summary is about. */
  subjects: optional(texts),
  /** The transition number in that node's log, or null if no action could be taken. */
  transition: orNull(count),
});

export type DecisionRecord = ValueOf<typeof decisionRecord>;

export const DECISION_METHODS = {
  /** Lists the decisions that this node made as DC, newest first. */
  'decision.list': { params: nothing, result: record({ decisions: list(decisionRecord) }) },
  /**
   * Returns one decision with its complete input CIB. `actions` lists the initiated actions, such as `web start on
   * haone`.
   */
  'decision.query': {
    params: record({ number: count }),
    result: record({ decision: decisionRecord, actions: texts, xml: text }),
  },
  /** Explains the last decision for one resource or node. */
  explain: { params: record({ subject: word }), result: record({ lines: texts }) },
};
