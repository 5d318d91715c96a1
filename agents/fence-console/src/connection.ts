/** An SSH connection to a console. Sends and receives text, and classifies login failures. */
import { createConnection, type Socket } from 'node:net';
import { errorMessage, fail, ok, type Result, timerDelayMs } from '@holdfast/base';
import { sshFingerprint } from '@holdfast/remote';
import type { Channel, Client } from 'ssh2';

export type ConsoleLogin = {
  readonly ip: string;
  readonly port: number;
  readonly username: string;
  readonly password: string | undefined;
  /** A private key in OpenSSH or PEM format. */
  readonly key: string | undefined;
  /** Takes a fingerprint as printed by ssh-keygen (`SHA256:…`), and returns the reason for rejecting it, if any. */
  readonly checkHostKey: (fingerprint: string) => Promise<string | undefined>;
  /** Whether to allow weak ciphers and key exchanges, for consoles that support no others. */
  readonly isLegacy: boolean;
  /** Timeout for connecting and logging in. */
  readonly timeoutMs: number;
  /** Resets the connection when aborted. */
  readonly signal: AbortSignal;
};

/** The reason why a login failed. Only `busy` and `no-answer` are worth retrying. */
export type LoginFault = {
  readonly kind: 'denied' | 'busy' | 'no-answer' | 'stranger';
  readonly said: string;
};

export type ConsoleConnection = {
  readonly send: (text: string) => void;
  /** Returns the output up to and including the first match of `pattern`, or an error if no match arrives. */
  readonly until: (pattern: RegExp, timeoutMs: number) => Promise<Result<string, string>>;
  /** Discards unread output. */
  readonly clear: () => void;
  readonly end: () => void;
};

type HostVerifier = (key: Buffer, accept: (isAccepted: boolean) => void) => void;

/** Maximum amount of unread console output to buffer. */
const TEXT_MAX = 256 * 1024;
const TURNED_AWAY = /logged in|in use|one at a time|busy/i;

const LEGACY = {
  kex: { append: ['diffie-hellman-group14-sha1', 'diffie-hellman-group1-sha1'] },
  serverHostKey: { append: ['ssh-rsa', 'ssh-dss'] },
  cipher: { append: ['aes128-cbc', '3des-cbc'] },
  hmac: { append: ['hmac-sha1', 'hmac-md5'] },
} as const;

/** Logs in and opens the console. The caller must call `end` on the returned connection. */
export async function logIn(login: ConsoleLogin): Promise<Result<ConsoleConnection, LoginFault>> {
  // Import ssh2 lazily, because it is large and most clusters do not use a console.
  const { default: ssh2 } = await import('ssh2');
  if (login.signal.aborted) return fail({ kind: 'no-answer', said: 'the login was canceled' });
  const socket = openSocket(login);
  return new Promise((resolve) => {
    const client = new ssh2.Client();
    let rejection: string | undefined;
    const verify: HostVerifier = (key, accept) => {
      void login.checkHostKey(sshFingerprint(key)).then((reason) => {
        rejection = reason;
        accept(reason === undefined);
      });
    };
    client.on('error', (cause) => {
      resolve(fail(faultOf(cause, rejection, login)));
      reset(socket);
    });
    client.on('close', () => {
      resolve(fail({ kind: 'busy', said: 'the console closed the connection before login' }));
    });
    client.on('ready', () => {
      client.setNoDelay(true);
      client.shell({ term: 'vt100', cols: 120, rows: 60 }, (cause, channel) => {
        if ((cause ?? undefined) === undefined) resolve(ok(talkOver(client, channel, socket)));
        else
          resolve(fail({ kind: 'busy', said: `could not open a shell: ${cause?.message ?? ''}` }));
      });
    });
    try {
      connect(client, socket, login, verify);
    } catch (cause) {
      // The private key is invalid.
      reset(socket);
      throw cause;
    }
  });
}

function openSocket({ ip, port, signal }: ConsoleLogin): Socket {
  const socket = createConnection(port, ip);
  const cancel = (): void => {
    reset(socket);
  };
  signal.addEventListener('abort', cancel);
  return socket.once('close', () => {
    signal.removeEventListener('abort', cancel);
  });
}

/** Resets a connection. After a normal close, the kernel would retransmit an unacknowledged command for minutes. */
function reset(socket: Socket): void {
  if (!socket.connecting && socket.writable) socket.resetAndDestroy();
  else socket.destroy();
}

function connect(client: Client, sock: Socket, login: ConsoleLogin, verify: HostVerifier): void {
  client.connect({
    sock,
    host: login.ip,
    port: login.port,
    username: login.username,
    ...(login.password === undefined ? {} : { password: login.password }),
    ...(login.key === undefined ? {} : { privateKey: login.key }),
    // Only consoles without plain password authentication need keyboard-interactive login, and a second attempt could
    // lock the account.
    tryKeyboard: false,
    readyTimeout: login.timeoutMs,
    hostVerifier: verify,
    ...(login.isLegacy ? { algorithms: mutable(LEGACY) } : {}),
  });
}

function mutable(table: typeof LEGACY): Record<string, { append: string[] }> {
  return Object.fromEntries(
    Object.entries(table).map(([kind, { append }]) => [kind, { append: [...append] }]),
  );
}

function faultOf(
  cause: Error & { level?: string },
  rejection: string | undefined,
  login: ConsoleLogin,
): LoginFault {
  if (rejection !== undefined) return { kind: 'stranger', said: rejection };
  if (cause.level === 'client-authentication') return { kind: 'denied', said: cause.message };
  if (/ended|reset|lost|ECONNRESET|EPIPE/i.test(cause.message)) {
    return { kind: 'busy', said: cause.message };
  }
  return { kind: 'no-answer', said: `${login.ip} port ${login.port}: ${errorMessage(cause)}` };
}

function talkOver(client: Client, channel: Channel, socket: Socket): ConsoleConnection {
  let text = '';
  let isOver = false;
  let isAnswered = true;
  let look: () => void = () => undefined;
  channel.on('data', (data) => {
    text = (text + data.toString('latin1')).slice(-TEXT_MAX);
    look();
  });
  const over = (): void => {
    isOver = true;
    look();
  };
  channel.on('close', over);
  client.on('close', over);
  const until: ConsoleConnection['until'] = (pattern, timeoutMs) =>
    new Promise((resolve) => {
      const done = (answer: Result<string, string>): void => {
        clearTimeout(timer);
        look = () => undefined;
        isAnswered = answer.ok;
        resolve(answer);
      };
      look = () => {
        const found = pattern.exec(text);
        if (found !== null) {
          const end = found.index + found[0].length;
          const said = text.slice(0, end);
          text = text.slice(end);
          done(ok(said));
        } else if (isOver) done(fail(overFault(text)));
      };
      const timer = setTimeout(() => {
        done(fail(`the console did not print ${pattern.source} within ${timeoutMs} ms`));
      }, timerDelayMs(timeoutMs));
      look();
    });
  return {
    send: (words) => {
      if (socket.writable) channel.write(words);
    },
    until,
    clear: () => {
      text = '';
    },
    end: () => {
      if (!isAnswered) reset(socket);
      client.end();
      client.destroy();
    },
  };
}

/** The error returned if the console reports that it is in use and then closes the connection. */
export const CONSOLE_BUSY = 'busy';

function overFault(text: string): string {
  if (TURNED_AWAY.test(text)) return CONSOLE_BUSY;
  return `the console closed the connection${text.trim() === '' ? '' : ` after printing ${JSON.stringify(text.trim().slice(-80))}`}`;
}
