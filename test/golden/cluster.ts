/** Describes a golden cluster: its configuration and the sequence of events applied to it. */

export type Step = {
  readonly name: string;
  /** crm_simulate options that inject events before the scheduler runs. */
  readonly events?: readonly string[];
  /** `crm configure` lines applied before the scheduler runs. */
  readonly lines?: readonly string[];
  /** Meta attributes set manually before the scheduler runs, as `ID NAME=VALUE`. */
  readonly meta?: readonly string[];
  /** Operations that fail during the transition, in the format of `--op-fail`. */
  readonly failing?: readonly string[];
  /**
   * Set if the recorded Pacemaker version computes different scores. Names the rule that explains the difference, and
   * lists all lines that appear in only one of the two outputs.
   */
  readonly differs?: { readonly rule: string; readonly lines: readonly string[] };
};

export type Cluster = {
  readonly name: string;
  readonly lines: readonly string[];
  readonly steps: readonly Step[];
};

/** Disables fencing. */
export const UNFENCED = 'property stonith-enabled=false';
export const AGAIN: Step = { name: 'settled' };

export function up(...nodes: readonly string[]): readonly string[] {
  return nodes.flatMap((one) => ['-u', one]);
}
