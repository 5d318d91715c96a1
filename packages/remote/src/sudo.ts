/**
 * Runs remote commands as root through sudo, for hosts on which root cannot log in, such as a fresh Debian with only
 * password authentication.
 */
import { fail, ok, type Result } from '@holdfast/base';
import { withRemoteFiles, type RunRemoteCommand, type SshConnection } from './connection.ts';
import type { SshQuestions } from './questions.ts';

const PASSWORD_TRIES = 3;
const WITH_PASSWORD = ['sudo', '-k', '-S', '-p', '', '--'];

/**
 * The password and the command's input share one stream. sudo-rs reads up to 8 KiB beyond the password, so padding
 * separates them. The command starts after a marker, which also keeps an unread password out of its input.
 */
const MARKER = 'holdfast-input';
const PADDING = `${'#'.repeat(16 * 1024)}\n${MARKER}\n`;
const SKIP_PADDING = `until [ "$line" = ${MARKER} ]; do read -r line || exit; done; exec "$@"`;

export async function runAsRootOverSsh(
  connection: SshConnection,
  questions: SshQuestions | undefined,
): Promise<Result<SshConnection, string>> {
  const elevated = await trySudo(connection, questions);
  if (!elevated.ok) connection.end();
  return elevated;
}

async function trySudo(
  { target, run, end }: SshConnection,
  questions: SshQuestions | undefined,
): Promise<Result<SshConnection, string>> {
  const { host, user } = target;
  const asRoot = (runSudo: RunRemoteCommand): Result<SshConnection, string> =>
    ok({ ...withRemoteFiles(host, runSudo), target, end });

  const unasked: RunRemoteCommand = (words, options) =>
    run(['sudo', '-n', '--', ...words], options);
  const free = await unasked(['true']);
  if (!free.ok) return free;
  if (free.value.code === 0) return asRoot(unasked);
  let { stderr } = free.value;

  for (let tries = 0; questions !== undefined && tries < PASSWORD_TRIES; tries++) {
    const password = await questions.secret(`sudo password for ${user} on ${host}: `);
    if (password === undefined) break;
    const asked: RunRemoteCommand = (words, { input = '', ...options } = {}) =>
      run([...WITH_PASSWORD, 'sh', '-c', SKIP_PADDING, 'sh', ...words], {
        ...options,
        input: Buffer.concat([Buffer.from(`${password}\n${PADDING}`), Buffer.from(input)]),
      });
    // After a wrong password, sudo would take the padding for another attempt.
    const tried = await run([...WITH_PASSWORD, 'true'], { input: `${password}\n` });
    if (!tried.ok) return tried;
    if (tried.value.code === 0) return asRoot(asked);
    ({ stderr } = tried.value);
  }
  const lastLine = stderr.trim().split('\n').at(-1) ?? '';
  const cause = lastLine === '' ? '' : ` (${lastLine})`;
  return fail(
    `${user} cannot become root on ${host} with sudo${cause}; log in as root or as another user`,
  );
}
