/** Determines the exit code of the shell for each error code that a daemon can return. */
import { createServer } from 'node:net';
import { join } from 'node:path';
import { type Pair, runCheckoutProgram } from './pair.ts';

const FAULTS = [
  ...['stale', 'no-quorum', 'unknown-node', 'unknown-resource', 'unknown-agent', 'unknown-method'],
  ...['not-ready', 'timeout', 'unsafe', 'forbidden', 'unsupported', 'failed', 'invalid'],
];

export type FaultCodes = Readonly<Record<string, number | null>>;

export async function faultCodes(pair: Pair): Promise<FaultCodes> {
  let fault = '';
  const daemon = createServer((client) => {
    client.on('data', (chunk) => {
      const { id } = JSON.parse(String(chunk)) as { readonly id: number };
      const error = { code: -32000, message: `it is ${fault}`, data: { code: fault } };
      client.write(`${JSON.stringify({ jsonrpc: '2.0', id, error })}\n`);
    });
  });
  const path = join(pair.folder, 'fault.sock');
  daemon.listen(path);
  const codes: Record<string, number | null> = {};
  for (fault of FAULTS) {
    const line = ['packages/crm/dist/main.js', '--socket', path, 'fence', 'history'];
    codes[fault] = (await runCheckoutProgram(pair, line)).code;
  }
  daemon.close();
  return codes;
}
