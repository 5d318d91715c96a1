/**
 * Runs concurrent writers on the daemon's socket: `holdfast-writer.js NODE COUNT SECONDS`. Prints one line per writer
 * with the numbers of accepted and rejected changes.
 */
import { connect, socketPath } from '@holdfast/ipc';

const [node = '', count = '1', seconds = '1'] = process.argv.slice(2);

async function write(writer: number): Promise<string> {
  const client = await connect(socketPath({}), 5000);
  const end = performance.now() + Number(seconds) * 1000;
  let [changes, refused] = [0, 0];
  while (performance.now() < end) {
    const value = String(changes + refused);
    const change = {
      node,
      name: `bench${writer}`,
      value,
      lifetime: 'forever',
      user: 'root',
    } as const;
    const answer = await client.call('node.attribute', change);
    if (answer.ok) changes += 1;
    else refused += 1;
  }
  client.close();
  return `${changes} ${refused}\n`;
}

const ends = await Promise.all(Array.from({ length: Number(count) }, (_, index) => write(index)));
process.stdout.write(ends.join(''));
