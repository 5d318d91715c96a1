/**
 * A client outside the cluster. It inserts 1, 2, 3 … into the table `numbers`, one per transaction, and prints each
 * number when its commit is acknowledged. The arguments are a psql connection string and the first number.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

/** Response timeout, after which the connection is abandoned. A dead server does not close its connections. */
const ANSWER_MS = 2000;
const PAUSE_MS = 10;
const RECONNECT_MS = 100;

const [, , connection = '', first = '1'] = process.argv;
let next = Number(first);
for (;;) {
  await writeWhileConnected();
  await sleep(RECONNECT_MS);
}

async function writeWhileConnected(): Promise<void> {
  const words = ['--no-psqlrc', '--tuples-only', '--no-align', '--quiet', '--set=ON_ERROR_STOP=1'];
  const psql = spawn('psql', [...words, `--dbname=${connection}`], {
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  psql.stdin.on('error', () => undefined);
  const ended = once(psql, 'close');
  const limit = setTimeout(() => psql.kill('SIGKILL'), ANSWER_MS);
  const writeNext = (): void => {
    psql.stdin.write(`insert into numbers values (${next}) returning n;\n`);
  };
  createInterface({ input: psql.stdout }).on('line', (line) => {
    process.stdout.write(`${line}\n`);
    next = Number(line) + 1;
    limit.refresh();
    setTimeout(writeNext, PAUSE_MS);
  });
  writeNext();
  await ended;
  clearTimeout(limit);
}
