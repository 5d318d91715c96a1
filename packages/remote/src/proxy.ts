/** Reaches a host through the jump host or proxy command in the OpenSSH configuration. */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { Duplex } from 'node:stream';
import type { SshSettings } from './ssh-config.ts';

export type SshProxy = {
  /** The byte stream to the host's SSH server. */
  readonly stream: Duplex;
  /** Waits briefly for the proxy to exit, and returns its error output. */
  readonly errorOutput: () => Promise<string>;
  readonly stop: () => void;
};

const ERROR_LENGTH_MAX = 2000;
const EXIT_WAIT_MS = 500;

/** Starts the proxy, or returns undefined if the host is reached directly. */
export function startSshProxy(
  settings: SshSettings,
  sshDirectory: string,
  mayPrompt: boolean,
): SshProxy | undefined {
  const [program, ...args] = proxyCommandLine(settings, sshDirectory, mayPrompt);
  if (program === undefined) return undefined;
  const child = spawn(program, args);
  let errors = '';
  child.on('error', (cause) => (errors = cause.message));
  child.stderr.on('data', (data) => (errors = `${errors}${String(data)}`.slice(-ERROR_LENGTH_MAX)));
  const exited = new Promise((resolve) => child.once('close', resolve));
  // Node's type declarations omit the documented pair of Node streams.
  const stream = Duplex.from({ readable: child.stdout, writable: child.stdin } as never);
  stream.on('error', () => undefined);
  return {
    stream,
    errorOutput: async () => {
      await Promise.race([exited, new Promise((resolve) => setTimeout(resolve, EXIT_WAIT_MS))]);
      return errors.trim().split(/\s*\n/).join('; ');
    },
    stop: () => {
      child.kill();
      // A connection that ssh shares (ControlPersist) can keep the pipes open after the proxy has exited.
      for (const pipe of [child.stdin, child.stdout, child.stderr]) pipe.destroy();
    },
  };
}

/** Leaves the login to a jump host to ssh, which applies that host's own configuration. */
function proxyCommandLine(
  { proxyCommand, proxyJump, address, target }: SshSettings,
  sshDirectory: string,
  mayPrompt: boolean,
): readonly string[] {
  if (proxyCommand !== undefined) return ['sh', '-c', `exec ${proxyCommand}`];
  if (proxyJump === undefined) return [];
  const hops = proxyJump.split(',');
  const last = hops.pop() ?? '';
  const config = join(sshDirectory, 'config');
  const isDefault = sshDirectory === join(userInfo().homedir, '.ssh') || !existsSync(config);
  return [
    'ssh',
    ...(isDefault ? [] : ['-F', config]),
    ...(mayPrompt ? [] : ['-o', 'BatchMode=yes']),
    ...(hops.length === 0 ? [] : ['-J', hops.join(',')]),
    ...['-W', `[${address}]:${target.port}`, '--', `ssh://${last.replace(/^ssh:\/\//, '')}`],
  ];
}
