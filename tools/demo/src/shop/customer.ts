/**
 * The customer, who runs outside the cluster. The customer buys at a steady rate, keeps every receipt, and repeats an
 * unanswered sale under the same ID until the till responds.
 */
import { randomBytes } from 'node:crypto';
import { createConnection, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseReceipts, type Receipt } from './receipts.ts';

const INTERVAL_MS = 20;
const TIMEOUT_MS = 200;

export type CustomerOptions = {
  readonly address: string;
  readonly port: number;
  /** The time from the start of one attempt to the start of the next. The default gives 50 sales per second. */
  readonly intervalMs?: number;
  /** The time after which the customer drops the connection and repeats the sale. */
  readonly timeoutMs?: number;
  readonly onReceipt?: (receipt: Receipt) => void;
};

/** One request to the till. The times are in milliseconds since the epoch. */
export type SaleAttempt = {
  readonly from: number;
  readonly to: number;
  readonly isServed: boolean;
};

export type Customer = {
  readonly receipts: readonly Receipt[];
  readonly attempts: readonly SaleAttempt[];
  /** Stops buying, and resolves when the current attempt has finished. */
  pause(): Promise<void>;
  /** Continues after `pause`, starting with the unanswered sale if there is one. */
  resume(): void;
};

export function startCustomer(options: CustomerOptions): Customer {
  const { address, port, intervalMs = INTERVAL_MS, timeoutMs = TIMEOUT_MS } = options;
  const name = randomBytes(2).toString('hex');
  const receipts: Receipt[] = [];
  const attempts: SaleAttempt[] = [];
  const buy = async (signal: AbortSignal): Promise<void> => {
    let socket: Socket | undefined;
    while (!signal.aborted) {
      const from = now();
      if (socket === undefined || socket.destroyed) socket = connect(address, port);
      const receipt = await requestReceipt(socket, `${name}-${receipts.length + 1}`, timeoutMs);
      attempts.push({ from, to: now(), isServed: receipt !== undefined });
      if (receipt === undefined) socket.destroy();
      else {
        receipts.push(receipt);
        options.onReceipt?.(receipt);
      }
      await sleep(Math.max(0, from + intervalMs - now()));
    }
    socket?.destroy();
  };
  let controller = new AbortController();
  let buying = buy(controller.signal);
  return {
    receipts,
    attempts,
    pause: () => {
      controller.abort();
      return buying;
    },
    resume: () => {
      if (!controller.signal.aborted) return;
      controller = new AbortController();
      const { signal } = controller;
      buying = buying.then(() => buy(signal));
    },
  };
}

function now(): number {
  return performance.timeOrigin + performance.now();
}

function connect(host: string, port: number): Socket {
  // An error is followed by the `close` event, which ends the current attempt.
  return createConnection({ host, port, noDelay: true }).on('error', () => undefined);
}

/** Returns the receipt for the sale, or undefined if the connection fails or the till does not respond in time. */
function requestReceipt(
  socket: Socket,
  id: string,
  timeoutMs: number,
): Promise<Receipt | undefined> {
  return new Promise((resolve) => {
    let response = '';
    const finish = (): void => {
      clearTimeout(timer);
      socket.off('data', collect).off('close', finish);
      resolve(parseReceipts(response).find((receipt) => receipt.id === id));
    };
    const collect = (data: Buffer): void => {
      response += data.toString('latin1');
      if (response.includes('\n')) finish();
    };
    const timer = setTimeout(finish, timeoutMs);
    socket.on('data', collect).on('close', finish).write(`${id}\n`);
  });
}
