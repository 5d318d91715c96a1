/**
 * Authentication methods, in the order that ssh tries them: agent, key files, then a password if a terminal is
 * available.
 */
import { existsSync, readFileSync } from 'node:fs';
import { errorMessage } from '@holdfast/base';
import type { NextLogin, ParsedKey } from 'ssh2';
import type { SshQuestions } from './questions.ts';
import type { SshTarget } from './target.ts';

export type SshCredentials = {
  /** The private key files to try, in order. Files that do not exist are skipped. */
  readonly keyFiles: readonly string[];
  /** Private key files to try before the agent. */
  readonly preferredKeyFiles: readonly string[];
  readonly agentSocket: string | undefined;
  readonly questions: SshQuestions | undefined;
  /**
   * Collects the errors from key files that exist but cannot be used. The remaining authentication methods are still
   * tried.
   */
  readonly keyFaults: string[];
  readonly parseKey: (text: Buffer, passphrase?: string) => ParsedKey | ParsedKey[] | Error;
};

const PASSWORD_TRIES = 3;

/** Yields one authentication attempt after another until no method is left. */
export async function* sshLogins(
  target: SshTarget,
  credentials: SshCredentials,
  /** Returns true if the server still accepts this method. */
  isTaken: (method: string) => boolean,
): AsyncGenerator<NextLogin, undefined> {
  const { user: username, host } = target;
  const { agentSocket, questions } = credentials;
  yield { type: 'none', username };
  if (isTaken('publickey')) {
    // The server allows only a few attempts, which an agent with many keys could use up.
    yield* keyLogins(username, credentials.preferredKeyFiles, credentials);
    if (agentSocket !== undefined && existsSync(agentSocket)) {
      yield { type: 'agent', username, agent: agentSocket };
    }
    yield* keyLogins(username, credentials.keyFiles, credentials);
  }
  if (questions === undefined) return undefined;
  for (let tries = 0; tries < PASSWORD_TRIES; tries++) {
    if (isTaken('password')) {
      const password = await questions.secret(`Password for ${username} on ${host}: `);
      if (password === undefined) return undefined;
      yield { type: 'password', username, password };
    } else if (isTaken('keyboard-interactive')) {
      yield { type: 'keyboard-interactive', username, prompt: answerPrompts(questions, host) };
    } else return undefined;
  }
  return undefined;
}

async function* keyLogins(
  username: string,
  files: readonly string[],
  credentials: SshCredentials,
): AsyncGenerator<NextLogin, void> {
  for (const file of files.filter((each) => existsSync(each))) {
    const key = await readKey(file, credentials);
    if (key !== undefined) yield { type: 'publickey', username, key };
  }
}

function answerPrompts(
  questions: SshQuestions,
  host: string,
): Extract<NextLogin, { type: 'keyboard-interactive' }>['prompt'] {
  return (...[, , , prompts, finish]) => {
    void (async () => {
      const answers: string[] = [];
      for (const { prompt } of prompts) {
        answers.push((await questions.secret(`${host}: ${prompt}`)) ?? '');
      }
      finish(answers);
    })();
  };
}

async function readKey(
  file: string,
  { parseKey, questions, keyFaults }: SshCredentials,
): Promise<ParsedKey | undefined> {
  let text: Buffer;
  try {
    text = readFileSync(file);
  } catch (cause) {
    const what = errorMessage(cause);
    keyFaults.push(`could not read private key ${file}: ${what}`);
    return undefined;
  }
  const parsed = parseKey(text);
  if (!(parsed instanceof Error)) return firstKey(parsed);
  // An encrypted key requires a passphrase prompt. Without a terminal, skip to the next key.
  if (!/passphrase|encrypted/i.test(parsed.message) || questions === undefined) return undefined;
  const passphrase = await questions.secret(`Passphrase for ${file}: `);
  if (passphrase === undefined || passphrase === '') return undefined;
  const opened = parseKey(text, passphrase);
  return opened instanceof Error ? undefined : firstKey(opened);
}

function firstKey(parsed: ParsedKey | ParsedKey[]): ParsedKey | undefined {
  const key = Array.isArray(parsed) ? parsed[0] : parsed;
  return key?.isPrivateKey() === true ? key : undefined;
}
