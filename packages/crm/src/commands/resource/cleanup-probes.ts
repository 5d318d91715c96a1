/** Waits for the probes that follow a cleanup, so that the next command sees their results. */
import { readCibStatus, type XmlElement } from '@holdfast/cib';
import { awaitCleanupProbes } from '@holdfast/pacemaker-tools';
import type { CrmShell } from '../../core/shell.ts';
import { runToolStepsFromShell } from '../../core/tool-steps.ts';

export type CleanupExtent = {
  /** The IDs of the primitives, or undefined for all. */
  readonly resources: readonly string[] | undefined;
  readonly node: string | undefined;
};

/** Waits for the probes. `cib` is the CIB as it was before the cleanup. */
export async function waitForCleanupProbes(
  shell: CrmShell,
  cib: XmlElement,
  extent: CleanupExtent,
): Promise<void> {
  const before = readCibStatus(cib).nodes;
  const steps = awaitCleanupProbes({ ...extent, before, nowMs: shell.io.now() });
  await runToolStepsFromShell(shell, steps);
}
