/**
 * Manages the daemon on this host. If systemd is running, the daemon is managed through it; otherwise the daemon runs
 * as a detached process.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, openSync, closeSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fail, monotonicNow, ok, type Result } from '@holdfast/base';
import { CONFINED_DAEMON_PATH, isConfinedNode } from '@holdfast/base/confinement';
import { installedCommand } from '@holdfast/base/installation';
import {
  type ClusterStatus,
  type DaemonAbsence,
  readDaemonAbsence,
  socketPath,
} from '@holdfast/ipc';
import { callDaemonFromShell, closeShell, type CrmShell } from '../core/shell.ts';
import { changeBootUnit } from './boot-units.ts';
import { runHostProgram } from './run-program.ts';

const UNIT = 'holdfast.service';
const LOOK_EVERY_MS = 100;
const START_MS_MAX = 30_000;

/** Returns true if systemd manages the node. A node under an alternative root is never managed by systemd. */
export function isSystemdNode(root: string): boolean {
  return root === '/' && existsSync('/run/systemd/system');
}

/** Enables or disables starting the daemon at boot. On failure, returns a complete error message. */
export async function setDaemonAtBoot(
  root: string,
  isStarted: boolean,
): Promise<Result<void, string>> {
  if (!isSystemdNode(root))
    return fail('systemd is not running, so holdfastd cannot be enabled at boot');
  const fault = await changeBootUnit(root, UNIT, isStarted ? 'enable' : 'disable');
  return fault === undefined ? ok(undefined) : fail(`systemctl: ${fault}`);
}

/**
 * Starts the daemon and waits until it responds. `node` gives the node name if it cannot be determined from the
 * address.
 */
export async function startDaemonOfHost(
  shell: CrmShell,
  node?: string,
): Promise<Result<ClusterStatus, string>> {
  const { root } = shell.options;
  const running = await callDaemonFromShell(shell, 'cluster.status', {});
  if (running.ok) return running;
  const outside = daemonOutside(shell);
  if (outside !== undefined) return fail(outside.text);
  let whyEnded: () => string | undefined = () => undefined;
  if (isSystemdNode(root)) {
    // After repeated failures, systemd refuses further starts for several minutes.
    await runHostProgram('systemctl', ['reset-failed', UNIT]);
    const started = await runHostProgram('systemctl', ['start', UNIT]);
    if (started.code !== 0) return fail(await whyUnitFailed(started.stderr));
  } else whyEnded = launch(root, node);
  const end = monotonicNow() + START_MS_MAX;
  for (;;) {
    closeShell(shell);
    const status = await callDaemonFromShell(shell, 'cluster.status', {});
    if (status.ok) return status;
    const why = whyEnded() ?? daemonOutside(shell)?.text;
    if (why !== undefined) return fail(why);
    if (monotonicNow() > end)
      return fail(
        `holdfastd did not respond within ${START_MS_MAX / 1000} s: ${status.fault.message}`,
      );
    await sleep(LOOK_EVERY_MS);
  }
}

/** Returns the record of a daemon that has left because of another node's release, and has closed its socket. */
export function daemonOutside(shell: CrmShell): DaemonAbsence | undefined {
  const absence = readDaemonAbsence(shell.options.socket);
  return absence?.staysOut === true ? absence : undefined;
}

/** A daemon answers before it has looked for the other nodes, which takes less than this. */
const MEETING_MS = 1500;

/** Gives a daemon that has just started time to meet another node. Returns an error if it then stays out. */
export async function awaitFirstMeeting(
  shell: CrmShell,
  first: ClusterStatus,
): Promise<Result<ClusterStatus, string>> {
  const end = monotonicNow() + MEETING_MS;
  let status = first;
  while (status.staysOut === undefined) {
    const { ring, dc } = status;
    const hasMet = ring.links.length === 0 || (ring.members.length > 1 && dc !== null);
    if (hasMet || monotonicNow() > end) return ok(status);
    await sleep(LOOK_EVERY_MS);
    const next = await callDaemonFromShell(shell, 'cluster.status', {});
    if (!next.ok) return fail(daemonOutside(shell)?.text ?? next.fault.message);
    status = next.value;
  }
  return fail(status.staysOut);
}

async function whyUnitFailed(stderr: string): Promise<string> {
  const absence = readDaemonAbsence(socketPath({}));
  if (absence !== undefined) return absence.text;
  const { stdout } = await runHostProgram('journalctl', ['-u', UNIT, '-n', '8', '-o', 'cat']);
  return `${UNIT} did not start: ${stdout.trim() || stderr.trim()}`;
}

/**
 * Starts the daemon as a detached process. Any output that it prints before opening its log is saved to a file.
 * Returns a function that gives the reason why the daemon exited, or undefined while the daemon is still running.
 */
function launch(root: string, node: string | undefined): () => string | undefined {
  const directory = join(root, 'var/log/holdfast');
  mkdirSync(directory, { recursive: true });
  const path = join(directory, 'start.log');
  const file = openSync(path, 'w', 0o600);
  const words = ['--quiet', '--root', root, ...(node === undefined ? [] : ['--node', node])];
  const program = isConfinedNode(root)
    ? join(root, CONFINED_DAEMON_PATH)
    : installedCommand('holdfastd');
  const child = spawn(program, words, {
    cwd: '/',
    detached: true,
    stdio: ['ignore', 'ignore', file],
  });
  closeSync(file);
  let ended: string | undefined;
  child.on('error', (cause) => {
    ended = cause.message;
  });
  child.on('exit', (code) => {
    ended = readFileSync(path, 'utf8').trim() || `holdfastd exited with code ${code ?? 'none'}`;
  });
  child.unref();
  return () => ended;
}

const END_MS_MAX = 30_000;

/**
 * Waits for the daemon to exit. After leaving the cluster, the daemon still has to close its files. Until it exits,
 * those files must not be replaced and no new daemon may start.
 */
export async function awaitDaemonEnd(shell: CrmShell): Promise<Result<void, string>> {
  const end = monotonicNow() + END_MS_MAX;
  while (monotonicNow() < end) {
    closeShell(shell);
    const status = await callDaemonFromShell(shell, 'cluster.status', {});
    const isGone =
      !status.ok && status.fault.code === 'unreachable' && daemonOutside(shell) === undefined;
    if (isGone && !(await isUnitActive(shell.options.root))) return ok(undefined);
    await sleep(LOOK_EVERY_MS);
  }
  return fail(
    `holdfastd has left the cluster but has not exited after ${END_MS_MAX / 1000} s: retry the command`,
  );
}

/** The socket closes before the process exits. Until systemd has seen the exit, `systemctl start` does nothing. */
async function isUnitActive(root: string): Promise<boolean> {
  return isSystemdNode(root) && (await runHostProgram('systemctl', ['is-active', UNIT])).code === 0;
}
