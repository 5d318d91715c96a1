/** Full-screen terminal mode for a command that draws the screen and reads single keys. */
import { timerDelayMs } from '@holdfast/base';

export type ShellSize = { readonly columns: number; readonly rows: number };

export type ShellScreen = {
  /** Replaces the screen content. Anything that does not fit is cut off. */
  readonly draw: (lines: readonly string[]) => void;
  /** Returns the next key, or undefined on timeout. A change of the terminal size is reported as the key `resize`. */
  readonly key: (timeoutMs: number) => Promise<string | undefined>;
  readonly close: () => void;
};

/** Switches to the alternate screen and hides the cursor, which preserves the shell's earlier output. */
const OPEN = '\x1b[?1049h\x1b[?25l';
const CLOSE = '\x1b[?25h\x1b[?1049l';
const TOP = '\x1b[H';
const CLEAR_LINE = '\x1b[K';
const CLEAR_REST = '\x1b[J';

/** Fallback size, because some consoles and session recorders report 0. */
const USUAL: ShellSize = { columns: 80, rows: 24 };

export function terminalSize(): ShellSize {
  const { columns, rows } = process.stdout;
  return { columns: columns || USUAL.columns, rows: rows || USUAL.rows };
}

export function openTerminalScreen(): ShellScreen {
  const { stdin, stdout } = process;
  const pressed: string[] = [];
  let wake = (): void => undefined;
  const put = (key: string): void => {
    pressed.push(key);
    wake();
  };
  const onData = (bytes: Buffer): void => {
    put(bytes.toString());
  };
  const onResize = (): void => {
    put('resize');
  };
  const restore = (): void => {
    stdout.write(CLOSE);
  };
  stdin.setRawMode(true);
  stdin.on('data', onData).resume();
  stdout.on('resize', onResize);
  process.once('exit', restore);
  stdout.write(OPEN);
  return {
    draw: (lines) => {
      const { columns, rows } = terminalSize();
      const shown = lines.slice(0, rows).map((line) => `${line.slice(0, columns)}${CLEAR_LINE}`);
      stdout.write(`${TOP}${shown.join('\r\n')}${CLEAR_REST}`);
    },
    key: async (timeoutMs) => {
      if (pressed.length === 0) {
        await new Promise<void>((resolve) => {
          const timer = setTimeout(resolve, timerDelayMs(timeoutMs));
          wake = () => {
            clearTimeout(timer);
            resolve();
          };
        });
      }
      return pressed.shift();
    },
    close: () => {
      process.removeListener('exit', restore);
      stdin.removeListener('data', onData);
      stdout.removeListener('resize', onResize);
      stdin.setRawMode(false);
      stdin.pause();
      restore();
    },
  };
}
