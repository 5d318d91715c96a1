/** Reads the host's interfaces whenever the kernel reports that a link or an address has changed. */
import { type ChildProcess, spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, monotonicNow } from '@holdfast/base';
import type { HostInterface } from '@holdfast/recovery';
import { readNetworkJson } from './network-tools.ts';

/**
 * Subscribes to the netlink groups for links, IPv4 addresses and IPv6 addresses, and prints a line at first and for each
 * event. Unlike `ip monitor`, it exits with the daemon, because its input is then closed.
 */
const LISTEN = `$| = 1;
socket(S, 16, 3, 0) && bind(S, pack 'SSLL', 16, 0, 0, 0x111) or exit 1;
while (print "\\n") {
  my $ready = '';
  vec($ready, $_, 1) = 1 for 0, fileno S;
  next if select($ready, undef, undef, undef) < 1;
  exit if vec($ready, 0, 1);
  recv(S, my $event, 1, 0);
}`;

/** Limits the cost on a host whose containers keep adding interfaces. */
const PAUSE_MS = 100;
const RESTART_MS = 60_000;

type Listener = {
  readonly onChange: () => void;
  readonly onError: (text: string) => void;
};

export class InterfaceWatch {
  /** Undefined before the first reading. Empty if the interfaces cannot be read. */
  interfaces: readonly HostInterface[] | undefined;
  /** True from an event until its reading is complete. */
  isReading = false;
  readonly #listener: Listener;
  #child: ChildProcess | undefined;
  #startedAt = -Infinity;
  #readAt = -Infinity;
  #events = 0;

  constructor(listener: Listener) {
    this.#listener = listener;
  }

  /** Call this every second. If events are unavailable, each call reads the interfaces. */
  keepOpen(): void {
    if (this.#child === undefined || this.interfaces?.length === 0) void this.#onEvent();
    if (this.#child !== undefined || monotonicNow() - this.#startedAt < RESTART_MS) return;
    this.#startedAt = monotonicNow();
    const child = spawn('/usr/bin/perl', ['-e', LISTEN], {
      cwd: '/',
      env: {},
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    const forget = (): void => {
      if (this.#child === child) this.#child = undefined;
    };
    this.#child = child.on('error', forget).on('close', forget);
    child.on('spawn', () => child.stdout.on('data', () => void this.#onEvent()));
  }

  close(): void {
    this.#child?.kill('SIGKILL');
    this.#child = undefined;
    this.#startedAt = -Infinity;
    this.interfaces = undefined;
  }

  async #onEvent(): Promise<void> {
    this.#events += 1;
    if (this.isReading) return;
    this.isReading = true;
    await sleep(Math.max(0, this.#readAt + PAUSE_MS - monotonicNow()));
    const events = this.#events;
    this.interfaces = await this.#read();
    this.#readAt = monotonicNow();
    this.isReading = false;
    this.#listener.onChange();
    if (events !== this.#events) void this.#onEvent();
  }

  async #read(): Promise<readonly HostInterface[]> {
    try {
      return await readNetworkJson<HostInterface>('ip', '-details', 'address', 'show');
    } catch (cause) {
      if (this.interfaces?.length !== 0)
        this.#listener.onError(
          `cannot read the network interfaces, so follow-link has no effect: ${errorMessage(cause)}`,
        );
      return [];
    }
  }
}
