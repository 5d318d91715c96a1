/**
 * Implements `crm fence race`, which shows, for each possible network split, which node fences which other node, when
 * it does so, and which node survives.
 */
import { formatDuration, milliseconds } from '@holdfast/base';
import { withSafeFenceDelay } from '@holdfast/fencing';
import type { FenceCut, FenceRace } from '@holdfast/ipc';
import { changeCib } from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  SHELL_EXIT_OK,
  type ShellExitCode,
  SHELL_EXIT_FAILED,
  reportShellDaemonFault,
  reportShellError,
  printShellInfo,
  SHELL_EXIT_USAGE,
  type CrmShell,
} from '../../core/shell.ts';

/** Prints the analysis. Exits with 0 only if every split has a clear survivor. */
export async function showFenceRace(shell: CrmShell, isJson: boolean): Promise<ShellExitCode> {
  const answer = await callDaemonFromShell(shell, 'fence.race', {});
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  shell.io.out(
    isJson ? `${JSON.stringify(answer.value, undefined, 2)}\n` : `${raceText(answer.value)}\n`,
  );
  return answer.value.cuts.every(({ isSafe }) => isSafe) ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}

/** Sets the shortest safe delay, and then prints the new analysis. */
export async function setFenceDelay(shell: CrmShell, isJson: boolean): Promise<ShellExitCode> {
  if (shell.cibFile !== undefined)
    return reportShellError(
      shell,
      '--set needs the live cluster, but a CIB file is in use',
      SHELL_EXIT_USAGE,
    );
  const answer = await callDaemonFromShell(shell, 'fence.race', {});
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  const { delay } = answer.value;
  if (delay === undefined) {
    printShellInfo(
      shell,
      'nothing was changed: a delay is derived only for two nodes that would fence each other; with an arbitrator, keep the configured one',
    );
    return showFenceRace(shell, isJson);
  }
  const code = await changeCib(shell, (cib) => withSafeFenceDelay(cib, delay));
  if (code !== SHELL_EXIT_OK) return code;
  const [from, to] = [seconds(delay.configuredMs), seconds(delay.shortestMs ?? 0)];
  if (from !== to) printShellInfo(shell, `changed the fencing delay from ${from} to ${to}`);
  return showFenceRace(shell, isJson);
}

/** Returns undefined if the nodes do not race, or if the daemon does not respond. */
export async function fetchFenceDelay(shell: CrmShell): Promise<FenceRace['delay']> {
  const answer = await callDaemonFromShell(shell, 'fence.race', {});
  return answer.ok ? answer.value.delay : undefined;
}

function raceText({ cuts, delay, notes }: FenceRace): string {
  return [
    ...cuts.flatMap(cutLines),
    ...delayLines(delay),
    ...notes.map((each) => `Note: ${each}`),
  ].join('\n');
}

function delayLines(delay: FenceRace['delay']): readonly string[] {
  if (delay === undefined) return [];
  const { protects, configuredMs, shortestMs, skewMs, levels, risk } = delay;
  const value = shortestMs === null ? 'unknown' : seconds(shortestMs);
  const dischargeMs = Math.max(0, ...levels.map((level) => level.dischargeMs ?? 0));
  const remark =
    risk === 'too-short' || configuredMs < (shortestMs ?? 0) ? ', which is TOO SHORT' : '';
  return [
    `Shortest safe delay for ${protects ?? 'the node with the higher priority'}: ${value} (now ${seconds(configuredMs)}${remark})`,
    `  the nodes may react to the split up to ${seconds(skewMs)} apart`,
    ...levels.map(({ target, devices, drilledMs, queriedMs = 0, beforeMs }) => {
      const time =
        drilledMs === null
          ? 'has not been measured by a real drill'
          : `took ${seconds(drilledMs)} in the slowest drill`;
      const slowed =
        queriedMs > (drilledMs ?? Infinity) ? `, but a query now takes ${seconds(queriedMs)}` : '';
      const before =
        beforeMs === 0 ? '' : `, and may follow ${seconds(beforeMs)} of timeouts and delays`;
      return `  fencing ${target} with ${devices.join(' and ')} ${time}${slowed}${before}`;
    }),
    ...(dischargeMs === 0
      ? []
      : [`  the loser may keep running for ${seconds(dischargeMs)} (discharge_time)`]),
    ...commandLines(delay),
  ];
}

function commandLines({
  configuredMs,
  shortestMs,
  commands,
  risk,
}: NonNullable<FenceRace['delay']>): readonly string[] {
  if (shortestMs === configuredMs && risk !== 'too-short') return [];
  return [
    shortestMs === null
      ? '  To measure it, which reboots the node:'
      : '  To set it, add --set, or run:',
    ...commands.map((command) => `    ${command}`),
  ];
}

function cutLines({ sides, shots, verdict, isSafe }: FenceCut): readonly string[] {
  const title = sides.map((side) => side.join(' ')).join(' | ');
  return [
    `Split ${title}`,
    ...shots.map(({ by, target, devices, leastMs, mostMs }) => {
      const from = seconds(leastMs);
      const when = leastMs === mostMs ? `after ${from}` : `after ${from} to ${seconds(mostMs)}`;
      return `  ${by} fences ${target} ${when}, using ${devices.join(' and ')}`;
    }),
    `  ${isSafe ? '=>' : 'DANGER:'} ${verdict}`,
  ];
}

function seconds(ms: number): string {
  return formatDuration(milliseconds(ms));
}
