/** The requests with which one node lists, reads and replaces the files of another. */
import { hash } from 'node:crypto';
import { basename, dirname, join } from 'node:path';
import { FILE_BACKUPS, type Result } from '@holdfast/base';
import type { SyntaxTest } from './syntax-tests.ts';

export type FileState = {
  /** A file, a link or a directory. */
  readonly type: 'f' | 'l' | 'd';
  /** The checksum of a file, or the target of a link. */
  readonly digest: string;
  readonly mode: string;
  /** `USER:GROUP`, as it is compared and set. */
  readonly owner: string;
};

export type FileVersion = FileState & { readonly sizeBytes: number };

export type FileListing = ReadonlyMap<string, FileVersion>;

/** `here` is the version on the source, and `there` that on the destination. */
export type FileChange<Version = FileVersion> = {
  readonly path: string;
  readonly here?: Version | undefined;
  readonly there?: Version | undefined;
};

/** What the destination does after it has switched the files. */
export type AfterCopy = {
  readonly tests?: readonly SyntaxTest[];
  /** The data directories of the PostgreSQL servers to reload. */
  readonly databases?: readonly string[];
};

export type InstallRequest = AfterCopy & {
  readonly operation: 'install';
  readonly changes: readonly FileChange<FileState>[];
  readonly backup: string;
  /** Set if the archive was sent in earlier requests. */
  readonly isUploaded?: boolean;
  /** The name of the source, if the copy is to be recorded in the baseline. */
  readonly peer?: string;
};

export type FileRequest =
  | {
      readonly operation: 'list' | 'read' | 'pack';
      readonly paths: readonly string[];
      /** The paths at which a list stops. If present, the list is detailed. */
      readonly mounts?: readonly string[];
    }
  | { readonly operation: 'upload'; readonly backup: string }
  | InstallRequest
  | {
      readonly operation: 'copied';
      readonly peer: string;
      readonly changes: InstallRequest['changes'];
    }
  | { readonly operation: 'recall'; readonly peer: string; readonly knownDigest?: string }
  | { readonly operation: 'remember'; readonly peer: string; readonly replacedDigest: string };

/** The fields that the first line of a request to another node has in addition. */
export type RequestHeader = {
  readonly resources?: readonly string[] | undefined;
  /** The length of the content that follows the line. */
  readonly archiveBytes: number;
  readonly acceptsBrotli?: boolean;
  /** Set if another request or an empty line will follow. */
  readonly staysOpen?: boolean;
};

/** Lets `cluster files` serve any path. Someone who can log in can set it, but a request through the daemons cannot. */
export const ANY_PATH_VARIABLE = 'HOLDFAST_SERVES_ANY_PATH';

/** The response to `recall` if the node's baseline has the known digest. */
export const SAME_BASELINE = '=';

/** Ends a detailed list. 0.6.0 neither asks for the details nor sends them. */
export const LIST_END = 'end\0';

export function checksumOfBytes(bytes: Buffer): string {
  return hash('sha256', bytes);
}

export function fileBackupDirectory(nowMs: number): string {
  return join(FILE_BACKUPS, new Date(nowMs).toISOString());
}

export function uploadPath(backup: string): string {
  return join(dirname(backup), `.upload-${basename(backup)}`);
}

/** Returns the directories above the paths, except the root directory. Those of one path begin with the nearest. */
export function parentsOf(paths: Iterable<string>): ReadonlySet<string> {
  const parents = new Set<string>();
  for (const path of paths)
    for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
      const parent = path.slice(0, end);
      if (parents.has(parent)) break;
      parents.add(parent);
    }
  return parents;
}

/** Returns the nearest of `tops` that is the path or one of its parents. */
export function topOf(tops: ReadonlySet<string>, path: string): string | undefined {
  if (tops.size === 0) return undefined;
  for (let end = path.length; end > 0; end = path.lastIndexOf('/', end - 1))
    if (tops.has(path.slice(0, end))) return path.slice(0, end);
  return undefined;
}

export type FileNode = {
  readonly name: string;
  /** Set if this process can read the node's files itself. */
  readonly isThisHost: boolean;
  readonly request: (request: FileRequest, content?: Buffer) => Promise<Result<Buffer, string>>;
};
