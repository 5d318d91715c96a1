/** Reads the daemon's log for clients that cannot open the file. */
import { open } from 'node:fs/promises';
import { errorMessage, fail, isMissingFileError, ok, type Result } from '@holdfast/base';
import type { Methods, RpcFault } from '@holdfast/ipc';

/** Small enough that masking and encoding one part does not delay the main thread. */
const PART_BYTES = 256 * 1024;

export async function readLogPart(
  log: string,
  { before = Infinity, isRotated }: Methods['log.read']['params'],
): Promise<Result<Methods['log.read']['result'], RpcFault>> {
  try {
    const file = await open(isRotated ? `${log}.1` : log);
    try {
      const end = Math.min(before, (await file.stat()).size);
      const from = Math.max(0, end - PART_BYTES);
      const { buffer, bytesRead } = await file.read(Buffer.alloc(end - from), 0, end - from, from);
      // A line that fills the whole part is skipped.
      const skipped = from === 0 ? 0 : buffer.subarray(0, -1).indexOf('\n') + 1;
      const isLineStart = from === 0 || skipped > 0;
      const text = isLineStart ? buffer.toString('utf8', skipped, bytesRead) : '';
      return ok({ text: text.slice(0, text.lastIndexOf('\n') + 1), start: from + skipped });
    } finally {
      await file.close();
    }
  } catch (cause) {
    if (isMissingFileError(cause)) return ok({ text: '', start: 0 });
    return fail({ code: 'failed', message: `cannot read the log: ${errorMessage(cause)}` });
  }
}
