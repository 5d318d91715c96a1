/** Runs Debian's OpenSSH client to simulate a user who is logged in to a console. */
import { spawn } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export type Person = {
  /** Returns all console output so far. */
  readonly seen: () => string;
  readonly type: (keys: string) => void;
  /** Resolves when the connection has ended. */
  readonly gone: Promise<void>;
  readonly leave: () => void;
};

/** Options that keep ssh from prompting and from storing host keys. */
export const SSH_OPTIONS: readonly string[] = [
  ...['-o', 'StrictHostKeyChecking=no', '-o', 'UserKnownHostsFile=/dev/null'],
  ...['-o', 'PubkeyAuthentication=no', '-o', 'NumberOfPasswordPrompts=1'],
];

/** Logs in to the console. Requires the Debian package openssh-client. */
export function sitDown(
  directory: string,
  { address, port, password }: { address: string; port: number; password: string },
): Person {
  const askpass = join(directory, `askpass-${port}`);
  writeFileSync(askpass, `#!/bin/sh\necho '${password}'\n`);
  chmodSync(askpass, 0o700);
  const child = spawn(
    '/usr/bin/ssh',
    ['-tt', ...SSH_OPTIONS, '-p', String(port), `apc@${address}`],
    {
      env: { ...process.env, SSH_ASKPASS: askpass, SSH_ASKPASS_REQUIRE: 'force', DISPLAY: 'none' },
      stdio: ['pipe', 'pipe', 'pipe'],
    },
  );
  let text = '';
  const hear = (data: Buffer): void => {
    text += data.toString();
  };
  child.stdout.on('data', hear);
  child.stderr.on('data', hear);
  child.stdin.on('error', () => undefined);
  return {
    seen: () => text,
    type: (keys) => child.stdin.write(keys),
    gone: new Promise((resolve) => {
      // Wait for 'close' rather than 'exit', which can fire before all output has been read.
      child.once('close', () => {
        resolve();
      });
    }),
    leave: () => {
      child.kill('SIGKILL');
    },
  };
}
