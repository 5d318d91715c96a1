/** What alerts tell of, as the cluster sees it happen. */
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
      /** The one that was fenced, or was to be. */
      readonly node: NodeName;
      readonly isGood: boolean;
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
      /** As histories have it (C0.2). */
      readonly status: number;
      readonly execMs: number;
      /** The exit code or the status in a word or two. */
      readonly description: string;
    }
  | {
      readonly kind: 'attribute';
      readonly node: NodeName;
      readonly nodeId: string;
      readonly name: string;
      /** Null: it has none any more. */
      readonly value: string | null;
    };
