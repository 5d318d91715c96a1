/**
 * The customer as a program: `customer-main.js ADDRESS:PORT [SALES]`. It prints each receipt, and exits after the
 * given number of sales or on SIGINT or SIGTERM. It imports only `customer.js` and `receipts.js`.
 */
import { startCustomer } from './customer.ts';

const EXIT_USAGE = 64;
const TIMEOUT_MS = 2000;

const [, , till = '', count = 'Infinity'] = process.argv;
const [, address, port] = /^(.+):(\d{1,5})$/.exec(till) ?? [];
if (address === undefined || Number(port) > 65_535 || !(Number(count) >= 1)) {
  process.stderr.write('usage: customer ADDRESS:PORT [SALES]\n');
  process.exit(EXIT_USAGE);
}
const customer = startCustomer({
  address,
  port: Number(port),
  timeoutMs: TIMEOUT_MS,
  onReceipt: ({ number, id }) => {
    process.stdout.write(`${number} ${id}\n`);
    if (customer.receipts.length >= Number(count)) void customer.pause();
  },
});
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => void customer.pause());
process.stdout.on('error', () => void customer.pause());
