/** The cluster events that trigger alerts. */
import type { NodeName } from '@holdfast/base';

export type AlertEvent =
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
