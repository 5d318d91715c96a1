/** Copies files from one node to another, in pieces of a fixed size. */
import { buffer } from 'node:stream/consumers';
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import type { FileNodes } from './changes.ts';
import type { FileNode, AfterCopy, FileChange, FileState } from './requests.ts';
import { packFiles } from './local/reading.ts';

const MIB = 2 ** 20;
/** An archive from another host arrives in one piece, which SSH limits to 256 MiB. */
const COPY_BYTES_MAX = 240 * MIB;
const PIECE_BYTES = 4 * MIB;

type CopyOptions = AfterCopy & {
  /** 0.6.0 accepts an archive only in one piece. */
  readonly hasOldRelease?: boolean;
  /** Set if both nodes are to record the copy in their baselines. */
  readonly isRecorded?: boolean;
};

/** Returns an error that names the largest file, if the files are too large for one copy. */
export function findSizeError(files: readonly FileChange[]): string | undefined {
  const sizeOf = ({ here }: FileChange): number => (here?.type === 'f' ? here.sizeBytes : 0);
  const total = files.reduce((sum, file) => sum + sizeOf(file), 0);
  if (total <= COPY_BYTES_MAX) return undefined;
  const largest = files.reduce((a, b) => (sizeOf(b) > sizeOf(a) ? b : a));
  return `the files have ${Math.ceil(total / MIB)} MiB, but one copy is limited to ${COPY_BYTES_MAX / MIB} MiB; the largest is ${largest.path} with ${Math.ceil(sizeOf(largest) / MIB)} MiB; keep data on a volume, or copy fewer files at a time`;
}

/**
 * Changes nothing unless the whole archive has arrived, and all files are still as they were compared. Returns the
 * results of the tests and reloads.
 */
export async function copyFiles(
  [source, destination]: FileNodes,
  files: readonly FileChange[],
  backup: string,
  { hasOldRelease = false, isRecorded = false, ...after }: CopyOptions = {},
): Promise<Result<readonly string[], string>> {
  if (files.length === 0) return ok([]);
  const error = findSizeError(files);
  if (error !== undefined) return fail(error);
  const paths = files.filter(({ here }) => here !== undefined).map(({ path }) => path);
  const archive = pack(source, paths);
  const sending = hasOldRelease ? buffer(archive).then(ok) : upload(archive, destination, backup);
  const sent = await sending.catch((cause: unknown) => fail(errorMessage(cause)));
  if (!sent.ok) return sent;
  const changes = files.map(({ path, here, there }) => ({
    path,
    here: here && sentFields(here),
    there: there && sentFields(there),
  }));
  const installed = await destination.request(
    {
      operation: 'install',
      changes,
      backup,
      isUploaded: sent.value === undefined,
      ...after,
      ...(isRecorded && { peer: source.name }),
    },
    sent.value,
  );
  if (!installed.ok) return installed;
  if (isRecorded) await source.request({ operation: 'copied', peer: destination.name, changes });
  return ok(installed.value.toString().split('\n').slice(0, -1));
}

function sentFields({ type, digest, mode, owner }: FileState): FileState {
  return { type, digest, mode, owner };
}

async function* pack(source: FileNode, paths: readonly string[]): AsyncGenerator<Buffer> {
  if (source.isThisHost) {
    yield* packFiles(paths);
    return;
  }
  const archive = await source.request({ operation: 'pack', paths });
  if (!archive.ok) throw new Error(archive.fault);
  yield archive.value;
}

/** Returns an archive that fits into one piece instead of sending it, because it can go with the changes. */
async function upload(
  archive: AsyncIterable<Buffer>,
  destination: FileNode,
  backup: string,
): Promise<Result<Buffer | undefined, string>> {
  let isStarted = false;
  for await (const { bytes, isLast } of piecesOf(archive)) {
    if (isLast && !isStarted) return ok(bytes);
    isStarted = true;
    const sent = await destination.request({ operation: 'upload', backup }, bytes);
    if (!sent.ok) return sent;
  }
  return ok(undefined);
}

/** All pieces share one buffer. */
async function* piecesOf(
  archive: AsyncIterable<Buffer>,
): AsyncGenerator<{ readonly bytes: Buffer; readonly isLast: boolean }> {
  const piece = Buffer.allocUnsafe(PIECE_BYTES);
  let filled = 0;
  for await (const chunk of archive)
    for (let at = 0; at < chunk.length;) {
      if (filled === PIECE_BYTES) {
        yield { bytes: piece, isLast: false };
        filled = 0;
      }
      const copied = chunk.copy(piece, filled, at);
      [filled, at] = [filled + copied, at + copied];
    }
  yield { bytes: piece.subarray(0, filled), isLast: true };
}
