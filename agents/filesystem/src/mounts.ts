/** The mount table of a namespace, as the kernel reports it. */
import { type Ran, type TimedAgentContext, UnknownStateError } from '@holdfast/agent';
import { type Mount, readMounts } from '@holdfast/base';

const MOUNTS_FILE = '/proc/self/mountinfo';

/** Throws if the command was killed or not started, which shows nothing about the filesystem. */
export function requireExit(ran: Ran): Ran {
  if (ran.failure !== undefined) throw new UnknownStateError(ran.failure);
  return ran;
}

/** Rejects if the table is unreadable, because an empty one would mean "stopped". */
export async function readHostMounts({
  files,
}: Pick<TimedAgentContext, 'files'>): Promise<readonly Mount[]> {
  const text = await files.read(MOUNTS_FILE);
  if (text === undefined)
    throw new UnknownStateError(`cannot determine what is mounted: ${MOUNTS_FILE} does not exist`);
  return readMounts(text);
}

/**
 * Resolves symbolic links, as the kernel does. Mount points are not accessed, because their file server may be down.
 */
export async function findRealDirectory(
  context: Pick<TimedAgentContext, 'files' | 'run'>,
  given: string,
): Promise<string> {
  const directory = given.replace(/(?<=[^/])\/+$/, '');
  const mounts = await readHostMounts(context);
  if (mounts.some((mount) => mount.directory === directory)) return directory;
  const { code, stdout } = requireExit(await context.run(['readlink', '-m', directory]));
  return code === 0 && stdout.startsWith('/') ? stdout.replace(/\n$/, '') : directory;
}

/** Returns the given mounts and everything mounted on or in them, each after its parent. */
export function withSubmounts(mounts: readonly Mount[], tops: readonly Mount[]): readonly Mount[] {
  const ordered = new Set(tops);
  for (const { id } of ordered) {
    for (const child of mounts.filter((each) => each.parent === id && each.id !== id)) {
      // Move the child after its parent.
      ordered.delete(child);
      ordered.add(child);
    }
  }
  return [...ordered];
}
