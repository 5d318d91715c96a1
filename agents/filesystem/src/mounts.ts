/** The mount table of a namespace, as the kernel reports it. */
import type { TimedAgentContext } from '@holdfast/agent';

export type Mount = {
  /** Unique on the host while the mount exists. */
  readonly id: number;
  readonly parent: number;
  /** `MAJOR:MINOR`; the same for all mounts of one filesystem. */
  readonly deviceNumber: string;
  /** The directory within the filesystem that forms the root of this mount. For most bind mounts it is not `/`. */
  readonly root: string;
  readonly directory: string;
  readonly source: string;
  readonly type: string;
  /** The options of both the mount and its filesystem. */
  readonly options: readonly string[];
};

const MOUNTS_FILE = '/proc/self/mountinfo';

/** Rejects if the table is unreadable, because an empty one would mean "stopped". */
export async function readHostMounts({
  files,
}: Pick<TimedAgentContext, 'files'>): Promise<readonly Mount[]> {
  const text = await files.read(MOUNTS_FILE);
  if (text === undefined)
    throw new Error(`cannot determine what is mounted: ${MOUNTS_FILE} does not exist`);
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
  const { code, stdout } = await context.run(['readlink', '-m', directory]);
  return code === 0 && stdout.startsWith('/') ? stdout.replace(/\n$/, '') : directory;
}

export function readMounts(text: string): readonly Mount[] {
  return text.split('\n').flatMap((line) => {
    const [mounted = '', filesystem = ''] = line.split(' - ');
    const [id, parent, deviceNumber = '', root = '', directory, options = ''] = mounted.split(' ');
    const [type, source, more = ''] = filesystem.split(' ');
    if (directory === undefined || type === undefined || source === undefined) return [];
    return {
      ...{ id: Number(id), parent: Number(parent), deviceNumber, type },
      root: unescapeMountField(root).replace(/\/\/deleted$/, ''),
      directory: unescapeMountField(directory),
      source: unescapeMountField(source),
      options: `${options},${more}`.split(','),
    };
  });
}

/** Returns the mount that `path` resolves to. Other mounts with the same path may be hidden beneath it. */
export function visibleMount(mounts: readonly Mount[], path: string): Mount | undefined {
  const onPath = mounts
    .filter(({ directory }) => isBelow(directory, path))
    .sort((a, b) => a.directory.length - b.directory.length);
  const ids = new Set(mounts.map(({ id }) => id));
  let visible = onPath.find(({ id, parent }) => parent === id || !ids.has(parent));
  for (let depth = 0; depth < onPath.length; depth += 1) {
    const current = visible?.id;
    visible = onPath.find(({ id, parent }) => parent === current && id !== current) ?? visible;
  }
  return visible;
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

/** Spaces and backslashes are written as octal escapes. */
export function unescapeMountField(text: string): string {
  return text.replaceAll(/\\([0-7]{3})/g, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 8)),
  );
}

export function isBelow(directory: string, other: string): boolean {
  return other === directory || other.startsWith(directory === '/' ? '/' : `${directory}/`);
}
