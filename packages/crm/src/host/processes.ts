/** Finds this host's processes by name, ignoring those in containers. */
import { readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';

export type HostProcess = { readonly pid: number; readonly name: string };

/** Returns the processes whose root directory is `root` and whose name is in `names`. */
export function hostProcessesNamed(
  root: string,
  names: ReadonlySet<string>,
): readonly HostProcess[] {
  const mounts = linkOf('/proc/self/ns/mnt');
  const place = realpathSync(root);
  return readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry))
    .flatMap((entry): readonly HostProcess[] => {
      const name = nameOf(entry);
      if (name === undefined || !names.has(name)) return [];
      const isHere =
        linkOf(`/proc/${entry}/ns/mnt`) === mounts && linkOf(`/proc/${entry}/root`) === place;
      return isHere ? [{ pid: Number(entry), name }] : [];
    });
}

/** Returns a process's name, which the kernel truncates to 15 characters. */
function nameOf(pid: string): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/comm`, 'utf8').trim();
  } catch {
    // The process has exited in the meantime.
    return undefined;
  }
}

function linkOf(path: string): string | undefined {
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
}
