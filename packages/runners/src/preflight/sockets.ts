/** Reads the listening sockets of the host, and the open files of a resource's processes. */
import { readdir, readFile, readlink } from 'node:fs/promises';
import { readListeningSockets } from '@holdfast/base/sockets';

export type Endpoint = {
  readonly protocol: 'tcp' | 'udp';
  readonly address: string;
  readonly port: number;
};
/** `socket` is the target of a link in /proc/PID/fd. */
export type Listener = Endpoint & { readonly socket: string };

export const PROCESSES_MAX = 16;
export const DESCRIPTORS_MAX = 128;

/** Returns an empty string if the file is unreadable. */
export function readKernelFile(path: string): Promise<string> {
  return readFile(path, 'utf8').catch(() => '');
}

export async function readListeners(protocol: Endpoint['protocol']): Promise<readonly Listener[]> {
  return (await readListeningSockets(protocol)).map(({ address, port, inode }) => ({
    protocol,
    address,
    port,
    socket: `socket:[${inode}]`,
  }));
}

export async function withDescendants(
  pids: readonly number[],
  max = PROCESSES_MAX,
): Promise<readonly number[]> {
  const all = new Set(pids.slice(0, max));
  for (const pid of all)
    for (const child of (await readKernelFile(`/proc/${pid}/task/${pid}/children`)).match(/\d+/g) ??
      [])
      if (all.size < max) all.add(Number(child));
  return [...all];
}

/** Maps each open file or socket to one of its links in /proc. */
export async function readOpenFiles(pids: readonly number[]): Promise<ReadonlyMap<string, string>> {
  const links = new Map<string, string>();
  for (const pid of pids) {
    const numbers = (await readdir(`/proc/${pid}/fd`).catch(() => [])).map(Number);
    for (const number of numbers.sort((a, b) => a - b).slice(0, DESCRIPTORS_MAX)) {
      const link = `/proc/${pid}/fd/${number}`;
      links.set(await readlink(link).catch(() => ''), link);
    }
  }
  return links;
}
