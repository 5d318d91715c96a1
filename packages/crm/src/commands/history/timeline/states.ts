/** The timeline types, and the conversion of state changes into time spans. */
import type { FenceRecord } from '@holdfast/ipc';
import type { ReportWindow } from '../../report/time-window.ts';
import type { ClusterDecision } from '../merge.ts';

export type TimelineSpan = {
  readonly fromMs: number;
  readonly toMs: number;
  /** For a resource, the node on which it runs. Otherwise `up`, `down`, `off` or `fencing`. */
  readonly state: string;
  readonly text: string;
};

export type TimelineMark = { readonly atMs: number; readonly text: string };

export type TimelineLane = {
  readonly kind: 'node' | 'link' | 'device' | 'resource';
  readonly name: string;
  /** Consecutive spans. In a gap, the state is unknown or nothing is running. */
  readonly spans: readonly TimelineSpan[];
  /** Markers for failures. */
  readonly marks: readonly TimelineMark[];
};

export type Timeline = ReportWindow & {
  readonly nodes: readonly string[];
  readonly lanes: readonly TimelineLane[];
  readonly decisions: readonly ClusterDecision[];
};

/** The current cluster state, used for lanes that have no events. */
export type TimelineSubjects = {
  readonly nodes: readonly {
    readonly name: string;
    readonly id: string;
    readonly isOnline: boolean;
  }[];
  readonly resources: readonly { readonly id: string; readonly active: readonly string[] }[];
  readonly fences: readonly FenceRecord[];
  readonly devices: readonly string[];
  /** The links of this node. */
  readonly links: readonly { readonly name: string; readonly isUp: boolean }[];
};

export type TimelineChange = {
  readonly atMs: number;
  /** The new state, or undefined if nothing is shown from this point on. */
  readonly state: string | undefined;
  readonly text: string;
};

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
    spans.push({ fromMs: open.atMs, toMs: endMs, state: open.state, text: open.text });
  };
  for (const change of changes) {
    if (open?.state === change.state) continue;
    close(change.atMs);
    open = change;
  }
  close(toMs);
  return spans;
}
