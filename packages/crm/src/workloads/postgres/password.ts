/** Hashes and verifies passwords as PostgreSQL does, so that a password never has to be sent to the server as text. */
import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';
import { md5 } from '@holdfast/base';
import type { StepKind } from '../common/workload.ts';
import type { StepResult } from '../common/host-steps.ts';
import { type RecipeNode, runScript } from '../../change/nodes.ts';

const ITERATIONS = 4096;
const SALT_BYTES = 16;
const KEY_BYTES = 32;

/**
 * Returns an error unless the password is printable ASCII. PostgreSQL normalizes other characters before it hashes
 * them, and a secret file loses whitespace at its ends.
 */
export function checkPassword(password: string): string | undefined {
  return /^[ -~]{1,200}$/.test(password) && password === password.trim()
    ? undefined
    : 'use at most 200 printable ASCII characters, without a space at either end';
}

/** Returns the SCRAM-SHA-256 verifier (RFC 5802 and RFC 5803) that PostgreSQL stores for the password. */
export function scramVerifier(
  password: string,
  salt: Buffer = randomBytes(SALT_BYTES),
  iterations = ITERATIONS,
): string {
  const salted = pbkdf2Sync(password, salt, iterations, KEY_BYTES, 'sha256');
  const key = (name: string): Buffer => createHmac('sha256', salted).update(name).digest();
  const storedKey = createHash('sha256').update(key('Client Key')).digest('base64');
  const serverKey = key('Server Key').toString('base64');
  return `SCRAM-SHA-256$${iterations}:${salt.toString('base64')}$${storedKey}:${serverKey}`;
}

/** Returns true if `stored`, the value of `rolpassword` for the role postgres, belongs to the password. */
export function isStoredPassword(stored: string, password: string): boolean {
  const [, iterations, salt = ''] = /^SCRAM-SHA-256\$(\d+):([^$]+)\$/.exec(stored) ?? [];
  return iterations === undefined
    ? stored === `md5${md5(`${password}postgres`)}`
    : stored === scramVerifier(password, Buffer.from(salt, 'base64'), Number(iterations));
}

/** Sets the password of the role postgres. `psql` is the command that connects to the server. */
export type PasswordStep = {
  readonly kind: 'password';
  readonly node: string;
  readonly psql: string;
};

export const PASSWORD: StepKind<PasswordStep> = {
  text: ({ node }) => ({ title: `${node}: set the password of the role postgres`, details: [] }),
  run: ({ nodes: [node], password = '' }, { psql }) =>
    setRolePassword(node, psql, `'${scramVerifier(password)}'`),
  undo: ({ nodes: [node] }, { psql }) => setRolePassword(node, psql, 'NULL'),
};

/** The session disables statement logging, so that not even the hash of the password reaches the server's log. */
function setRolePassword(node: RecipeNode, psql: string, value: string): Promise<StepResult> {
  const input = `SET log_statement = none; SET log_min_duration_statement = -1; SET log_min_error_statement = panic;
ALTER ROLE postgres PASSWORD ${value};\n`;
  return runScript(node, psql, { input });
}
