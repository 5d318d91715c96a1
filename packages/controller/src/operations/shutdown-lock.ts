import type { AgentName, NodeName } from '@holdfast/base';

/** A resource that may run only on `node`. `since` is the wall clock time of the node's shutdown, in seconds. */
export type ShutdownLock = {
  readonly node: NodeName;
  readonly resource: string;
  readonly agent: AgentName;
  readonly since: number;
};
