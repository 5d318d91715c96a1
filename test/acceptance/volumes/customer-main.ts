/** Buys from the till at the given address, and prints each receipt, until stdin is closed. */
import { startCustomer } from '@holdfast/demo';

const [, , address, interval] = process.argv;
if (address === undefined || interval === undefined)
  throw new Error('usage: customer-main.js ADDRESS INTERVAL_MS');
startCustomer({
  address,
  port: 8080,
  intervalMs: Number(interval),
  timeoutMs: 10_000,
  onReceipt: ({ number, id }) => {
    process.stdout.write(`${number} ${id}\n`);
  },
});
process.stdin.resume().once('end', () => process.exit());
