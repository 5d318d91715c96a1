/**
 * Applies the user's and the system's OpenSSH configuration to a destination. The files are evaluated by `ssh -G`,
 * which does not connect, so `Include`, `Match` and host patterns mean exactly what they mean to ssh.
 */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import { knownHostName } from './known-hosts.ts';
import type { SshDestination, SshTarget } from './target.ts';

export type SshSettings = {
  readonly target: SshTarget;
  /** The name or address to connect to (`HostName`). */
  readonly address: string;
  /** The name under which the host's key is listed in the known hosts files. */
  readonly hostKeyName: string;
  /** The known hosts files. New keys are added to the first one. */
  readonly knownHostsFiles: readonly string[];
  /** Whether an unknown host key is accepted without confirmation (`StrictHostKeyChecking`). */
  readonly acceptsNewHostKey: boolean;
  readonly identityFiles: readonly string[];
  /** The agent's socket, `none`, or undefined to use `SSH_AUTH_SOCK`. */
  readonly identityAgent: string | undefined;
  readonly proxyJump: string | undefined;
  readonly proxyCommand: string | undefined;
  /** The error because of which the configuration was ignored, if any. */
  readonly configError: string | undefined;
};

type Keywords = ReadonlyMap<string, readonly string[]>;

const SYSTEM_CONFIG = '/etc/ssh/ssh_config';
const SYSTEM_KNOWN_HOSTS = '/etc/ssh/ssh_known_hosts';
const DEFAULT_KEYS = ['~/.ssh/id_ed25519', '~/.ssh/id_ecdsa', '~/.ssh/id_rsa'];
const DEFAULT_KNOWN_HOSTS = '%d/.ssh/known_hosts';
const EVALUATION_MS_MAX = 10_000;

/** Returns the settings for `alias` if the configuration says how to reach it, and otherwise for the destination. */
export async function resolveSshAlias(
  destination: SshDestination,
  alias: string | undefined,
  defaults: Omit<SshTarget, 'host'>,
  sshDirectory: string,
): Promise<SshSettings> {
  if (alias !== undefined && alias !== destination.host) {
    const named = await resolveSshSettings({ ...destination, host: alias }, defaults, sshDirectory);
    const { address, proxyJump, proxyCommand } = named;
    if (address.toLowerCase() !== alias.toLowerCase() || (proxyJump ?? proxyCommand) !== undefined)
      return named;
  }
  return resolveSshSettings(destination, defaults, sshDirectory);
}

/** Returns the settings for a destination. Its own user and port come first, then the files, then `defaults`. */
async function resolveSshSettings(
  destination: SshDestination,
  defaults: Omit<SshTarget, 'host'>,
  sshDirectory: string,
): Promise<SshSettings> {
  const evaluated = await evaluateConfig(destination, defaults, sshDirectory);
  const keywords: Keywords = evaluated.ok ? evaluated.value : new Map();
  const first = (keyword: string): string | undefined => keywords.get(keyword)?.[0];
  const target = resolveTarget(destination, keywords, defaults);
  const address = first('hostname') ?? target.host;
  const expand = (text: string): string => expandTokens(text, target, address);
  const toPath = (text: string): string => expand(expandHome(text, sshDirectory));
  const [identityAgent] = (keywords.get('identityagent') ?? []).map(toPath);
  const [proxyCommand] = (keywords.get('proxycommand') ?? []).map(expand);
  return {
    target,
    address,
    hostKeyName: first('hostkeyalias') ?? knownHostName(address, target.port),
    knownHostsFiles: knownHostsFiles(keywords, sshDirectory),
    acceptsNewHostKey: /^(accept-new|false)$/.test(String(first('stricthostkeychecking'))),
    identityFiles: (keywords.get('identityfile') ?? DEFAULT_KEYS).map(toPath),
    identityAgent,
    proxyJump: first('proxyjump'),
    proxyCommand,
    configError: evaluated.ok ? undefined : evaluated.fault,
  };
}

function resolveTarget(
  { host, user, port }: SshDestination,
  keywords: Keywords,
  defaults: Omit<SshTarget, 'host'>,
): SshTarget {
  return {
    host,
    user: user ?? keywords.get('user')?.[0] ?? defaults.user,
    port: port ?? Number(keywords.get('port')?.[0] ?? defaults.port),
  };
}

/** Runs `ssh -G`. Returns no keywords if ssh is not installed. */
async function evaluateConfig(
  { host, user, port }: SshDestination,
  defaults: Omit<SshTarget, 'host'>,
  sshDirectory: string,
): Promise<Result<Keywords, string>> {
  // The output does not distinguish a configured value from ssh's default. The first value for a keyword wins, so a
  // file that includes the real ones and ends with Holdfast's defaults gives the intended precedence.
  const config = `Include "${join(sshDirectory, 'config')}"
Include ${SYSTEM_CONFIG}
Host *
User ${defaults.user}
Port ${defaults.port}
UserKnownHostsFile ${DEFAULT_KNOWN_HOSTS}
`;
  let directory: string | undefined;
  try {
    directory = await mkdtemp(join(tmpdir(), 'holdfast-ssh-'));
    await writeFile(join(directory, 'config'), config);
    const { stdout } = await promisify(execFile)(
      'ssh',
      [
        ...['-G', '-T', '-F', join(directory, 'config')],
        ...(user === undefined ? [] : ['-l', user]),
        ...(port === undefined ? [] : ['-p', String(port)]),
        ...['--', host],
      ],
      { timeout: EVALUATION_MS_MAX },
    );
    return ok(parseKeywords(stdout));
  } catch (cause) {
    const { code, stderr = '' } = cause as { code?: string | number; stderr?: string };
    // A code such as ENOENT or ENOSPC means that ssh did not run. A full disk must not prevent a login.
    if (typeof code === 'string') return ok(new Map());
    const [reason = ''] = (stderr.trim() || errorMessage(cause)).split(/\r?\n/);
    return fail(`the SSH configuration is not valid and was ignored: ${reason}`);
  } finally {
    if (directory !== undefined) await rm(directory, { recursive: true, force: true });
  }
}

function parseKeywords(text: string): Keywords {
  const keywords = new Map<string, readonly string[]>();
  for (const [, keyword = '', value = ''] of text.matchAll(/^(\w+) (.*)$/gm))
    keywords.set(keyword, [...(keywords.get(keyword) ?? []), value]);
  return keywords;
}

function knownHostsFiles(keywords: Keywords, sshDirectory: string): readonly string[] {
  const own = keywords.get('userknownhostsfile')?.[0] ?? DEFAULT_KNOWN_HOSTS;
  const global = keywords.get('globalknownhostsfile')?.[0] ?? SYSTEM_KNOWN_HOSTS;
  const isDefault = [DEFAULT_KNOWN_HOSTS, `${userInfo().homedir}/.ssh/known_hosts`].includes(own);
  return [...(isDefault ? ['~/.ssh/known_hosts'] : own.split(' ')), ...global.split(' ')].map(
    (path) => (path === 'none' ? '/dev/null' : expandHome(path, sshDirectory)),
  );
}

function expandHome(path: string, sshDirectory: string): string {
  return path
    .replace(/^(~|%d)\/\.ssh(?=\/)/, () => sshDirectory)
    .replace(/^(~|%d)(?=\/)/, () => dirname(sshDirectory));
}

/** Expands the tokens that are described under TOKENS in ssh_config(5). Unknown tokens are left unchanged. */
function expandTokens(text: string, { host, port, user }: SshTarget, address: string): string {
  const values: Readonly<Record<string, string>> = {
    '%%': '%',
    '%h': address,
    '%n': host,
    '%p': String(port),
    '%r': user,
  };
  return text.replace(/%./g, (token) =>
    token === '%u' ? userInfo().username : (values[token] ?? token),
  );
}
