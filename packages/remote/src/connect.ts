/**
 * Logs in to another host over SSH. The host key is verified first, as ssh does, and then our credentials are
 * presented.
 */
import { existsSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import type { Client, ClientError } from 'ssh2';
import { openSshConnection, type SshConnection } from './connection.ts';
import { sshLogins, type SshCredentials } from './credentials.ts';
import { checkHostKey, preferredHostKeys, type HostKeyCheck } from './host-key-check.ts';
import type { SshQuestions } from './questions.ts';
import { runAsRootOverSsh } from './sudo.ts';
import type { SshTarget } from './target.ts';

export type SshOptions = {
  /**
   * Host key fingerprints (`SHA256:…`) that the user has verified on the hosts. If given, only these keys are
   * accepted.
   */
  readonly hostKeys?: readonly string[];
  /** A private key file to use instead of those in `~/.ssh`. */
  readonly identityFile?: string | undefined;
  /** Interactive prompts. If absent, anything that would require a prompt is an error. */
  readonly questions?: SshQuestions | undefined;
  /** Whether a user other than root runs the commands with sudo. */
  readonly asRoot?: boolean;
  /** Timeout for reaching the host. Time spent at prompts does not count. */
  readonly timeoutMs?: number;
  /** The SSH directory. Defaults to the current user's `~/.ssh`. */
  readonly sshFolder?: string;
  /** The SSH agent socket. Defaults to `SSH_AUTH_SOCK`. An empty string disables the agent. */
  readonly agentSocket?: string;
};

const REACH_MS = 10_000;
/** Timeout from the host's first response until the login is complete, including prompts. sshd uses the same limit. */
const LOGIN_MS = 120_000;
const KEEPALIVE_MS = 5000;

export async function connectOverSsh(
  target: SshTarget,
  options: SshOptions = {},
): Promise<Result<SshConnection, string>> {
  // Load ssh2 on demand, because it is large and most commands do not use SSH.
  const { default: ssh2 } = await import('ssh2');
  const { questions, identityFile } = options;
  if (identityFile !== undefined && !existsSync(identityFile))
    return fail(`private key file ${identityFile} does not exist`);
  const sshFolder = options.sshFolder ?? join(userInfo().homedir, '.ssh');
  const agentSocket = options.agentSocket ?? process.env['SSH_AUTH_SOCK'];
  const credentials = { sshFolder, identityFile, agentSocket, questions, keyFaults: [] };
  const client = new ssh2.Client();
  const isIn = await logIn(client, {
    target,
    credentials: { ...credentials, parseKey: ssh2.utils.parseKey },
    hostKeys: { target, sshFolder, given: options.hostKeys ?? [], questions },
    timeoutMs: options.timeoutMs ?? REACH_MS,
  });
  if (!isIn.ok) return isIn;
  const connection = openSshConnection(client, target);
  if (options.asRoot !== true || target.user === 'root') return ok(connection);
  return runAsRootOverSsh(connection, questions);
}

type Login = {
  readonly target: SshTarget;
  readonly credentials: SshCredentials;
  readonly hostKeys: HostKeyCheck;
  readonly timeoutMs: number;
};

function logIn(client: Client, login: Login): Promise<Result<void, string>> {
  const { target, hostKeys, timeoutMs } = login;
  return new Promise((resolve) => {
    // Our reason for rejecting the host is more informative than the library's resulting error.
    let refusal: string | undefined;
    const giveUp = (said: string): void => {
      clearTimeout(late);
      client.destroy();
      resolve(fail(refusal ?? said));
    };
    const late = setTimeout(() => {
      giveUp(silence(login));
    }, timeoutMs);
    client.on('ready', () => {
      resolve(ok(undefined));
    });
    client.on('error', (cause) => {
      // An SSH agent failure is not fatal. It only rules out one authentication method.
      if (cause.level !== 'agent') giveUp(describeFault(cause, login));
    });
    client.on('close', () => {
      giveUp(`${target.host} closed the connection before login`);
    });
    client.connect({
      host: target.host,
      port: target.port,
      username: target.user,
      readyTimeout: LOGIN_MS,
      keepaliveInterval: KEEPALIVE_MS,
      keepaliveCountMax: 4,
      algorithms: { serverHostKey: preferredHostKeys(hostKeys) },
      hostVerifier: (key, answer) => {
        clearTimeout(late);
        void checkHostKey(hostKeys, key).then((checked) => {
          if (!checked.ok) refusal = checked.fault;
          answer(checked.ok);
        });
      },
      authHandler: nextLoginOf(login),
    });
  });
}

function nextLoginOf({
  target,
  credentials,
}: Login): NonNullable<Parameters<Client['connect']>[0]['authHandler']> {
  let methods: readonly string[] | null = null;
  const logins = sshLogins(target, credentials, (method) => methods?.includes(method) ?? true);
  return (methodsLeft, _isPartial, next) => {
    methods = methodsLeft;
    void logins.next().then(({ value }) => {
      next(value ?? false);
    });
  };
}

function silence({ target: { host, port }, timeoutMs }: Login): string {
  return `${host} did not respond on port ${port} within ${timeoutMs / 1000} s; check that it is up and that no firewall blocks SSH`;
}

function describeFault(cause: ClientError, login: Login): string {
  const { host, port, user } = login.target;
  const code = cause.code ?? '';
  if (['ENOTFOUND', 'EAI_AGAIN'].includes(code)) {
    return `could not resolve host name ${host}; specify its address, or add it to /etc/hosts`;
  }
  if (code === 'ECONNREFUSED') {
    return `no SSH server is listening on ${host} port ${port}; install openssh-server on that host`;
  }
  if (['EHOSTUNREACH', 'ENETUNREACH'].includes(code)) {
    return `${host} is unreachable (${code})`;
  }
  if (code === 'ETIMEDOUT') return silence(login);
  if (cause.level === 'client-authentication') {
    const { questions, keyFaults } = login.credentials;
    if (keyFaults.length > 0)
      return `could not log in to ${host} as ${user}; ${keyFaults.join('; ')}`;
    const way =
      questions === undefined
        ? 'without a terminal, only the SSH agent and key files without a passphrase are tried'
        : `add your public key to ~${user}/.ssh/authorized_keys on that host, or log in as another user (USER@${host})`;
    return `could not log in to ${host} as ${user}; ${way}`;
  }
  if (cause.level === 'client-timeout') return `the login to ${host} timed out; try again`;
  return `ssh to ${host}: ${cause.message}`;
}
