/**
 * A shop's till: `till-main.js --directory DIR --listen ADDRESS:PORT [--no-fsync]`.
 *
 * A client sends a sale ID on one line. The till appends `NUMBER ID` to DIR/sales.log, calls fsync, and only then
 * responds with the same line, which is the receipt. A repeated ID gets its original receipt.
 *
 * The till knows nothing about the cluster. This file imports only from Node.js, so it can be copied to any host as
 * `till.mjs`. `--no-fsync` is an injected bug, with which tests show that they detect lost receipts.
 */
import { type FileHandle, open } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

const USAGE = 'usage: till --directory DIR --listen ADDRESS:PORT [--no-fsync]';
const EXIT_USAGE = 64;
const SALE_ID = /^[\w.-]{1,64}$/;
const REQUEST_BYTES_MAX = 4096;

type Ledger = {
  readonly file: FileHandle;
  /** The receipt number of each sale ID. */
  readonly numbers: Map<string, number>;
  readonly usesFsync: boolean;
};

function exitWith(code: number, message: string): never {
  process.stderr.write(`till: ${message}\n`);
  process.exit(code);
}

/** After a failed write or fsync the contents of the disk are unknown, so the till must not respond again. */
function abort(cause: unknown): never {
  exitWith(1, cause instanceof Error ? cause.message : String(cause));
}

/**
 * Opens the ledger and removes an incomplete last line, which a power loss can leave. The previous till may have
 * exited between a write and its fsync, so the ledger is flushed before any of its receipts is issued again.
 */
async function openLedger(directory: string, usesFsync: boolean): Promise<Ledger> {
  const file = await open(join(directory, 'sales.log'), 'a+');
  const text = await file.readFile('latin1');
  const complete = text.slice(0, text.lastIndexOf('\n') + 1);
  if (complete.length < text.length) await file.truncate(complete.length);
  const numbers = new Map<string, number>();
  for (const [, number = '', id = ''] of complete.matchAll(/^(\d+) (\S+)$/gm)) {
    numbers.set(id, Number(number));
  }
  if (usesFsync) {
    await file.sync();
    const parent = await open(directory, 'r');
    await parent.sync();
    await parent.close();
  }
  return { file, numbers, usesFsync };
}

async function sell({ file, numbers, usesFsync }: Ledger, id: string): Promise<string> {
  if (!SALE_ID.test(id)) return 'error: a sale ID has 1 to 64 letters, digits, "_", "." or "-"\n';
  const known = numbers.get(id);
  const receipt = `${known ?? numbers.size + 1} ${id}\n`;
  if (known !== undefined) return receipt;
  await file.appendFile(receipt);
  if (usesFsync) await file.sync();
  numbers.set(id, numbers.size + 1);
  return receipt;
}

/** Returns a connection handler. The sales of all connections are processed one at a time, in order of arrival. */
function serve(ledger: Ledger): (socket: Socket) => void {
  let queue: Promise<unknown> = Promise.resolve();
  return (socket) => {
    let pending = '';
    socket.on('error', () => socket.destroy());
    socket.on('end', () => void queue.then(() => socket.end()));
    socket.on('data', (data) => {
      const lines = (pending + data.toString('latin1')).split('\n');
      pending = lines.pop() ?? '';
      if (pending.length > REQUEST_BYTES_MAX) socket.destroy();
      for (const line of lines) {
        queue = queue.then(async () => socket.write(await sell(ledger, line.trim()))).catch(abort);
      }
    });
  };
}

function readOptions(): { directory: string; host: string; port: number; usesFsync: boolean } {
  const options = {
    directory: { type: 'string' },
    listen: { type: 'string' },
    'no-fsync': { type: 'boolean' },
  } as const;
  try {
    const { values } = parseArgs({ options });
    const [, host, port] = /^(.+):(\d+)$/.exec(values.listen ?? '') ?? [];
    const { directory } = values;
    if (directory === undefined || host === undefined) return exitWith(EXIT_USAGE, USAGE);
    return { directory, host, port: Number(port), usesFsync: values['no-fsync'] !== true };
  } catch {
    return exitWith(EXIT_USAGE, USAGE);
  }
}

const { directory, host, port, usesFsync } = readOptions();
const ledger = await openLedger(directory, usesFsync).catch(abort);
createServer({ allowHalfOpen: true, noDelay: true }, serve(ledger))
  .on('error', abort)
  .listen(port, host);
process.on('SIGTERM', () => process.exit(0));
