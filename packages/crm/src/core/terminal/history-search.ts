/** Ctrl-R: searches the command history for the typed text, from newest to oldest. */

export type TerminalKey = {
  readonly name?: string;
  readonly sequence?: string;
  readonly ctrl?: boolean;
  readonly meta?: boolean;
};

/** The state of the input line during a search. */
type HistorySearchLine = {
  /** The search prompt, or undefined if the search has ended and the normal prompt should be restored. */
  readonly prompt: string | undefined;
  /** The new text of the line, or undefined to leave it unchanged. */
  readonly text: string | undefined;
};

export class HistorySearch {
  /** The command history, newest first. */
  readonly #commands: readonly string[];
  /** The search text, or undefined if no search is in progress. */
  #wanted: string | undefined;
  #found = 0;
  #text = '';
  /** The text of the line before the search began. Ctrl-G restores this text. */
  #before = '';

  constructor(commands: readonly string[]) {
    this.#commands = commands;
  }

  /**
   * Handles a key before it reaches the input line, whose current text is `line`. Returns undefined if the search
   * does not handle the key.
   */
  press(key: TerminalKey, line: string): HistorySearchLine | undefined {
    if (key.ctrl === true && key.name === 'r') return this.#older(line);
    if (this.#wanted === undefined) return undefined;
    if (key.ctrl === true && key.name === 'g') return this.#end(this.#before);
    if (key.name === 'backspace') return this.#look(this.#wanted.slice(0, -1), 0);
    const isCharacter =
      key.ctrl !== true && key.meta !== true && /^[^\x00-\x1f\x7f]$/u.test(key.sequence ?? '');
    // Enter runs the matching command, and other keys start editing it.
    return isCharacter
      ? this.#look(this.#wanted + (key.sequence ?? ''), this.#found)
      : this.#end(undefined);
  }

  #older(line: string): HistorySearchLine {
    if (this.#wanted !== undefined) return this.#look(this.#wanted, this.#found + 1);
    this.#before = line;
    this.#text = line;
    return this.#look(line, 0);
  }

  #look(wanted: string, from: number): HistorySearchLine {
    this.#wanted = wanted;
    const at = this.#commands.findIndex((each, index) => index >= from && each.includes(wanted));
    if (at >= 0) this.#found = at;
    if (wanted === '') return { prompt: '(search: ) ', text: '' };
    // If nothing matches, the previous match stays in the line.
    return at < 0
      ? { prompt: `(not found: ${wanted}) `, text: this.#text }
      : { prompt: `(search: ${wanted}) `, text: (this.#text = this.#commands[at] ?? '') };
  }

  #end(text: string | undefined): HistorySearchLine {
    this.#wanted = undefined;
    this.#found = 0;
    return { prompt: undefined, text };
  }
}
