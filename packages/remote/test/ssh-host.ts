/** An SSH server on loopback that runs commands in a plain local shell. */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import ssh2, { type AuthContext, type Connection } from 'ssh2';

export type SshHost = {
  readonly port: number;
  /** The command lines as received, which other users of the host could see in the process list. */
  readonly commands: readonly string[];
  /** The user names of the successful logins. */
  readonly users: readonly string[];
  /** The ports to which this host has forwarded connections as a jump host. */
  readonly forwardedPorts: readonly number[];
  readonly openConnections: () => number;
  readonly close: () => void;
};

export type SshHostOptions = {
  /** A private key from `newSshKey`. */
  readonly hostKey: string;
  /** Public keys that may log in. */
  readonly authorizedKeys?: readonly string[];
  /** A file in the format of `authorized_keys`, which is read at each login. */
  readonly authorizedKeysFile?: string;
  /** Shell code that runs before each command, like a `.bashrc`. */
  readonly loginScript?: string;
  readonly password?: string;
  /** Listen address and port. The defaults are 127.0.0.1 and a free port. */
  readonly address?: string;
  readonly port?: number;
  /** Variables added to the environment of the commands. */
  readonly env?: Readonly<Record<string, string>>;
};

export function newSshKey(passphrase?: string): {
  readonly private: string;
  readonly public: string;
} {
  const encryption = passphrase && { passphrase, cipher: 'aes256-ctr', rounds: 4 };
  const pair = ssh2.utils.generateKeyPairSync('ed25519', encryption || undefined);
  // ssh2 generates a malformed key about once in 256 times.
  return ssh2.utils.parseKey(pair.private, passphrase) instanceof Error
    ? newSshKey(passphrase)
    : pair;
}

export async function startSshHost(options: SshHostOptions): Promise<SshHost> {
  const commands: string[] = [];
  const users: string[] = [];
  const forwardedPorts: number[] = [];
  const connections = new Set<Connection>();
  const server = new ssh2.Server({ hostKeys: [options.hostKey] }, (connection) => {
    connections.add(connection);
    connection.on('error', () => undefined);
    connection.on('close', () => connections.delete(connection));
    let user = '';
    connection.on('ready', () => users.push(user));
    connection.on('tcpip', (accept, _reject, { destPort }) => {
      forwardedPorts.push(destPort);
      forwardToLoopback(accept(), destPort);
    });
    connection.on('authentication', (asked) => {
      user = asked.username;
      if (isLetIn(asked, options)) asked.accept();
      else asked.reject(['publickey', ...(options.password === undefined ? [] : ['password'])]);
    });
    connection.on('session', (accept) => {
      accept().on('exec', (acceptCommand, _reject, { command }) => {
        commands.push(command);
        const channel = acceptCommand();
        const child = spawn('sh', ['-c', `${options.loginScript ?? ''}\n${command}`], {
          env: { ...process.env, ...options.env },
        });
        channel.pipe(child.stdin);
        child.stdin.on('error', () => undefined);
        // A disconnect does not terminate the command, but the test process no longer waits for it.
        connection.on('close', () => {
          for (const stream of [child.stdin, child.stdout, child.stderr]) stream.destroy();
          child.unref();
        });
        child.stdout.pipe(channel, { end: false });
        child.stderr.pipe(channel.stderr, { end: false });
        child.on('close', (code) => {
          channel.exit(code ?? 1);
          channel.end();
        });
      });
    });
  });
  await new Promise<void>((resolve) => {
    server.listen(options.port ?? 0, options.address ?? '127.0.0.1', resolve);
  });
  return {
    port: server.address().port,
    commands,
    users,
    forwardedPorts,
    openConnections: () => connections.size,
    close: () => {
      for (const connection of connections) connection.end();
      server.close();
    },
  };
}

function forwardToLoopback(channel: NodeJS.ReadWriteStream, port: number): void {
  const socket = connect(port, '127.0.0.1');
  socket.on('error', () => channel.end());
  channel.on('close', () => socket.destroy());
  channel.pipe(socket).pipe(channel);
}

function authorizedKeysOf({ authorizedKeys = [], authorizedKeysFile = '' }: SshHostOptions) {
  const text = existsSync(authorizedKeysFile) ? readFileSync(authorizedKeysFile, 'utf8') : '';
  return [...authorizedKeys, ...(text.match(/ssh-ed25519 [^ ]+/g) ?? [])];
}

function isLetIn(asked: AuthContext, options: SshHostOptions): boolean {
  const { password } = options;
  if (asked.method === 'password') return asked.password === password;
  if (asked.method !== 'publickey') return false;
  const known = authorizedKeysOf(options)
    .flatMap((text) => ssh2.utils.parseKey(text))
    .flatMap((key) => (key instanceof Error ? [] : key))
    .find((key) => key.getPublicSSH().equals(asked.key.data));
  if (known === undefined) return false;
  const { blob, signature, hashAlgo } = asked;
  // A client first queries, without a signature, whether the key would be accepted.
  return blob === undefined || signature === undefined || known.verify(blob, signature, hashAlgo);
}
