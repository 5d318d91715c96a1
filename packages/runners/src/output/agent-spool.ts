/**
 * The files to which shell agents write their log messages (`HA_LOGFILE`). They are in `run/`, because an agent that
 * wrote to a hanging log disk would time out, and a failed stop fences the node.
 */
import { closeSync, fstatSync, ftruncateSync, openSync, readSync } from 'node:fs';

const TAKEN_BYTES_MAX = 256 * 1024;

/** Returns the last lines of the file, and empties it. It is not removed, because a process may keep it open. */
export function takeAgentSpool(path: string): string {
  let file: number | undefined;
  try {
    file = openSync(path, 'r+');
    const { size } = fstatSync(file);
    if (size === 0) return '';
    const bytes = Buffer.alloc(Math.min(size, TAKEN_BYTES_MAX));
    const length = readSync(file, bytes, 0, bytes.length, size - bytes.length);
    ftruncateSync(file);
    const text = bytes.toString('utf8', size > bytes.length ? bytes.indexOf('\n') + 1 : 0, length);
    return text.endsWith('\n') ? text : `${text}\n`;
  } catch {
    // Most agents never create the file.
    return '';
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
