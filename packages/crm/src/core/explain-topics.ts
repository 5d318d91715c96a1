/**
 * The topics that `crm explain` covers besides resources and nodes. Every shell loads this file, so it contains only
 * names and help texts.
 */

export const EXPLAIN_TOPICS = [
  'fence',
  'quorum',
  'stop',
  'commit',
  'failover',
  'readiness',
  'wait',
] as const;

export type ExplainTopic = (typeof EXPLAIN_TOPICS)[number];

export function asExplainTopic(word: string): ExplainTopic | undefined {
  return EXPLAIN_TOPICS.find((topic) => topic === word);
}

export const EXPLAIN_TOPIC_HELP: Readonly<Record<ExplainTopic, string>> = {
  fence: 'why a node was fenced, by which node, and why fencing is failing or pending',
  quorum: 'why this partition does or does not have quorum',
  stop: 'why a resource has not stopped, or a node has not left the cluster',
  commit: 'why the last configuration change was refused',
  failover: 'how long the recovery from a lost node took, step by step',
  readiness: 'whether the cluster would recover if a node failed now, and how quickly',
  wait: 'what the DC is waiting for, and for how long',
};

export type ExplainInput = {
  readonly subject: string;
  readonly name: string | undefined;
  readonly topic: boolean;
  readonly all: boolean;
  readonly at: string | undefined;
  readonly json: boolean;
};
