/** Runs the client on a host outside the cluster, and calculates the outage from its requests. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { monotonicNow } from '@holdfast/base';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { networkAddress } from '@holdfast/harness/switch-network.js';

export const SERVICE_ADDRESS = networkAddress(110);
export const SERVICE_PORT = 7000;
const SERVICE_CLIENT = [
  join(import.meta.dirname, 'client-main.js'),
  SERVICE_ADDRESS,
  `${SERVICE_PORT}`,
];

/** Identifies a server process. The PostgreSQL client reports only one value, which takes the place of `machine`. */
export type Server = { readonly machine: string; readonly startedAtTicks: number };

/** A finished request. `server` is undefined if the request failed. */
export type ClientRequest = { readonly atMs: number; readonly server: Server | undefined };

export type Client = {
  readonly requests: readonly ClientRequest[];
  /** Waits for a response that arrives after this call, from a server that `accept` accepts. */
  readonly served: (what: string, accept: (server: Server) => boolean) => Promise<Server>;
};

export function isSameServer(one: Server | undefined, other: Server | undefined): boolean {
  return one?.machine === other?.machine && one?.startedAtTicks === other?.startedAtTicks;
}

/** Calls `act` while a client is running. `enter` is the command prefix for the client's network namespace. */
export async function withClient<Value>(
  enter: readonly string[],
  act: (client: Client) => Promise<Value>,
  command: readonly string[] = SERVICE_CLIENT,
): Promise<Value> {
  const [program = '', ...args] = [...enter, process.execPath, ...command];
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const requests: ClientRequest[] = [];
  createInterface({ input: child.stdout }).on('line', (line) => {
    const [at, machine, ticks = '0'] = line.split(' ');
    const server = machine === undefined ? undefined : { machine, startedAtTicks: Number(ticks) };
    requests.push({ atMs: Number(at), server });
  });
  const served: Client['served'] = async (what, accept) => {
    const fromMs = monotonicNow();
    const server = await eventuallyValue(
      what,
      () => requests.findLast((each) => each.server !== undefined && each.atMs > fromMs)?.server,
      (seen) => seen !== undefined && accept(seen),
    );
    if (server === undefined) throw new Error(`${what}: no response`);
    return server;
  };
  try {
    return await act({ requests, served });
  } finally {
    child.stdin.end();
  }
}

/**
 * Returns the longest time between two responses in seconds, or 0 if one server process responded to every request.
 * The first request must have succeeded.
 */
export function outageSeconds(requests: readonly ClientRequest[]): number {
  if (requests.every(({ server }) => isSameServer(server, requests[0]?.server))) return 0;
  return longestPauseSeconds(requests);
}

export function longestPauseSeconds(requests: readonly ClientRequest[]): number {
  const times = requests.flatMap(({ atMs, server }) => (server === undefined ? [] : [atMs]));
  const gaps = times.slice(1).map((atMs, index) => atMs - (times[index] ?? atMs));
  return gaps.length === 0 ? NaN : Math.max(...gaps) / 1000;
}
