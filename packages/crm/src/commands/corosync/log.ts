/** Implements `corosync log`, which shows the ring-related entries of this node's log. */
import { join } from 'node:path';
import { decodeText } from '@holdfast/base/encoding';
import { parseDaemonLogLine } from '../../host/daemon-log.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';

const LOG = 'var/log/holdfast/holdfast.log';
const LINES = 100;
/** Matches events about the ring, links, key and configuration file, and about daemon start and exit. */
const RING_EVENTS =
  /^(ring|link|key|interface|address|name-awaited|two-of-one-node|waiting-for|expected-votes|configuration-differs|reload|start|signal|end|frozen)/;

export async function showRingLog(shell: CrmShell, lines = LINES): Promise<ShellExitCode> {
  const path = join(shell.options.root, LOG);
  const text = await shell.io.readBytes(path).then(decodeText, () => undefined);
  if (text === undefined) return reportShellError(shell, `cannot read ${path}`);
  const told = text.split('\n').flatMap(ringLine).slice(-lines);
  shell.io.out(told.map((line) => `${line}\n`).join(''));
  return SHELL_EXIT_OK;
}

function ringLine(line: string): readonly string[] {
  const read = parseDaemonLogLine(line);
  if (read === undefined || !RING_EVENTS.test(read.event)) return [];
  const { atMs, severity, text } = read;
  return [`${new Date(atMs).toISOString()} ${severity}: ${text}`];
}
