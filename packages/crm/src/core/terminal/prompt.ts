/** Prompts for a line on the terminal. Secret input is not echoed. */
import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';

export type TerminalQuestion = {
  readonly isSecret: boolean;
  /** Cancels the prompt when it is aborted. */
  readonly signal?: AbortSignal | undefined;
};

/** Returns the line, or undefined on end of input or Ctrl-C. */
export async function askOnTerminal(
  prompt: string,
  { isSecret, signal }: TerminalQuestion,
): Promise<string | undefined> {
  if (signal?.aborted === true) return undefined;
  // readline echoes input to its output stream, so that output is discarded when a secret is being read.
  const nowhere = new Writable({
    write: (_chunk, _encoding, done) => {
      done();
    },
  });
  const dialogue = createInterface({
    input: process.stdin,
    output: isSecret ? nowhere : process.stderr,
    terminal: isSecret,
    signal,
  });
  // The terminal's own echo is off by now, so an immediate answer is not shown either.
  process.stderr.write(prompt);
  try {
    return await new Promise<string | undefined>((resolve) => {
      dialogue.once('line', resolve);
      dialogue.once('close', () => {
        resolve(undefined);
      });
    });
  } finally {
    dialogue.close();
    if (isSecret) process.stderr.write('\n');
  }
}
