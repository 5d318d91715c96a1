/** Runs commands and accesses files over an authenticated SSH connection. */
import { fail, ok, type Result, timerDelayMs, shellLine } from '@holdfast/base';
import type { Client } from 'ssh2';
import { StartMarkerFilter, withStartMarker } from './start-marker.ts';
import type { SshTarget } from './target.ts';

export type RemoteCommandOptions = {
  /**
   * The command's standard input. Pass secrets here, never on the command line, which other users of the host can
   * read.
   */
  readonly input?: string | Uint8Array;
  readonly timeoutMs?: number;
  /** Called with the command's stdout and stderr output as it arrives. */
  readonly onOutput?: (text: string) => void;
};

export type RemoteOutput = {
  /** The exit code, or -1 if the command was killed by a signal. */
  readonly code: number;
  readonly stdout: Buffer;
  readonly stderr: string;
};

/** Runs a remote command. Returns an error only if the command could not be run to completion. */
export type RunRemoteCommand = (
  words: readonly string[],
  options?: RemoteCommandOptions,
) => Promise<Result<RemoteOutput, string>>;

type RemoteFiles = {
  readonly run: RunRemoteCommand;
  /** Reads a file. Returns undefined if it does not exist. */
  readonly readFile: (path: string) => Promise<Result<Buffer | undefined, string>>;
  /** Writes a file atomically. `mode` defaults to 0600. */
  readonly writeFile: (
    path: string,
    content: string | Uint8Array,
    mode?: number,
  ) => Promise<Result<void, string>>;
};

export type SshConnection = RemoteFiles & {
  readonly target: SshTarget;
  readonly end: () => void;
};

const COMMAND_MS = 60_000;
/** Maximum output size of a command. Log archives are the largest expected output. */
const OUTPUT_MAX = 256 * 1024 * 1024;
const NO_FILE = 44;

const READ = `[ -e "$1" ] || exit ${NO_FILE}; exec cat -- "$1"`;
/**
 * The script verifies the size, because a broken connection truncates the input, which would otherwise look complete.
 */
const WRITE = `set -e; umask 077; mkdir -p -- "$(dirname -- "$1")"; new=$(mktemp -- "$1.XXXXXX")
trap 'rm -f -- "$new"' EXIT; cat >"$new"; [ "$(wc -c <"$new")" -eq "$3" ]
chmod -- "$2" "$new"; sync -- "$new"; mv -f -- "$new" "$1"; trap - EXIT; sync -- "$(dirname -- "$1")"`;

export function openSshConnection(client: Client, target: SshTarget): SshConnection {
  const run: RunRemoteCommand = (words, options = {}) =>
    runRemoteCommand(client, target.host, words, options);
  return {
    ...withRemoteFiles(target.host, run),
    target,
    end: () => {
      client.end();
    },
  };
}

/** Implements file access with shell commands, so that the host needs no SFTP and sudo can be used. */
export function withRemoteFiles(host: string, run: RunRemoteCommand): RemoteFiles {
  return {
    run,
    readFile: async (path) => {
      const read = await run(['sh', '-c', READ, 'sh', path]);
      if (!read.ok) return read;
      const { code, stdout, stderr } = read.value;
      if (code === NO_FILE) return ok(undefined);
      return code === 0 ? ok(stdout) : fail(`could not read ${path} on ${host}: ${stderr.trim()}`);
    },
    writeFile: async (path, content, mode = 0o600) => {
      const input = typeof content === 'string' ? Buffer.from(content) : content;
      const words = ['sh', '-c', WRITE, 'sh', path, mode.toString(8), String(input.length)];
      const written = await run(words, { input });
      if (!written.ok) return written;
      const { code, stderr } = written.value;
      if (code === 0) return ok(undefined);
      return fail(`could not write ${path} on ${host}: ${stderr.trim() || `exit code ${code}`}`);
    },
  };
}

type Received = {
  readonly filters: Readonly<Record<'stdout' | 'stderr', StartMarkerFilter>>;
  readonly stdout: Buffer[];
  readonly stderr: Buffer[];
  size: number;
  code: number | undefined;
};

function nothingReceived(marker: Buffer): Received {
  const filters = { stdout: new StartMarkerFilter(marker), stderr: new StartMarkerFilter(marker) };
  return { filters, stdout: [], stderr: [], size: 0, code: undefined };
}

function runRemoteCommand(
  client: Client,
  host: string,
  words: readonly string[],
  { input, timeoutMs = COMMAND_MS, onOutput }: RemoteCommandOptions,
): Promise<Result<RemoteOutput, string>> {
  const marked = withStartMarker(words);
  return new Promise((resolve) => {
    const lost = (): void => {
      done(fail(`the connection to ${host} was lost; check that the host is up and reachable`));
    };
    const done = (answer: Result<RemoteOutput, string>): void => {
      clearTimeout(late);
      client.removeListener('close', lost);
      resolve(answer);
    };
    const late = setTimeout(() => {
      done(fail(`a command on ${host} did not finish within ${timeoutMs / 1000} s`));
    }, timerDelayMs(timeoutMs));
    client.on('close', lost);
    execOnHost(client, shellLine(...marked.words), lost, (cause, channel) => {
      if (cause !== undefined) {
        done(fail(`could not run a command on ${host}: ${cause.message}`));
        return;
      }
      const received = nothingReceived(marked.marker);
      const receiveOn = (stream: 'stdout' | 'stderr') => (data: Buffer) => {
        received.size += data.length;
        if (received.size > OUTPUT_MAX) {
          channel.close();
          done(fail(`a command on ${host} printed more than ${OUTPUT_MAX / 1024 / 1024} MiB`));
          return;
        }
        const output = received.filters[stream].filter(data);
        received[stream].push(output);
        if (output.length > 0) onOutput?.(output.toString());
      };
      channel.on('data', receiveOn('stdout'));
      channel.stderr.on('data', receiveOn('stderr'));
      channel.on('exit', (code) => {
        received.code = code ?? -1;
      });
      channel.on('close', () => {
        done(outputOf(received, host));
      });
      // A command may exit before it has read all of its input.
      channel.on('error', () => undefined);
      channel.end(typeof input === 'string' ? Buffer.from(input) : input);
    });
  });
}

/** Calls `client.exec`, which throws instead of invoking the callback if the connection has closed. */
function execOnHost(
  client: Client,
  command: string,
  lost: () => void,
  done: Parameters<Client['exec']>[1],
): void {
  try {
    client.exec(command, done);
  } catch {
    lost();
  }
}

function outputOf(
  { code, stdout, stderr, filters }: Received,
  host: string,
): Result<RemoteOutput, string> {
  if (code === undefined) return fail(`a command on ${host} terminated without an exit code`);
  if (filters.stdout.hasStarted)
    return ok({ code, stdout: Buffer.concat(stdout), stderr: Buffer.concat(stderr).toString() });
  const printed = Buffer.concat([filters.stdout.skipped, filters.stderr.skipped]).toString().trim();
  const detail = printed === '' ? `exit code ${code}` : printed.replace(/\s+/g, ' ');
  return fail(
    `${host} accepted the login but did not run the command (${detail}); check the user's login shell and any forced command in authorized_keys`,
  );
}
