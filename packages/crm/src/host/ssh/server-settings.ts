/** Determines how other nodes can log in to this host's SSH server. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runHostProgram } from '../run-program.ts';

export type SshServerSettings = {
  readonly port: number;
  /** The public host keys as `TYPE BASE64`. Empty if no SSH server is installed. */
  readonly hostKeys: readonly string[];
  readonly allowsRootKeys: boolean;
  /** The first `AuthorizedKeysFile`, which may contain tokens and may be relative to the home directory. */
  readonly authorizedKeysFile: string;
};

const DEFAULT_HOST_KEYS = ['ed25519', 'ecdsa', 'rsa'].map(
  (kind) => `/etc/ssh/ssh_host_${kind}_key`,
);

/** Returns the settings that apply to a connection from `clientAddress`. */
export async function readSshServerSettings(
  root: string,
  clientAddress = '127.0.0.1',
): Promise<SshServerSettings> {
  const text = await readServerConfig(root, clientAddress);
  const values = (keyword: string): readonly string[] =>
    [...text.matchAll(new RegExp(`^[ \\t]*${keyword}[ \\t=]+"?([^\\s"]+)`, 'gim'))].map(
      ([, value = '']) => value,
    );
  const keyFiles = values('HostKey').length > 0 ? values('HostKey') : DEFAULT_HOST_KEYS;
  return {
    port: Number(values('Port')[0] ?? 22),
    hostKeys: keyFiles.flatMap(
      (file) => /^\S+ \S+/.exec(readText(join(root, `${file}.pub`))) ?? [],
    ),
    allowsRootKeys:
      !/^(no|forced-commands-only)$/i.test(values('PermitRootLogin')[0] ?? '') &&
      isRootListed(text),
    authorizedKeysFile: values('AuthorizedKeysFile')[0] ?? '.ssh/authorized_keys',
  };
}

/** Evaluates `AllowUsers`, `AllowGroups`, `DenyUsers` and `DenyGroups` for root. */
function isRootListed(text: string): boolean {
  const lines = (keyword: string): readonly string[] =>
    text.match(new RegExp(`^[ \\t]*${keyword}[ \\t=].*`, 'gim')) ?? [];
  const namesRoot = (line: string): boolean => /[\s=](root|\*)(@|\s|$)/.test(line);
  const isAllowed = ['AllowUsers', 'AllowGroups']
    .map(lines)
    .every((list) => list.length === 0 || list.some(namesRoot));
  return isAllowed && !lines('Deny(?:Users|Groups)').some(namesRoot);
}

/** Returns the effective configuration from `sshd -T` or, if that fails, the text of the standard files. */
async function readServerConfig(root: string, clientAddress: string): Promise<string> {
  if (root === '/') {
    const { code, stdout } = await runHostProgram('/usr/sbin/sshd', [
      '-T',
      '-C',
      `user=root,host=${clientAddress},addr=${clientAddress}`,
    ]);
    if (code === 0) return stdout;
  }
  const directory = join(root, 'etc/ssh/sshd_config.d');
  const included = existsSync(directory) ? readdirSync(directory).sort() : [];
  const files = included.filter((name) => name.endsWith('.conf')).map((n) => join(directory, n));
  return [...files, join(root, 'etc/ssh/sshd_config')]
    .map((file) => readText(file).replace(/^[ \t]*Match\s[^]*/im, ''))
    .join('\n');
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
