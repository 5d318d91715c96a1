/** Floods a node with forged datagrams from a member's address, as fast as the kernel accepts them. */
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { NamespaceHosts } from '@holdfast/harness/namespaces.js';
import { PORT } from './cluster.ts';

const SOURCE = fileURLToPath(new URL('../../../acceptance/ring/flood.c', import.meta.url));

/**
 * A script that listens in place of a node that is not running, and prints the unencrypted header of the first
 * datagram from a given address.
 */
const EAR = `
  const [, from, to, port] = process.argv;
  const socket = require('node:dgram').createSocket('udp4');
  socket.on('message', (bytes, { address }) => {
    // A shorter datagram is a presence probe.
    if (address !== from || bytes.length < 24) return;
    process.stdout.write(bytes.subarray(0, 24).toString('hex'));
    process.exit(0);
  });
  socket.bind(Number(port), to);
`;

function output(command: readonly string[]): Promise<string> {
  const [program = '', ...args] = command;
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  let text = '';
  child.stdout.setEncoding('utf8').on('data', (more: string) => {
    text += more;
  });
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', () => {
      resolve(text);
    });
  });
}

export type Flood = {
  /** The node whose address is forged as the sender. */
  readonly from: number;
  readonly to: number;
  readonly forMs: number;
  /** Datagrams per second. */
  readonly rate: number;
};

/**
 * Sends the flood and returns the number of datagrams sent. `absent` is a configured node that is not running; a real
 * header is captured from the traffic sent to it.
 */
export async function flood(
  { addressOf, enter }: NamespaceHosts,
  absent: number,
  { from, to, forMs, rate }: Flood,
): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'hf-ring-flood-'));
  try {
    const program = join(folder, 'flood');
    const built = spawnSync('cc', ['-O2', '-o', program, SOURCE], { encoding: 'utf8' });
    if (built.status !== 0)
      throw new Error(`cannot compile the flood generator (npm run setup:peers): ${built.stderr}`);
    const [source, port] = [addressOf(from, 0), `${PORT}`];
    const ear = [process.execPath, '-e', EAR, source, addressOf(absent, 0), port];
    const header = await output([...enter(absent), ...ear]);
    const words = [source, addressOf(to, 0), port, header, `${forMs}`, `${rate}`];
    return Number(await output([...enter(to), program, ...words]));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
