/** The cluster events that trigger alerts. */
import type { NodeName } from '@holdfast/base';

/** News about a group of findings. One node reports it for the whole cluster. */
export type IncidentEvent = {
  readonly kind: 'incident';
  /** The reporting node. */
  readonly node: NodeName;
  /** The same in all messages about one incident. */
  readonly id: string;
  readonly phase: 'began' | 'updated' | 'ended';
  readonly site: string;
  readonly cause: string;
  readonly outageMs: number;
  /** The codes of the findings that remain. */
  readonly codes: readonly string[];
  /** One line that begins with the state, without the site. */
  readonly description: string;
  /** A few words for the end of that line, such as `you must act`. */
  readonly outlook?: string;
  /** Several lines for the body of a message. */
  readonly details: string;
};

export type AlertEvent =
  | IncidentEvent
  | {
      readonly kind: 'node';
      readonly node: NodeName;
      readonly nodeId: string;
      readonly state: 'member' | 'lost' | 'member (test alert)';
    }
  | {
      readonly kind: 'fencing';
      /** The fencing target. */
      readonly node: NodeName;
      readonly isGood: boolean;
      readonly description: string;
    }
  | {
      /** Failover readiness has changed. */
      readonly kind: 'failover';
      /** The reporting node. */
      readonly node: NodeName;
      readonly isReady: boolean;
      readonly description: string;
    }
  | {
      readonly kind: 'resource';
      readonly node: NodeName;
      readonly resource: string;
      readonly task: string;
      readonly intervalMs: number;
      readonly rc: number;
      readonly targetRc: number;
      /** The execution status, as recorded in the operation history (C0.2). */
      readonly status: number;
      readonly execMs: number;
      /** A short description of the exit code or status. */
      readonly description: string;
    }
  | {
      readonly kind: 'attribute';
      readonly node: NodeName;
      readonly nodeId: string;
      readonly name: string;
      /** The new value, or null if the attribute was deleted. */
      readonly value: string | null;
    };
