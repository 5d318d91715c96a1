/** Starts and stops the web process: through systemd if it is running, and otherwise as a detached process. */
import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync, statSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fail, monotonicNow, ok, type Result, wallClockNow } from '@holdfast/base';
import { installedCommand } from '@holdfast/base/installation';
import {
  type ListenAddress,
  readWebSettings,
  WEB_USER,
  type WebSettings,
} from '@holdfast/web-settings';
import { changeBootUnit, enabledBootUnits } from '../../host/boot-units.ts';
import {
  type PresentedCertificate,
  readPresentedCertificate,
} from '../../host/presented-certificate.ts';
import { writeHostFile } from '../../host/replace-file.ts';
import { runHostProgram } from '../../host/run-program.ts';
import { isSystemdNode } from '../../host/service.ts';

const UNIT = 'holdfast-web.service';
const PID_FILE = 'run/holdfast/web.pid';
const LOG_FILE = 'var/log/holdfast/web.log';
const POLL_MS = 100;
const WAIT_MS_MAX = 30_000;

export type WebAccount = { readonly uid: number; readonly gid: number };

/**
 * Returns the account of the web process, or undefined if the process runs as the current user. That is the case only
 * for a node under an alternative root directory, or for a user other than root.
 */
export async function findWebAccount(
  root: string,
): Promise<Result<WebAccount | undefined, string>> {
  if (root !== '/' || process.getuid?.() !== 0) return ok(undefined);
  const { code, stdout } = await runHostProgram('getent', ['passwd', WEB_USER]);
  const [, , uid, gid] = stdout.split(':');
  return code === 0
    ? ok({ uid: Number(uid), gid: Number(gid) })
    : fail(`the user ${WEB_USER} does not exist; create it with: useradd --system -U ${WEB_USER}`);
}

/** Returns the certificate that this host presents at the address, or undefined if nothing responds there. */
export async function servedCertificate({
  address,
  port,
}: ListenAddress): Promise<PresentedCertificate | undefined> {
  const host = { '0.0.0.0': '127.0.0.1', '::': '::1' }[address] ?? address;
  const certificate = await readPresentedCertificate(host, port);
  return certificate.ok ? certificate.value : undefined;
}

/** Returns the time of day at which the process last started, or undefined if it has not or is disabled at boot. */
export async function webProcessStartMs(root: string): Promise<number | undefined> {
  if (!isSystemdNode(root))
    return statSync(join(root, PID_FILE), { throwIfNoEntry: false })?.ctimeMs;
  if ((await enabledBootUnits(root, [UNIT])).length === 0) return undefined;
  const words = ['show', '--value', '--property=ExecMainStartTimestampMonotonic', UNIT];
  const startUs = Number((await runHostProgram('systemctl', words)).stdout);
  // Both systemd and hrtime read CLOCK_MONOTONIC.
  const ageMs = (Number(process.hrtime.bigint() / 1000n) - startUs) / 1000;
  return startUs > 0 ? wallClockNow() - ageMs : undefined;
}

/** Starts or restarts the process, and waits until it responds. */
export async function startWebProcess(
  root: string,
  { dashboard }: WebSettings,
  account: WebAccount | undefined,
): Promise<Result<PresentedCertificate, string>> {
  const stopFault = await stopWebProcess(root);
  if (stopFault !== undefined) return fail(stopFault);
  if ((await servedCertificate(dashboard)) !== undefined)
    return fail(`another program is using port ${dashboard.port}; choose another one with --port`);
  const whyEnded = await (isSystemdNode(root) ? startUnit(root) : launch(root, account));
  for (const end = monotonicNow() + WAIT_MS_MAX; monotonicNow() < end;) {
    await sleep(POLL_MS);
    const certificate = await servedCertificate(dashboard);
    const reason = await whyEnded();
    if (reason !== undefined) return fail(`the web process did not start: ${reason}`);
    if (certificate !== undefined) return ok(certificate);
  }
  return fail(`the web process did not respond within ${WAIT_MS_MAX / 1000} s`);
}

/** Starts the unit if the restored settings enable it. Returns an error message, or undefined on success. */
export async function resumeWebProcess(root: string): Promise<string | undefined> {
  const settings = await readWebSettings(root);
  if (!settings.ok) return settings.fault;
  return settings.value.enabled && isSystemdNode(root) ? (await startUnit(root))() : undefined;
}

/** Returns the reason why the process has exited, or undefined while it is running. */
type WhyEnded = () => Promise<string | undefined>;

async function startUnit(root: string): Promise<WhyEnded> {
  const fault = await changeBootUnit(root, UNIT, 'enable');
  if (fault !== undefined) return () => Promise.resolve(fault);
  await runHostProgram('systemctl', ['start', UNIT]);
  return async () => {
    if ((await runHostProgram('systemctl', ['is-active', UNIT])).code === 0) return undefined;
    const journal = await runHostProgram('journalctl', ['-u', UNIT, '-n', '3', '-o', 'cat']);
    return journal.stdout.trim();
  };
}

async function launch(root: string, account: WebAccount | undefined): Promise<WhyEnded> {
  const log = join(root, LOG_FILE);
  mkdirSync(dirname(log), { recursive: true });
  const file = openSync(log, 'w', 0o600);
  const child = spawn(installedCommand('holdfast'), ['web', '--root', resolve(root)], {
    cwd: '/',
    detached: true,
    stdio: ['ignore', 'ignore', file],
    ...account,
  });
  closeSync(file);
  let reason: string | undefined;
  child.on('error', (cause) => {
    reason = cause.message;
  });
  child.on('exit', (code) => {
    reason = readFileSync(log, 'utf8').trim() || `exit code ${code ?? 'unknown'}`;
  });
  child.unref();
  await writeHostFile(join(root, PID_FILE), `${child.pid ?? ''}\n`, { mode: 0o644 });
  return () => Promise.resolve(reason);
}

/** Stops the process if it is running. Returns an error message, or undefined on success. */
export async function stopWebProcess(root: string): Promise<string | undefined> {
  if (isSystemdNode(root)) {
    const { code, stderr } = await runHostProgram('systemctl', ['disable', '--now', UNIT]);
    return code === 0 ? undefined : `systemctl: ${stderr.trim()}`;
  }
  const pid = Number(await readFile(join(root, PID_FILE), 'utf8').catch(() => ''));
  // The PID may have been reused by another program.
  const isRunning = async (): Promise<boolean> => {
    const words = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
    return words.endsWith(`\0web\0--root\0${resolve(root)}\0`);
  };
  if (await isRunning()) process.kill(pid, 'SIGTERM');
  for (const end = monotonicNow() + WAIT_MS_MAX; await isRunning();) {
    if (monotonicNow() > end) return `the web process (PID ${pid}) did not exit`;
    await sleep(POLL_MS);
  }
  await rm(join(root, PID_FILE), { force: true });
  return undefined;
}
