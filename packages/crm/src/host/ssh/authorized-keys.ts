/** Maintains the entries for the other nodes in an account's `authorized_keys` file. */
import { isAbsolute, join } from 'node:path';
import { fail, ok, type Result, SSH_TRUST_DIRECTORY, type SshPeer } from '@holdfast/base';
import { runHostProgram, runHostProgramWithInput } from '../run-program.ts';
import { writeHostFile } from '../replace-file.ts';
import { readSshServerSettings } from './server-settings.ts';

const COMMENT_PREFIX = 'holdfast-node:';

/**
 * Replaces Holdfast's lines with those on standard input and keeps all others. The script follows a symbolic link,
 * preserves the owner and mode, and renames the result into place, so that a full disk cannot lock anyone out.
 */
const REPLACE_LINES = `set -e; umask "$2"; mkdir -p -- "$(dirname -- "$1")"; file=$(readlink -f -- "$1")
touch -- "$file"; new=$(mktemp -- "$file.XXXXXX"); trap 'rm -f -- "$new"' EXIT; cp -p -- "$file" "$new"
grep -av ' ${COMMENT_PREFIX}[^ ]*$' -- "$file" >"$new" || [ $? = 1 ]
cat >>"$new"; sync -- "$new"; mv -f -- "$new" "$file"; sync -- "$(dirname -- "$file")"`;

/** Authorizes exactly these nodes to log in as `user`. */
export async function writeAuthorizedNodes(
  root: string,
  user: string,
  peers: readonly SshPeer[],
): Promise<Result<void, string>> {
  const home = await homeDirectory(root, user);
  if (home === undefined) return fail(`user ${user} does not exist`);
  const { authorizedKeysFile } = await readSshServerSettings(root);
  if (authorizedKeysFile === 'none')
    return fail('the SSH server does not read authorized_keys files (AuthorizedKeysFile none)');
  const named = authorizedKeysFile.replaceAll('%h', home).replaceAll('%u', user);
  const path = isAbsolute(named) ? named : join(home, named);
  // Purging the package removes the keys from this file.
  await writeHostFile(join(root, SSH_TRUST_DIRECTORY, 'authorized-keys-path'), `${path}\n`, {
    mode: 0o644,
  });
  const lines = peers.map(
    ({ node, publicKey }) => `restrict ${publicKey} ${COMMENT_PREFIX}${node}\n`,
  );
  // Root must not write to a path that another user controls, because that user could replace it with a link.
  const isUserPath = root === '/' && user !== 'root' && path.startsWith(`${home}/`);
  // The server reads the file as the user, so a file outside the home directory must be world-readable.
  const script = [
    '-c',
    REPLACE_LINES,
    'sh',
    join(root, path),
    path.startsWith(`${home}/`) ? '077' : '022',
  ];
  const { code, stderr } = await (isUserPath
    ? runHostProgramWithInput('runuser', ['-u', user, '--', 'sh', ...script], lines.join(''))
    : runHostProgramWithInput('sh', script, lines.join('')));
  return code === 0 ? ok(undefined) : fail(`could not update ${path}: ${stderr.trim()}`);
}

async function homeDirectory(root: string, user: string): Promise<string | undefined> {
  if (root !== '/') return user === 'root' ? '/root' : `/home/${user}`;
  const { stdout } = await runHostProgram('getent', ['passwd', user]);
  return stdout.split(':')[5];
}
