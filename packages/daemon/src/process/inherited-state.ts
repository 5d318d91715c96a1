/** Resets the process state that the daemon inherits from its parent and would pass on to agents and their services. */
import { access, closeSync, readdirSync, readFileSync } from 'node:fs';
import { DAEMON_MALLOC_TUNABLES, DAEMON_THREAD_POOL_SIZE } from '@holdfast/base/installation';
import { CIB_FILE_VARIABLES } from '@holdfast/cib';

/** Files that agents create are readable only by root and its group (C1.4.3). */
const UMASK = 0o026;

/**
 * The kernel's O_CLOEXEC flag. Files that this process opened itself have this flag and are therefore closed in child
 * processes.
 */
const CLOSES_ON_EXEC = 0o2000000;

export function resetDaemonProcess(): void {
  // The daemon must not terminate if stderr goes to a closed terminal or a full disk.
  process.stderr.on('error', () => undefined);
  process.umask(UMASK);
  // With these variables set, agents that call crm_attribute would write to a shadow copy instead of the live CIB.
  for (const name of CIB_FILE_VARIABLES) Reflect.deleteProperty(process.env, name);
  // These settings suit the daemon, but would slow down a service with many threads.
  if (process.env['GLIBC_TUNABLES'] === DAEMON_MALLOC_TUNABLES)
    delete process.env['GLIBC_TUNABLES'];
  // The first asynchronous call creates the pool, after which the variable is no longer needed.
  access('/', () => undefined);
  if (process.env['UV_THREADPOOL_SIZE'] === DAEMON_THREAD_POOL_SIZE)
    delete process.env['UV_THREADPOOL_SIZE'];
  for (const fd of inheritedFiles()) closeQuietly(fd);
}

/**
 * Returns the inherited file descriptors. A lock or terminal left open by the parent shell would otherwise be held by
 * every service forever.
 */
function inheritedFiles(): readonly number[] {
  // A parent process that has an IPC channel to this process still needs that descriptor.
  if (process.connected) return [];
  try {
    return readdirSync('/proc/self/fd')
      .map(Number)
      .filter((fd) => fd > 2 && isPassedOn(fd));
  } catch {
    return [];
  }
}

function isPassedOn(fd: number): boolean {
  try {
    const flags = /^flags:\s*([0-7]+)/m.exec(readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8'))?.[1];
    return flags !== undefined && (Number.parseInt(flags, 8) & CLOSES_ON_EXEC) === 0;
  } catch {
    // This was the descriptor used to read the directory.
    return false;
  }
}

function closeQuietly(fd: number): void {
  try {
    closeSync(fd);
  } catch {
    // Already closed.
  }
}
