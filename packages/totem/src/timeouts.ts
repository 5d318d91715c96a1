/** The ring's timeouts, computed as described in corosync.conf(5) (rules T3.1 ff.). */
import { type Milliseconds, milliseconds } from '@holdfast/base';

export type TotemTimeouts = {
  /** Time without receiving the token after which the token is declared lost. */
  readonly tokenMs: Milliseconds;
  /** Time after which a forwarded token is retransmitted if there is no sign that it arrived. */
  readonly tokenRetransmitMs: Milliseconds;
  /** Time for which the representative of an idle ring holds the token. It is shorter than the retransmit timeout. */
  readonly holdMs: Milliseconds;
  /**
   * Time to wait for joins before silent processors are declared failed. It must be at least 1.2 × the token timeout,
   * or the membership flaps.
   */
  readonly consensusMs: Milliseconds;
  readonly joinMs: Milliseconds;
  /** Interval at which a ring searches for other rings to merge with. */
  readonly mergeMs: Milliseconds;
};

export type TimeoutChoice = {
  readonly tokenMs?: number;
  readonly retransmitsBeforeLoss?: number;
  readonly consensusMs?: number | undefined;
  readonly nodeCount: number;
  readonly tokenCoefficientMs?: number;
};

export function totemTimeouts(choice: TimeoutChoice): TotemTimeouts {
  const base = choice.tokenMs ?? 3000;
  const beyondTwo = Math.max(0, choice.nodeCount - 2);
  const token = base + beyondTwo * (choice.tokenCoefficientMs ?? 650);
  const retransmit = Math.floor(token / ((choice.retransmitsBeforeLoss ?? 4) + 0.2));
  return {
    tokenMs: milliseconds(token),
    tokenRetransmitMs: milliseconds(retransmit),
    holdMs: milliseconds(Math.max(1, Math.floor(retransmit * 0.8 - 10))),
    consensusMs: milliseconds(choice.consensusMs ?? Math.floor(token * 1.2)),
    joinMs: milliseconds(50),
    mergeMs: milliseconds(200),
  };
}
