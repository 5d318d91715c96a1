/**
 * `resource restart`: stops a resource with a time-limited rule and leaves its own settings unchanged. If the shell
 * is lost or the rule expires, the cluster starts the resource again.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { activePrimitives, readClusterFromXml, runningOn } from '@holdfast/crm-status';
import { awaitIdleCluster } from '@holdfast/pacemaker-tools';
import { changeCib, fetchCib } from '../../core/cib/change.ts';
import { nothingRunsInCibFile } from '../../core/cib/file.ts';
import {
  type CrmShell,
  printShellInfo,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_INTERRUPTED,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { runToolStepsFromShell } from '../../core/tool-steps.ts';
import { overrideTerm } from '../../core/dc-time.ts';
import { acceptsRestart } from './move-warnings.ts';
import { resolveResourceIds } from '../../core/cib/resource-names.ts';
import { overrideUntil } from '../../core/cib/resource-edits.ts';

/** Timeout for each of the stop and start phases, and the polling interval, in milliseconds. */
const RESTART_MS_MAX = 180_000;
const LOOK_EVERY_MS = 250;

export async function runRestartCommand(
  shell: CrmShell,
  names: readonly string[],
): Promise<ShellExitCode> {
  if (shell.cibFile !== undefined)
    return reportShellDaemonFault(shell, nothingRunsInCibFile(shell.cibFile.path));
  const initial = await fetchCib(shell);
  if (!initial.ok) return reportShellDaemonFault(shell, initial.fault);
  const ids = resolveResourceIds(initial.value.cib, names);
  if (!ids.ok) return reportShellError(shell, ids.fault, 105);
  for (const id of ids.value) {
    const read = await fetchCib(shell);
    if (!read.ok) return reportShellDaemonFault(shell, read.fault);
    const cib = await whenStarted(shell, read.value.cib, id);
    if (cib === undefined)
      return reportShellError(
        shell,
        `${id} is not running, so it cannot be restarted; start it with crm resource start ${id}`,
      );
    if (!(await acceptsRestart(shell, cib, id)))
      return reportShellError(shell, `${id} was not restarted`, SHELL_EXIT_UNSAFE);
    const code = await restartOne(shell, id, activePrimitives(cib, shell.io.now()));
    if (code !== SHELL_EXIT_OK) return code;
  }
  return SHELL_EXIT_OK;
}

/**
 * Returns the CIB once the resource is running, or undefined if it is not. Waits for a start that may still be
 * pending, such as after "crm resource start".
 */
async function whenStarted(
  shell: CrmShell,
  cib: XmlElement,
  id: string,
): Promise<XmlElement | undefined> {
  if (runningOn(cib, id, shell.io.now()).length > 0) return cib;
  await runToolStepsFromShell(
    shell,
    awaitIdleCluster(shell.io.now(), shell.io.now() + RESTART_MS_MAX),
  );
  const read = await fetchCib(shell);
  const isRunning = read.ok && runningOn(read.value.cib, id, shell.io.now()).length > 0;
  return isRunning ? read.value.cib : undefined;
}

/**
 * Restarts one resource. `running` holds the primitives that were active beforehand. The restart is complete when
 * every one of them that was stopped along with the resource is running again.
 */
async function restartOne(
  shell: CrmShell,
  id: string,
  running: ReadonlySet<string>,
): Promise<ShellExitCode> {
  const isRunning = (cib: XmlElement): boolean => runningOn(cib, id, shell.io.now()).length > 0;
  const interruption = { isOver: false };
  let forget: (() => void) | undefined;
  // Reinstall the handler, or a second Ctrl-C would exit the program before the stop rule is removed.
  const listen = (): void => {
    forget = shell.io.onInterrupt?.(() => {
      interruption.isOver = true;
      listen();
    });
  };
  listen();
  try {
    const until = await overrideTerm(shell, RESTART_MS_MAX);
    const stopping = await changeCib(shell, (cib) => overrideUntil(cib, id, until));
    if (stopping !== SHELL_EXIT_OK) return stopping;
    let missing: readonly string[] = [];
    const stopped = await waitFor(shell, interruption, (cib) => {
      const active = activePrimitives(cib, shell.io.now());
      missing = [...running].filter((each) => !active.has(each));
      return !isRunning(cib);
    });
    const starting = await changeCib(shell, (cib) => overrideUntil(cib, id, undefined));
    if (starting !== SHELL_EXIT_OK) return starting;
    if (stopped === 'interrupted') {
      printShellInfo(shell, `interrupted; ${id} will keep running or will be started again`);
      return SHELL_EXIT_INTERRUPTED;
    }
    if (stopped === 'late')
      return reportShellError(shell, `${id} did not stop in time; the restart was canceled`, 124);
    const started = await waitFor(shell, interruption, (cib) => {
      const active = activePrimitives(cib, shell.io.now());
      missing = missing.filter((each) => !active.has(each));
      if (missing.length === 0 && isRunning(cib)) return true;
      return isAnyStarting(shell, cib) && 'starting';
    });
    if (started === 'interrupted') return SHELL_EXIT_INTERRUPTED;
    const [first = id] = missing;
    if (started === 'late')
      return reportShellError(
        shell,
        `${missing.join(', ')} stopped but did not start again; run crm explain ${first} to see why`,
        124,
      );
    printShellInfo(shell, `${id} was restarted`);
    return SHELL_EXIT_OK;
  } finally {
    forget?.();
  }
}

async function waitFor(
  shell: CrmShell,
  interruption: { readonly isOver: boolean },
  isReached: (cib: XmlElement) => boolean | 'starting',
): Promise<'reached' | 'interrupted' | 'late'> {
  let end = monotonicNow() + RESTART_MS_MAX;
  while (monotonicNow() < end) {
    if (interruption.isOver) return 'interrupted';
    const read = await fetchCib(shell);
    const state = read.ok && isReached(read.value.cib);
    if (state === true) return 'reached';
    if (state === 'starting') end = monotonicNow() + RESTART_MS_MAX;
    await sleep(LOOK_EVERY_MS);
  }
  return 'late';
}

/** The members of a group wait for an earlier one, whose start is limited by its own timeout. */
function isAnyStarting(shell: CrmShell, cib: XmlElement): boolean {
  return readClusterFromXml(cib, shell.io.now()).nodes.some(({ running }) =>
    running.some(({ isStartPending }) => isStartPending),
  );
}
