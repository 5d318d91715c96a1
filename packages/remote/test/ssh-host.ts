/** An SSH server on loopback that runs commands in a plain local shell. */
import { spawn } from 'node:child_process';
import ssh2, { type AuthContext, type Connection } from 'ssh2';

export type SshHost = {
  readonly port: number;
  /** The command lines as received, which other users of the host could see in the process list. */
  readonly commands: readonly string[];
  readonly close: () => void;
};

export type SshHostOptions = {
  /** A private key from `newSshKey`. */
  readonly hostKey: string;
  /** Public keys that may log in. */
  readonly authorizedKeys?: readonly string[];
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
  const connections = new Set<Connection>();
  const server = new ssh2.Server({ hostKeys: [options.hostKey] }, (connection) => {
    connections.add(connection);
    connection.on('error', () => undefined);
    connection.on('close', () => connections.delete(connection));
    connection.on('authentication', (asked) => {
      if (isLetIn(asked, options)) asked.accept();
      else asked.reject(['publickey', ...(options.password === undefined ? [] : ['password'])]);
    });
    connection.on('session', (accept) => {
      accept().on('exec', (acceptCommand, _reject, { command }) => {
        commands.push(command);
        const channel = acceptCommand();
        const child = spawn('sh', ['-c', command], { env: { ...process.env, ...options.env } });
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
    close: () => {
      for (const connection of connections) connection.end();
      server.close();
    },
  };
}

function isLetIn(asked: AuthContext, { authorizedKeys = [], password }: SshHostOptions): boolean {
  if (asked.method === 'password') return asked.password === password;
  if (asked.method !== 'publickey') return false;
  const known = authorizedKeys
    .flatMap((text) => ssh2.utils.parseKey(text))
    .flatMap((key) => (key instanceof Error ? [] : key))
    .find((key) => key.getPublicSSH().equals(asked.key.data));
  if (known === undefined) return false;
  const { blob, signature, hashAlgo } = asked;
  // A client first queries, without a signature, whether the key would be accepted.
  return blob === undefined || signature === undefined || known.verify(blob, signature, hashAlgo);
}
