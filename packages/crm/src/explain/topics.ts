/** What `crm explain` answers besides resources and nodes. Loaded with every shell: only names and help. */

export const EXPLAIN_TOPICS = ['fence', 'quorum', 'stop', 'commit', 'failover'] as const;

export type ExplainTopic = (typeof EXPLAIN_TOPICS)[number];

export function asExplainTopic(word: string): ExplainTopic | undefined {
  return EXPLAIN_TOPICS.find((topic) => topic === word);
}

export const EXPLAIN_TOPIC_HELP: Readonly<Record<ExplainTopic, string>> = {
  fence: 'why a node was fenced, by whom, and why a fence fails or waits',
  quorum: 'why this partition has quorum, or has none',
  stop: 'why a resource is not stopped, or a node does not leave',
  commit: 'why the last change of the configuration was refused',
  failover: 'how long the recovery from a lost node took, step by step',
};

export type ExplainInput = {
  readonly subject: string;
  readonly name: string | undefined;
  readonly topic: boolean;
  readonly all: boolean;
  readonly at: string | undefined;
  readonly json: boolean;
};
