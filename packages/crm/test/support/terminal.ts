/** Runs the real `crm` in a tmux terminal. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import type { Test } from 'tap';
import type { FakeDaemon } from './fake-daemon.js';

const MAIN = programPath('crm');

export type Terminal = {
  /** Sends keys by their tmux names (`Tab`, `C-c`). Other strings are typed literally. */
  readonly press: (...keys: readonly string[]) => void;
  readonly paste: (text: string) => void;
  /** Waits until the screen contains `text`, and returns its content. Wrapped lines are joined. */
  readonly waitForText: (text: string | RegExp) => Promise<string>;
  readonly screen: (isColored?: boolean) => string;
  readonly resize: (columns: number) => void;
};

type TerminalOptions = {
  /** The directory for the command history. */
  readonly home: string;
  /** Arguments for `crm`. */
  readonly words?: readonly string[];
  /** A program to run instead of `crm`. */
  readonly program?: readonly string[];
  readonly columns?: number;
  readonly environment?: Readonly<Record<string, string>>;
};

export function openTerminal(
  t: Test,
  daemon: Pick<FakeDaemon, 'path'>,
  { home, words = [], columns = 80, environment: more = {}, ...options }: TerminalOptions,
): Terminal {
  const program = options.program ?? [process.execPath, MAIN, ...words];
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-terminal-'));
  const tmux = (...args: readonly string[]): string =>
    execFileSync('tmux', ['-S', join(directory, 'tmux'), '-f', '/dev/null', ...args], {
      encoding: 'utf8',
      env: { ...process.env, TERM: 'xterm-256color', LC_ALL: 'C.UTF-8' },
    });
  const environment = { HOLDFAST_SOCKET: daemon.path, XDG_CACHE_HOME: home, ...more };
  tmux(
    ...['new-session', '-d', '-x', String(columns), '-y', '40'],
    ...Object.entries(environment).flatMap(([name, value]) => ['-e', `${name}=${value}`]),
    // Keep the final output on the screen after the program exits.
    ...['sh', '-c', '"$@"; echo "ended with $?"; exec sleep 1000', 'crm'],
    ...program,
  );
  t.teardown(() => {
    try {
      tmux('kill-server');
    } catch {
      // The tmux server has already exited with its last program.
    }
    rmSync(directory, { recursive: true, force: true });
  });
  const screen = (isColored = false): string =>
    tmux('capture-pane', '-p', '-J', ...(isColored ? ['-e'] : []));
  return {
    press: (...keys) => tmux('send-keys', ...keys),
    paste: (text) => {
      tmux('set-buffer', text);
      tmux('paste-buffer', '-p', '-r');
    },
    screen,
    resize: (columns) => tmux('resize-window', '-x', String(columns), '-y', '40'),
    waitForText: (text) =>
      eventuallyValue(`the screen shows ${String(text)}`, screen, (seen) =>
        typeof text === 'string' ? seen.includes(text) : text.test(seen),
      ),
  };
}
