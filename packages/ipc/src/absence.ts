/** A file next to the socket in which the daemon states why it does not answer. It lasts until the next boot. */
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export type DaemonAbsence = {
  readonly text: string;
  /** If set, the reason applies only while this process exists. */
  readonly pid?: number;
  /** Whether the daemon has left the cluster, and waits for an upgrade of another node. */
  readonly staysOut?: boolean;
};

function absencePath(socket: string): string {
  return join(dirname(socket), 'absence.json');
}

/** Records the reason, or removes it. Only root can read it, because it may quote a configuration file. */
export function recordDaemonAbsence(socket: string, absence: DaemonAbsence | undefined): void {
  const path = absencePath(socket);
  try {
    rmSync(path, { force: true });
    if (absence === undefined) return;
    if (!existsSync(dirname(path))) {
      mkdirSync(dirname(path));
      chmodSync(dirname(path), 0o755);
    }
    writeFileSync(path, JSON.stringify(absence), { mode: 0o600 });
  } catch {
    // The reason has also been printed or logged.
  }
}

export function readDaemonAbsence(socket: string): DaemonAbsence | undefined {
  const path = absencePath(socket);
  try {
    const absence = JSON.parse(readFileSync(path, 'utf8')) as DaemonAbsence;
    return absence.pid === undefined || existsSync(`/proc/${absence.pid}`) ? absence : undefined;
  } catch {
    return existsSync(path)
      ? { text: 'holdfastd has not started; run this command as root to see why' }
      : undefined;
  }
}
