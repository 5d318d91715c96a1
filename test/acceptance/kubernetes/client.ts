/** Runs client-main.ts, and records what it has seen. */
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { monotonicNow, shellLine } from '@holdfast/base';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';

export type ClientEvent =
  | {
      readonly kind: 'written';
      readonly number: number;
      readonly version: number;
      readonly tookMs: number;
    }
  | { readonly kind: 'served'; readonly node: string; readonly tookMs: number }
  | { readonly kind: 'watched'; readonly number: number }
  | { readonly kind: 'expired' };

/** A successful request, with the time of its response. */
export type Success = { readonly atMs: number; readonly tookMs: number };

export class KubernetesClient {
  readonly writes: (Success & { readonly number: number; readonly version: number })[] = [];
  readonly pages: (Success & { readonly node: string })[] = [];
  readonly watched = new Set<number>();
  /** How often the watch had to list again. */
  relists = 0;

  /** The client ends with the hosts. */
  constructor({ client }: SystemdHosts, kubeconfig: string) {
    const program = fileURLToPath(new URL('client-main.js', import.meta.url));
    const child = client.start(shellLine(process.execPath, program));
    child.stdin.end(kubeconfig);
    child.stderr.pipe(process.stderr);
    createInterface({ input: child.stdout }).on('line', (line) => {
      const event = { ...(JSON.parse(line) as ClientEvent), atMs: monotonicNow() };
      if (event.kind === 'written') this.writes.push(event);
      else if (event.kind === 'served') this.pages.push(event);
      else if (event.kind === 'watched') this.watched.add(event.number);
      else this.relists += 1;
    });
  }
}

/** Returns the first successful request that was sent after the given time. */
export function firstSuccess(requests: readonly Success[], sinceMs: number): Success | undefined {
  return requests.find(({ atMs, tookMs }) => atMs - tookMs > sinceMs);
}

/** Returns the longest time without a response since the given time. */
export function outageMs(requests: readonly Success[], sinceMs: number): number {
  const times = [
    ...requests.map(({ atMs }) => atMs).filter((atMs) => atMs > sinceMs),
    monotonicNow(),
  ];
  return Math.round(Math.max(...times.map((atMs, index) => atMs - (times[index - 1] ?? sinceMs))));
}

export function formatSeconds(durationMs: number): string {
  return `${(durationMs / 1000).toFixed(1)} s`;
}
