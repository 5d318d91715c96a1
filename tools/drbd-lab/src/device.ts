/** A synchronous client for the block device of a node. It uses the protocol described in requests.ts. */
import { execFileSync } from 'node:child_process';
import {
  closeSync,
  openSync,
  readFileSync,
  existsSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { threadId } from 'node:worker_threads';
import type { DeviceErrorCode } from '@holdfast/simulated-drbd';
import { readStatusFile } from './files.ts';
import { drbdPaths } from './paths.ts';

/** Every method except `release` and `disconnect` throws a `DrbdDeviceError` unless the node is primary. */
export type DrbdDevice = {
  readonly sizeBytes: number;
  read(offset: number, length: number): Buffer;
  /**
   * Returns once both disks have the data or the peer has been fenced. A write is atomic only if it falls within a
   * single block.
   */
  write(offset: number, data: Uint8Array): void;
  /** Keeps the device open, as a mount does, until `release` or a power cut. An open device cannot be demoted. */
  hold(holder: string): void;
  release(holder: string): void;
  /** Removes the files of this client. It does not release the device. */
  disconnect(): void;
};

const MESSAGES: Readonly<Record<DeviceErrorCode, string>> = {
  EROFS: 'the node is not primary',
  ENODEV: 'the resource is not up',
  ENOSPC: 'the range is outside the device',
  EIO: 'the simulated DRBD did not complete the request',
};

export class DrbdDeviceError extends Error {
  readonly code: DeviceErrorCode;

  constructor(code: DeviceErrorCode) {
    super(`/dev/drbd0: ${MESSAGES[code]}`);
    this.code = code;
  }
}

const POLL_MS = 0.5;
const NEVER_NOTIFIED = new Int32Array(new SharedArrayBuffer(4));

let clients = 0;

export function connectDrbdDevice(root: string): DrbdDevice {
  const absoluteRoot = resolve(root);
  const paths = drbdPaths(absoluteRoot);
  clients += 1;
  const client = join(paths.run, `device-${process.pid}-${threadId}-${clients}`);
  const request = (...args: readonly (string | number)[]): string => {
    if (readStatusFile(absoluteRoot) === undefined) throw new DrbdDeviceError('ENODEV');
    return exchange(absoluteRoot, client, ['device', ...args]);
  };
  return {
    sizeBytes: statSync(paths.image).size,
    read: (offset, length) => Buffer.from(request('read', offset, length), 'base64'),
    write: (offset, data) => void request('write', offset, Buffer.from(data).toString('base64')),
    hold: (holder) => void request('open', encodeURIComponent(holder)),
    release: (holder) => {
      if (readStatusFile(absoluteRoot) !== undefined) request('close', encodeURIComponent(holder));
    },
    disconnect: () => {
      for (const suffix of ['.request', '.response']) rmSync(client + suffix, { force: true });
    },
  };
}

function exchange(root: string, client: string, args: readonly (string | number)[]): string {
  const fifo = `${client}.response`;
  // The FIFO is missing at the first request, and after the node has rebooted.
  if (statSync(fifo, { throwIfNoEntry: false }) === undefined) execFileSync('mkfifo', [fifo]);
  writeFileSync(`${client}.request`, `${args.join('\n')}\n`);
  const writer = openSync(fifo, 'r+');
  const reader = openSync(fifo, 'r');
  try {
    try {
      writeFileSync(drbdPaths(root).requests, `${basename(client)}\n`, { flag: 'r+' });
      while (readStatusFile(root) !== undefined && existsSync(`${client}.request`))
        Atomics.wait(NEVER_NOTIFIED, 0, 0, POLL_MS);
    } finally {
      closeSync(writer);
    }
    return parseResponse(readFileSync(reader, 'latin1'));
  } finally {
    closeSync(reader);
  }
}

function parseResponse(response: string): string {
  if (response.endsWith('=0\n')) return response.startsWith('1') ? response.slice(1, -4) : '';
  const code = /^2(EROFS|ENODEV|ENOSPC)\n/.exec(response)?.[1] ?? 'EIO';
  throw new DrbdDeviceError(code as DeviceErrorCode);
}
