/** Prompts for a line on the terminal. Secret input is not echoed. */
import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import { readProcessStat } from '@holdfast/base/processes';

export type TerminalQuestion = {
  readonly isSecret: boolean;
  /** Cancels the prompt when it is aborted. */
  readonly signal?: AbortSignal | undefined;
  /** If true, a background process gets no answer, instead of being stopped for reading from the terminal. */
  readonly isOptional?: boolean;
};

/** Returns the line, or undefined on end of input or Ctrl-C. */
export async function askOnTerminal(
  prompt: string,
  { isSecret, signal, isOptional = false }: TerminalQuestion,
): Promise<string | undefined> {
  if (signal?.aborted === true || (isOptional && isInBackground())) return undefined;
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

/** `timeout` also runs its command in the background. */
function isInBackground(): boolean {
  const stat = readProcessStat('self');
  return stat !== undefined && stat.foregroundGroup > 0 && stat.foregroundGroup !== stat.group;
}
