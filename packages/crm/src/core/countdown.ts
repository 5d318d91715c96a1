/**
 * Questions that a command has gained after its first release. A shell script often has a terminal at which no user
 * is watching, so outside the interactive shell such a question expires. The command then continues as it used to,
 * unless that could lose data.
 * A script that answers the question keeps working, because the prompt is the usual one.
 */
import { once } from 'node:events';
import { askConfirmation, type CrmShell, printShellInfo } from './shell.ts';

const WARNING_MS = 10_000;
/** For a decision that needs more thought than a warning. */
export const LONG_COUNTDOWN_MS = 30_000;

/** Returns false if the user declines before the countdown ends. Without a terminal, there is no countdown. */
export function acceptsByDefault(shell: CrmShell, question: string): Promise<boolean> {
  const notice = `continuing in ${WARNING_MS / 1000}s unless you answer n or press Ctrl-C`;
  return askWithCountdown(shell, question, { notice, limitMs: WARNING_MS, fallback: 'y' });
}

/** Like `acceptsByDefault`, but returns false if the user does not answer. */
export function declinesByDefault(shell: CrmShell, question: string): Promise<boolean> {
  const notice = `canceling in ${LONG_COUNTDOWN_MS / 1000}s unless you answer y`;
  return askWithCountdown(shell, question, { notice, limitMs: LONG_COUNTDOWN_MS, fallback: 'n' });
}

async function askWithCountdown(
  shell: CrmShell,
  question: string,
  { notice, limitMs, fallback }: Readonly<{ notice: string; limitMs: number; fallback: string }>,
): Promise<boolean> {
  const { io, options, isDialogue } = shell;
  if (io.confirm === undefined || options.isForced) return true;
  if (isDialogue || io.ask === undefined) return askConfirmation(shell, question);
  printShellInfo(shell, notice);
  const answer = await askWithin(shell, `${question} (y/n) `, limitMs);
  return /^y(es)?$/i.test((answer ?? fallback).trim());
}

/** Returns the line, or undefined once the time is up. The end of the input does not shorten the wait. */
export async function askWithin(
  { io }: CrmShell,
  prompt: string,
  limitMs: number,
): Promise<string | undefined> {
  const expiry = new AbortController();
  const expired = once(expiry.signal, 'abort');
  const timer = setTimeout(expiry.abort.bind(expiry), limitMs);
  try {
    const line = await io.ask?.(prompt, {
      isSecret: false,
      signal: expiry.signal,
      isOptional: true,
    });
    if (line !== undefined) return line;
    await expired;
    io.err('\n');
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}
