/** Implements `corosync status qdevice`, which shows this node's connection to the arbitrator and its vote. */
import type { QuorumDeviceRecord } from '@holdfast/ipc';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import { joinShellLines } from '../cluster/level.ts';

const WORDS: Readonly<Record<string, string>> = {
  yes: 'yes: voting for this partition',
  no: 'no: voting for another partition',
  waiting: 'not decided yet',
  none: 'none',
};

export async function showQdeviceStatus(shell: CrmShell, isJson: boolean): Promise<ShellExitCode> {
  const answer = await callDaemonFromShell(shell, 'quorum.device', {});
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  const { device } = answer.value;
  if (device === null) {
    const text = 'this cluster has no arbitrator: corosync.conf has no quorum.device.net.host';
    return reportShellError(shell, text);
  }
  shell.io.out(
    isJson ? `${JSON.stringify(device, undefined, 2)}\n` : joinShellLines(deviceLines(device)),
  );
  return SHELL_EXIT_OK;
}

function deviceLines(device: QuorumDeviceRecord): readonly string[] {
  const { host, port, algorithm, isConnected, trouble, word, votes, counted } = device;
  const why = trouble === null ? '' : `: ${trouble}`;
  return [
    `Arbitrator:  ${host}:${port} (${algorithm})`,
    `Connection:  ${isConnected ? 'connected' : `not connected${why}`}`,
    `Response:    ${isConnected && word === 'none' ? 'none yet' : (WORDS[word] ?? word)}`,
    `Votes:       ${votes}, ${counted ? 'counted' : 'not counted'} here`,
    ...heuristicsLines(device),
  ];
}

function heuristicsLines({ heuristics }: QuorumDeviceRecord): readonly string[] {
  if (heuristics === null) return ['Heuristics:  off'];
  const { mode, commands, result, failure } = heuristics;
  const why = failure === null ? '' : `: ${failure}`;
  return [
    `Heuristics:  ${result ?? 'not run yet'} (mode ${mode})${why}`,
    ...commands.map(({ name, command }) => `             ${name}: ${command}`),
  ];
}
