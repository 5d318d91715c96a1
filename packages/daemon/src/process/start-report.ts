/** Reports the outcome of the start to systemd, and to clients that find no socket. */
import { execFile } from 'node:child_process';
import { wallClockNow } from '@holdfast/base';
import { recordDaemonAbsence } from '@holdfast/ipc';
import { HOLDFASTD_EXIT, type StartFault } from '../cli/exit.ts';

const FENCED_CODES: readonly number[] = [HOLDFASTD_EXIT.fenced, HOLDFASTD_EXIT.panic];

export class StartReport {
  readonly #socket: string;
  #systemd = process.env['NOTIFY_SOCKET'];

  constructor(socket: string) {
    this.#socket = socket;
    // Services such as PostgreSQL would otherwise report their own state as that of this unit.
    delete process.env['NOTIFY_SOCKET'];
  }

  /** The wait has no limit, so it must not hold up the boot. */
  waiting(text: string): void {
    recordDaemonAbsence(this.#socket, { text, pid: process.pid });
    this.#notifySystemd();
  }

  stayingOut(text: string): void {
    recordDaemonAbsence(this.#socket, { text, pid: process.pid, staysOut: true });
  }

  started(): void {
    recordDaemonAbsence(this.#socket, undefined);
    this.#notifySystemd();
    process.once('exit', (code) => {
      const text = `holdfastd exited at ${now()} because this node was fenced; its services may still be running, so reboot it`;
      // This also removes the error of a second daemon that was started by mistake.
      recordDaemonAbsence(this.#socket, FENCED_CODES.includes(code) ? { text } : undefined);
    });
  }

  failed({ sentences }: StartFault): void {
    const text = `holdfastd failed to start at ${now()}: ${sentences.join(' ')}`;
    recordDaemonAbsence(this.#socket, { text });
  }

  /** Node.js cannot send to a Unix datagram socket. */
  #notifySystemd(): void {
    if (this.#systemd === undefined) return;
    const env = { PATH: '/usr/bin:/bin', NOTIFY_SOCKET: this.#systemd };
    this.#systemd = undefined;
    execFile('systemd-notify', ['--ready'], { env }, (cause) => {
      if (cause !== null)
        process.stderr.write(`holdfastd: cannot notify systemd: ${cause.message}\n`);
    });
  }
}

function now(): string {
  return `${new Date(wallClockNow()).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}
