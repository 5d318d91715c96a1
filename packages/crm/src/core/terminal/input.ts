/** Terminal input for the interactive shell: commands with completion and history, Ctrl-C and Ctrl-D. */
import { createInterface, type Interface } from 'node:readline';
import { isCommandContinued, joinContinuedLines } from '@holdfast/crm-language';
import type { ShellCompletion } from '../completion/line.ts';
import type { ShellCandidate } from '../completion/sources.ts';
import { HistorySearch, type TerminalKey } from './history-search.ts';
import type { ShellHistory } from './history.ts';

/** `interrupted` means Ctrl-C; `ended` means Ctrl-D, or that the terminal was closed. */
type TerminalInput =
  | { readonly kind: 'line'; readonly text: string }
  | { readonly kind: 'interrupted' | 'ended' };

type TerminalUse = {
  readonly history: ShellHistory;
  readonly complete: (line: string) => Promise<ShellCompletion>;
  /** Called when the user presses Ctrl-C while a command is running. */
  readonly interrupt: () => void;
};

/** Enables bracketed paste mode, so that a Tab in pasted text does not trigger completion. */
const PASTE_MARKS_ON = '\x1b[?2004h';
const PASTE_MARKS_OFF = '\x1b[?2004l';
const CONTINUED = '> ';

export class ShellTerminal {
  readonly #use: TerminalUse;
  /** The line editor. Undefined after Ctrl-D and during a prompt, until the next read. */
  #dialogue: Interface | undefined;
  /** Lines that arrived while no read was pending, such as the rest of a pasted block. */
  #waiting: string[] = [];
  #receive: ((input: TerminalInput) => void) | undefined;
  /** The lines of a multi-line command that have been typed so far. */
  #begun = '';
  #isPasting = false;
  #prompt = '';
  readonly #search: HistorySearch;

  constructor(use: TerminalUse) {
    this.#use = use;
    this.#search = new HistorySearch(use.history.lines);
    process.stdin.on('keypress', (_: unknown, key: TerminalKey | undefined) => {
      if (key?.name === 'paste-start') this.#isPasting = true;
      if (key?.name === 'paste-end') this.#isPasting = false;
      if (key !== undefined && !this.#isPasting) this.#searchHistory(key);
    });
  }

  /** Reads the next complete command. A trailing backslash or an open quote continues it on the next line. */
  async readCommand(prompt: string): Promise<TerminalInput> {
    this.#begun = '';
    for (;;) {
      const next = this.#waiting.shift();
      const input: TerminalInput =
        next === undefined
          ? await this.#readLine(this.#begun === '' ? prompt : CONTINUED)
          : { kind: 'line', text: next };
      if (input.kind !== 'line') return input;
      const text = this.#begun + input.text;
      if (!isCommandContinued(text)) {
        const whole = joinContinuedLines(text).map((each) => each.text);
        this.#use.history.add(whole.join(' '));
        return { kind: 'line', text: whole.join('\n') };
      }
      this.#begun = `${text}\n`;
    }
  }

  /** Releases the keyboard to a prompt or to the parent shell. */
  release(): void {
    this.#dialogue?.close();
  }

  /** Stops reading and allows the process to exit. */
  end(): void {
    this.release();
    process.stdin.unref();
  }

  #readLine(prompt: string): Promise<TerminalInput> {
    if (process.stdin.readableEnded || process.stdin.destroyed)
      return Promise.resolve({ kind: 'ended' });
    const dialogue = (this.#dialogue ??= this.#open());
    this.#prompt = prompt;
    dialogue.setPrompt(prompt);
    dialogue.prompt();
    return new Promise((resolve) => {
      this.#receive = resolve;
    });
  }

  /** Inspects each key before the line editor does, and updates the line after the editor has handled the key. */
  #searchHistory(key: TerminalKey): void {
    const dialogue = this.#dialogue;
    if (dialogue === undefined || this.#receive === undefined) return;
    const found = this.#search.press(key, dialogue.line);
    if (found === undefined) return;
    setImmediate(() => {
      if (dialogue !== this.#dialogue) return;
      dialogue.setPrompt(found.prompt ?? this.#prompt);
      if (found.text !== undefined) {
        dialogue.write(null, { ctrl: true, name: 'e' });
        dialogue.write(null, { ctrl: true, name: 'u' });
        dialogue.write(found.text);
      }
      dialogue.prompt(true);
    });
  }

  #open(): Interface {
    const { history } = this.#use;
    const dialogue = createInterface({
      input: process.stdin,
      output: process.stdout,
      history: history.lines,
      historySize: history.sizeMax,
      completer: (line: string, done: (error: null, found: [string[], string]) => void) => {
        const nothing = (): [string[], string] => [[], line];
        // A failed completion must not crash the shell and lose uncommitted changes.
        void this.#complete(line)
          .catch(nothing)
          .then((found) => {
            done(null, found);
          });
      },
    });
    // The line editor would record single lines, but the history stores whole commands.
    dialogue.on('history', (lines) => {
      lines.shift();
    });
    dialogue.on('line', (text) => {
      if (this.#receive === undefined) this.#waiting.push(text);
      else this.#deliver({ kind: 'line', text });
    });
    dialogue.on('SIGINT', () => {
      this.#interrupt(dialogue);
    });
    dialogue.on('close', () => {
      process.stdout.write(PASTE_MARKS_OFF);
      this.#dialogue = undefined;
      this.#deliver({ kind: 'ended' });
    });
    process.stdout.write(PASTE_MARKS_ON);
    return dialogue;
  }

  #deliver(input: TerminalInput): void {
    const receive = this.#receive;
    this.#receive = undefined;
    receive?.(input);
  }

  /** Discards the typed input, and interrupts the running command, if any. */
  #interrupt(dialogue: Interface): void {
    this.#waiting = [];
    dialogue.write(null, { ctrl: true, name: 'e' });
    process.stdout.write('^C\n');
    dialogue.setPrompt('');
    dialogue.write(null, { ctrl: true, name: 'u' });
    if (this.#receive === undefined) this.#use.interrupt();
    else this.#deliver({ kind: 'interrupted' });
  }

  async #complete(line: string): Promise<[string[], string]> {
    if (this.#isPasting) {
      const word = /\S*$/.exec(line)?.[0] ?? '';
      return [[`${word}\t`], word];
    }
    const { typed, candidates } = await this.#use.complete(this.#begun + line);
    return [listCandidates(candidates, typed, process.stdout.columns), typed];
  }
}

/**
 * Returns the candidates that the line editor inserts, or lists on a second Tab. If no further characters can be
 * inserted, each candidate includes its help text.
 */
export function listCandidates(
  candidates: readonly ShellCandidate[],
  typed: string,
  width: number,
): string[] {
  const words = candidates.map(({ word }) => word);
  const [only, ...more] = candidates;
  if (only === undefined) return [];
  if (more.length === 0) return [only.isOpen === true ? only.word : `${only.word} `];
  const isAmbiguous = new Set(words.map((word) => word.charAt(typed.length))).size > 1;
  if (!isAmbiguous || candidates.every(({ help }) => help === undefined)) return words;
  const column = Math.max(...words.map((word) => word.length)) + 2;
  return candidates.map(({ word, help = '' }) =>
    `${word.padEnd(column)}${help.replace(/\s+/g, ' ')}`.slice(0, width - 3).trimEnd(),
  );
}
