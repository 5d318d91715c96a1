/** The timeline types, and the conversion of state changes into time spans. */
import { clockText } from '@holdfast/crm-status';
import type { FenceRecord } from '@holdfast/ipc';
import type { ReportWindow } from '../../report/time-window.ts';
import type { ClusterDecision } from '../merge.ts';

export type TimelineSpan = {
  readonly fromMs: number;
  readonly toMs: number;
  /** For a resource, the node on which it runs. Otherwise `up`, `standby`, `down`, `off`, `unknown` or `fencing`. */
  readonly state: string;
  /** Set for an instance of a promotable clone. */
  readonly role?: 'promoted' | 'unpromoted';
  readonly text: string;
  /** The text inside the bar. The default is the state. */
  readonly label?: string;
};

export type TimelineMark = { readonly atMs: number; readonly text: string };

export type TimelineLane = {
  readonly kind: 'scenario' | 'node' | 'link' | 'device' | 'resource';
  readonly name: string;
  /** Consecutive spans. In a gap, the state is unknown or nothing is running. */
  readonly spans: readonly TimelineSpan[];
  /** Markers for failures. */
  readonly marks: readonly TimelineMark[];
};

export type TimelineDecision = Pick<ClusterDecision, 'name' | 'atMs' | 'why' | 'summary'>;

export type Timeline = ReportWindow & {
  /** Whether the times count from the start of a simulation. Otherwise they are wall-clock times. */
  readonly isSimulated?: boolean;
  readonly nodes: readonly string[];
  readonly lanes: readonly TimelineLane[];
  readonly decisions: readonly TimelineDecision[];
};

/** The current cluster state, used for lanes that have no events. */
export type TimelineSubjects = {
  readonly nodes: readonly {
    readonly name: string;
    readonly id: string;
    readonly isOnline: boolean;
    readonly isStandby?: boolean;
  }[];
  readonly resources: readonly {
    readonly id: string;
    readonly active: readonly string[];
    /** The nodes with a promoted instance. Absent if the resource is not promotable. */
    readonly promoted?: readonly string[];
  }[];
  readonly fences: readonly FenceRecord[];
  readonly devices: readonly string[];
  /** The links of this node. */
  readonly links: readonly { readonly name: string; readonly isUp: boolean }[];
};

export type TimelineChange = Pick<TimelineSpan, 'role'> & {
  readonly atMs: number;
  /** The new state, or undefined if nothing is shown from this point on. */
  readonly state: string | undefined;
  readonly text: string;
};

/** Formats a time of the timeline, either as a time of day or as simulated seconds. */
export function timelineClock(
  { isSimulated }: Pick<Timeline, 'isSimulated'>,
  atMs: number,
): string {
  return isSimulated === true ? `${Math.round(atMs) / 1000} s` : clockText(atMs);
}

/**
 * Converts state changes into spans. `first` is the state before the first change, or undefined if unknown. A change
 * to the same state is ignored.
 */
export function timelineSpans(
  changes: readonly TimelineChange[],
  first: Omit<TimelineChange, 'atMs'> | undefined,
  { fromMs, toMs }: ReportWindow,
): readonly TimelineSpan[] {
  const spans: TimelineSpan[] = [];
  let open = first === undefined ? undefined : { atMs: fromMs, ...first };
  const close = (endMs: number): void => {
    if (open?.state === undefined || endMs <= open.atMs) return;
    const { atMs, state, text, role } = open;
    spans.push({ fromMs: atMs, toMs: endMs, state, text, ...(role && { role }) });
  };
  for (const change of changes) {
    if (open?.state === change.state && open?.role === change.role) continue;
    close(change.atMs);
    open = change;
  }
  close(toMs);
  return spans;
}
