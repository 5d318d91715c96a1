/**
 * Encrypts an archive with a passphrase. The result consists of a header line, a 16-byte salt, a 12-byte nonce, the
 * AES-256-GCM ciphertext and its 16-byte tag. The key is derived with scrypt (N = 2^17, r = 8, p = 1).
 */
import { createCipheriv, createDecipheriv, randomBytes, scryptSync } from 'node:crypto';
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import type { CrmShell } from '../../../core/shell.ts';

const HEADER = Buffer.from('holdfast encrypted backup 1\n');
const SALT_BYTES = 16;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

function deriveKey(passphrase: string, salt: Buffer): Buffer {
  const cost = { N: 2 ** 17, r: 8, p: 1, maxmem: 256 * 1024 * 1024 };
  return scryptSync(passphrase.normalize('NFC'), salt, 32, cost);
}

export function isEncryptedBackup(bytes: Buffer): boolean {
  return bytes.subarray(0, HEADER.length).equals(HEADER);
}

export function encryptBackup(archive: Buffer, passphrase: string): Buffer {
  const [salt, nonce] = [randomBytes(SALT_BYTES), randomBytes(NONCE_BYTES)];
  const cipher = createCipheriv('aes-256-gcm', deriveKey(passphrase, salt), nonce);
  const body = [cipher.update(archive), cipher.final()];
  return Buffer.concat([HEADER, salt, nonce, ...body, cipher.getAuthTag()]);
}

export function decryptBackup(bytes: Buffer, passphrase: string): Result<Buffer, string> {
  const nonceAt = HEADER.length + SALT_BYTES;
  const bodyAt = nonceAt + NONCE_BYTES;
  if (bytes.length < bodyAt + TAG_BYTES) return fail('the file is truncated');
  const key = deriveKey(passphrase, bytes.subarray(HEADER.length, nonceAt));
  const decipher = createDecipheriv('aes-256-gcm', key, bytes.subarray(nonceAt, bodyAt));
  decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
  try {
    const body = decipher.update(bytes.subarray(bodyAt, -TAG_BYTES));
    return ok(Buffer.concat([body, decipher.final()]));
  } catch {
    return fail('the passphrase is wrong, or the file is damaged');
  }
}

/** Reads the passphrase from a file, or prompts for it. A new passphrase must be entered twice. */
export async function obtainPassphrase(
  shell: CrmShell,
  file: string | undefined,
  isNew: boolean,
): Promise<Result<string, string>> {
  const entered =
    file === undefined ? await promptForPassphrase(shell, isNew) : await readFirstLine(shell, file);
  return entered.ok && entered.value === '' ? fail('the passphrase is empty') : entered;
}

async function promptForPassphrase(
  { io: { ask } }: CrmShell,
  isNew: boolean,
): Promise<Result<string, string>> {
  if (ask === undefined)
    return fail(
      'a passphrase is required; use --passphrase-file, or run this command in a terminal',
    );
  const passphrase = (await ask('Passphrase for the archive: ', { isSecret: true })) ?? '';
  if (!isNew || passphrase === '') return ok(passphrase);
  const repeated = await ask('Repeat the passphrase: ', { isSecret: true });
  return repeated === passphrase ? ok(passphrase) : fail('the passphrases do not match');
}

async function readFirstLine(shell: CrmShell, file: string): Promise<Result<string, string>> {
  try {
    const text = await shell.io.readFile(file);
    return ok(text.split(/\r?\n/)[0] ?? '');
  } catch (cause) {
    return fail(`could not read --passphrase-file ${file}: ${errorMessage(cause)}`);
  }
}
