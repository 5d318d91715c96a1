/** Simulates a new user at a terminal who reads each prompt, pauses, and types an answer. */
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';

/** A prompt pattern and the answer to type when the output matches it. */
export type TypedAnswer = readonly [question: RegExp, answer: string];

export type TerminalRun = {
  readonly code: number | null;
  readonly screen: string;
  readonly tookMs: number;
  /** Duration excluding the simulated think time. */
  readonly ownMs: number;
};

const THINKING_MS = 2000;
/** Ends a command that is waiting at a prompt for which there is no answer. */
const UNANSWERED_MS = 180_000;
/** Escape sequences for colors and cursor movement. */
const CONTROL = /\u001B\[[\d;?]*[A-Za-z]|\r/g;

/** Runs the command `words`, which must allocate its own pseudo-terminal, and answers its prompts. */
export async function typeAtTerminal(
  words: readonly string[],
  answers: readonly TypedAnswer[],
): Promise<TerminalRun> {
  const startedAt = performance.now();
  const [program = '', ...rest] = words;
  const child = spawn(program, rest, {
    stdio: ['pipe', 'pipe', 'inherit'],
    timeout: UNANSWERED_MS,
    killSignal: 'SIGKILL',
  });
  let screen = '';
  let answeredTo = 0;
  let thoughtMs = 0;
  let isThinking = false;
  const look = async (): Promise<void> => {
    const open = screen.slice(answeredTo);
    const found = answers.find(([question]) => question.test(open));
    if (found === undefined || isThinking) return;
    isThinking = true;
    answeredTo = screen.length;
    await sleep(THINKING_MS);
    thoughtMs += THINKING_MS;
    child.stdin.write(`${found[1]}\n`);
    isThinking = false;
  };
  child.stdin.on('error', () => undefined);
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    screen += text.replaceAll(CONTROL, '');
    void look();
  });
  const code = await new Promise<number | null>((resolve) =>
    child.once('exit', (exitCode) => {
      if (exitCode === null) resolve(null);
      else child.once('close', resolve);
    }),
  );
  const tookMs = performance.now() - startedAt;
  return { code, screen, tookMs, ownMs: tookMs - thoughtMs };
}
