/**
 * The structured data of a log record, stored under `fields` in `holdfast.log`. Programs read these fields and the
 * `event` code, never the message, whose wording may change. Each event sets only the fields that apply to it.
 */
export type LogFields = {
  /** The node that the event is about: lost, leaving, being fenced, or running the operation. */
  readonly node?: string;
  /** `membership`: the names of all members. */
  readonly members?: readonly string[];
  /** `node-lost`: the resources that were active on the node. */
  readonly active?: readonly { readonly resource: string; readonly isPromoted: boolean }[];
  /** `fence-confirmed`, `fence-by-hand`: true if the node is off, false if it was powered on. */
  readonly isOff?: boolean;
  /**
   * `fence-confirmed`: how long the fence device or the watchdog wait took. `fence-delay-ended`: the time waited.
   * `op-done`, `op-failed`: how long the agent ran.
   */
  readonly tookMs?: number;
  /**
   * `fence-started`, `fence-taken-over`, `fence-level`, `fence-failed`: a description of the event that omits its
   * cause.
   */
  readonly headline?: string;
  /** `standby`: true if the node has entered standby, false if it has left standby. */
  readonly isStandby?: boolean;
  /** `gather`: the time since the last token arrived. */
  readonly silentMs?: number;
  /** `op-done`, `op-failed`: the operation and its exit code. */
  readonly operation?: {
    readonly resource: string;
    readonly task: string;
    readonly intervalMs: number;
    readonly rc: number;
  };
  /** `process-exited`: the resource whose process has exited. */
  readonly resource?: string;
  /** `link-up`, `link-down`: the link number and the node ID of its other end. */
  readonly link?: number;
  readonly peerId?: number;
  /** `transition`: the number and outcome of a transition that has finished. */
  readonly transition?: number;
  readonly outcome?: string;
  /** `address-awaited`: the candidate addresses. The daemon needs one of them. */
  readonly addresses?: readonly string[];
};
