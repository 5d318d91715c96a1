/** Finds the processes of containers by their cgroups, which does not involve the engine. */
import { type HostSystem, readProcessTable } from '@holdfast/agent';

/** Matches the names that the systemd and cgroupfs drivers use, but not the scope of Podman's conmon. */
const CONTAINER_CGROUP = /\/(?:docker-|libpod-)?([\da-f]{64})(?:\.scope)?(?=\/|$)/gm;

const PROCESSES_MAX = 32;
const DESCRIPTORS_MAX = 256;

/** Returns the PIDs by container ID. The first is the oldest, which is the container's main process. */
export function containerProcesses(system: HostSystem): ReadonlyMap<string, readonly number[]> {
  const found = new Map<string, number[]>();
  const processes = [...readProcessTable(system).values()].sort(
    (a, b) => Number(a.startTime) - Number(b.startTime) || a.pid - b.pid,
  );
  for (const { pid } of processes) {
    const matches = (system.read(`/proc/${pid}/cgroup`) ?? '').matchAll(CONTAINER_CGROUP);
    for (const id of new Set([...matches].map(([, each = '']) => each))) {
      const pids = found.get(id) ?? [];
      pids.push(pid);
      found.set(id, pids);
    }
  }
  return found;
}

/** Returns true if one of the processes has a listening TCP socket, or a UDP socket below the ephemeral ports. */
export function isListening(system: HostSystem, pids: readonly number[]): boolean {
  const links = pids.slice(0, PROCESSES_MAX).flatMap((pid) =>
    system
      .list(`/proc/${pid}/fd`)
      .slice(0, DESCRIPTORS_MAX)
      .map((fd) => system.readLink(`/proc/${pid}/fd/${fd}`) ?? ''),
  );
  const sockets = new Set(links.filter((link) => link.startsWith('socket:')));
  if (sockets.size === 0) return false;
  return ['tcp', 'tcp6', 'udp', 'udp6'].some((table) =>
    (system.read(`/proc/${pids[0] ?? 0}/net/${table}`) ?? '').split('\n').some((line) => {
      const [, local = '', , state, , , , , , inode = ''] = line.trim().split(/\s+/);
      const isOpen = table.startsWith('tcp')
        ? state === '0A'
        : state === '07' && /:[0-7]...$/.test(local);
      return isOpen && sockets.has(`socket:[${inode}]`);
    }),
  );
}

/** Returns true if both processes exist, and are in different network namespaces. */
export function hasOtherNetwork(system: HostSystem, one?: number, other?: number): boolean {
  const [a, b] = [one, other].map((pid) => pid && system.readLink(`/proc/${pid}/ns/net`));
  return a !== undefined && b !== undefined && a !== b;
}
