/**
 * Logs in to another host over SSH. The host key is verified first, as ssh does, and then our credentials are
 * presented.
 */
import { existsSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { errorMessage, fail, ok, type Result, timerDelayMs } from '@holdfast/base';
import { allowSlowConnections } from '@holdfast/base/connections';
import type { Client, ClientError } from 'ssh2';
import { openSshConnection, type SshConnection } from './connection.ts';
import { sshLogins, type SshCredentials } from './credentials.ts';
import { checkHostKey, preferredHostKeys, type HostKeyCheck } from './host-key-check.ts';
import { type SshProxy, startSshProxy } from './proxy.ts';
import type { SshQuestions } from './questions.ts';
import { resolveSshAlias, type SshSettings } from './ssh-config.ts';
import { runAsRootOverSsh } from './sudo.ts';
import type { SshDestination, SshTarget } from './target.ts';

export type SshOptions = {
  /**
   * Host key fingerprints (`SHA256:…`) that the user has verified on the hosts. If given, only these keys are
   * accepted.
   */
  readonly hostKeys?: readonly string[];
  /** The host's public keys (`TYPE BASE64`), which are trusted in addition to those in known_hosts. */
  readonly recordedHostKeys?: readonly string[] | undefined;
  /** Returns the action by which the user can accept a fingerprint without a prompt, for error messages. */
  readonly howToAcceptHostKey?: (fingerprint: string) => string;
  /** The user and port to use if neither the destination nor the SSH configuration has them. Default: root and 22. */
  readonly defaults?: Omit<SshTarget, 'host'> | undefined;
  /** Another name of the host. It is used instead if the SSH configuration has an address or a proxy for it. */
  readonly alias?: string;
  /** A private key file to try before the user's own credentials. */
  readonly preferredKeyFile?: string | undefined;
  /** A private key file to use instead of those in `~/.ssh`. */
  readonly identityFile?: string | undefined;
  /** Interactive prompts. If absent, anything that would require a prompt is an error. */
  readonly questions?: SshQuestions | undefined;
  /** Whether a user other than root runs the commands with sudo. */
  readonly asRoot?: boolean;
  /** Timeout for reaching the host. Time spent at prompts does not count. */
  readonly timeoutMs?: number;
  /** The SSH directory. Defaults to the current user's `~/.ssh`. */
  readonly sshDirectory?: string;
  /** The SSH agent socket. Defaults to `SSH_AUTH_SOCK`. An empty string disables the agent. */
  readonly agentSocket?: string;
};

const REACH_MS = 10_000;
/** Timeout from the host's first response until the login is complete, including prompts. sshd uses the same limit. */
const LOGIN_MS = 120_000;
const KEEPALIVE_MS = 5000;

export async function connectOverSsh(
  destination: SshDestination,
  options: SshOptions = {},
): Promise<Result<SshConnection, string>> {
  // Load ssh2 on demand, because it is large and most commands do not use SSH.
  const { default: ssh2 } = await import('ssh2');
  const { questions, identityFile, defaults = { user: 'root', port: 22 } } = options;
  if (identityFile !== undefined && !existsSync(identityFile))
    return fail(`private key file ${identityFile} does not exist`);
  const sshDirectory = options.sshDirectory ?? join(userInfo().homedir, '.ssh');
  const settings = await resolveSshAlias(destination, options.alias, defaults, sshDirectory);
  const { target } = settings;
  allowSlowConnections();
  const client = new ssh2.Client();
  const proxy = startSshProxy(settings, sshDirectory, questions !== undefined);
  const login = planLogin(settings, options, { proxy, parseKey: ssh2.utils.parseKey });
  const loggedIn = await logIn(client, login);
  if (!loggedIn.ok) {
    login.prompts.abort();
    const fault = await withProxyError(loggedIn.fault, proxy);
    return fail(settings.configError === undefined ? fault : `${fault} (${settings.configError})`);
  }
  client.on('close', () => proxy?.stop());
  const connection = openSshConnection(client, target);
  if (options.asRoot !== true || target.user === 'root') return ok(connection);
  return runAsRootOverSsh(connection, questions);
}

type Login = {
  readonly target: SshTarget;
  readonly address: string;
  readonly proxy: SshProxy | undefined;
  readonly credentials: SshCredentials;
  readonly hostKeys: HostKeyCheck;
  readonly timeoutMs: number;
  /** Cancels a prompt that is still open when the login fails, which would otherwise keep the process alive. */
  readonly prompts: AbortController;
};

function planLogin(
  settings: SshSettings,
  options: SshOptions,
  { proxy, parseKey }: Pick<Login, 'proxy'> & Pick<SshCredentials, 'parseKey'>,
): Login {
  const { target, address } = settings;
  const { identityFile, preferredKeyFile, hostKeys = [], recordedHostKeys = [] } = options;
  const prompts = new AbortController();
  const questions = cancelable(options.questions, prompts.signal);
  // The user may need time for the prompts of a jump host.
  const reachMs = proxy !== undefined && questions !== undefined ? LOGIN_MS : REACH_MS;
  return {
    target,
    address,
    proxy,
    prompts,
    timeoutMs: options.timeoutMs ?? reachMs,
    credentials: {
      preferredKeyFiles: preferredKeyFile === undefined ? [] : [preferredKeyFile],
      keyFiles: identityFile === undefined ? settings.identityFiles : [identityFile],
      agentSocket: options.agentSocket ?? agentSocketOf(settings),
      questions,
      keyFaults: [],
      parseKey,
    },
    hostKeys: {
      settings,
      given: hostKeys,
      recorded: recordedHostKeys.map((key) => Buffer.from(key.split(' ')[1] ?? '', 'base64')),
      howToAccept: options.howToAcceptHostKey ?? (() => 'repeat the command in a terminal'),
      questions,
    },
  };
}

function cancelable(
  questions: SshQuestions | undefined,
  signal: AbortSignal,
): SshQuestions | undefined {
  return (
    questions && {
      confirm: (question) => questions.confirm(question, signal),
      secret: (prompt) => questions.secret(prompt, signal),
    }
  );
}

function agentSocketOf({ identityAgent = 'SSH_AUTH_SOCK' }: SshSettings): string | undefined {
  if (identityAgent === 'none') return undefined;
  const isVariable = identityAgent === 'SSH_AUTH_SOCK' || identityAgent.startsWith('$');
  return isVariable ? process.env[identityAgent.replace('$', '')] : identityAgent;
}

async function withProxyError(fault: string, proxy: SshProxy | undefined): Promise<string> {
  const output = (await proxy?.errorOutput()) ?? '';
  proxy?.stop();
  return output === '' ? fault : `${fault} (the jump host or proxy command reported: ${output})`;
}

function logIn(client: Client, login: Login): Promise<Result<void, string>> {
  const { target, address, proxy, hostKeys, timeoutMs } = login;
  return new Promise((resolve) => {
    // Our reason for rejecting the host is more informative than the library's resulting error.
    let refusal: string | undefined;
    const giveUp = (reason: string): void => {
      clearTimeout(late);
      client.destroy();
      resolve(fail(refusal ?? reason));
    };
    const late = setTimeout(() => {
      giveUp(silence(login));
    }, timerDelayMs(timeoutMs));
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
      ...(proxy && { sock: proxy.stream }),
      host: address,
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
    return `could not resolve host name ${login.address}; specify its address, or add it to /etc/hosts`;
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
  return `ssh to ${host}: ${errorMessage(cause)}`;
}
