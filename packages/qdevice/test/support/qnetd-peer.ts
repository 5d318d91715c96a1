/** Runs the installed corosync-qnetd on a loopback port, without TLS. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, createServer, type AddressInfo } from 'node:net';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';

export type QnetdPeer = {
  readonly port: number;
  readonly pid: number | undefined;
  readonly stop: () => Promise<void>;
};

export async function startQnetd(program: string): Promise<QnetdPeer> {
  const directory = await mkdtemp(join(tmpdir(), 'qnetd-'));
  const port = await findFreePort();
  const files = `lock_file=${directory}/pid,local_socket_file=${directory}/socket`;
  const options = ['-f', '-s', 'off', '-l', '127.0.0.1', '-p', String(port), '-S', files];
  const server = spawn(program, options, { stdio: 'ignore' });
  await untilListening(server, port);
  return {
    port,
    pid: server.pid,
    stop: async () => {
      server.kill();
      if (server.exitCode === null) await once(server, 'exit');
      await rm(directory, { recursive: true });
    },
  };
}

export async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
}

async function untilListening(server: ChildProcess, port: number): Promise<void> {
  await eventually(`corosync-qnetd listens on port ${port}`, async () => {
    if (server.exitCode !== null) throw new Error('corosync-qnetd ended at once');
    const socket = connect(port, '127.0.0.1');
    const isOpen = await Promise.race([
      once(socket, 'connect').then(() => true),
      once(socket, 'error').then(() => false),
    ]).catch(() => false);
    socket.destroy();
    return isOpen;
  });
}
