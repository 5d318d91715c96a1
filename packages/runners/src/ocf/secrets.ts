/**
 * Secrets that are stored in files instead of the configuration (C1.11). For a parameter whose value is `lrm://`, the
 * file's contents are passed to the agent and nowhere else.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { chmod, mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  errorMessage,
  md5,
  redactSecrets,
  SECRET_IN_FILE,
  SECRET_MASK,
  isSecretFileName,
  resourceFileName,
} from '@holdfast/base';

const DIRECTORY = 'var/lib/pacemaker/lrm/secrets';

type Parameters = Readonly<Record<string, string>>;

export type ResolvedSecrets = {
  /** The parameters to pass to the agent. */
  readonly parameters: Parameters;
  /** The values that were read from files, by parameter name. */
  readonly secrets: Parameters;
  /** The reason why a secret could not be read, or undefined if all were read. */
  readonly fault: string | undefined;
};

export function hasSecretsInFiles(parameters: Parameters): boolean {
  return Object.values(parameters).includes(SECRET_IN_FILE);
}

export function resolveSecrets(
  root: string,
  resource: string,
  parameters: Parameters,
): ResolvedSecrets {
  const names = Object.keys(parameters).filter((name) => parameters[name] === SECRET_IN_FILE);
  if (names.length === 0) return { parameters, secrets: {}, fault: undefined };
  let secrets: Parameters = {};
  const faults: string[] = [];
  for (const name of names) {
    const read = readSecret(root, resource, name);
    if ('value' in read) secrets = { ...secrets, [name]: read.value };
    else faults.push(`Unable to load CIB secrets: ${read.fault}`);
  }
  return { parameters: { ...parameters, ...secrets }, secrets, fault: faults[0] };
}

/**
 * Writes a secret for `resolveSecrets`, or removes it if `value` is null. Returns undefined on success, otherwise an
 * error message.
 */
export async function writeAgentSecret(
  root: string,
  { resource, parameter }: { readonly resource: string; readonly parameter: string },
  value: string | null,
): Promise<string | undefined> {
  if (![resource, parameter].every(isSecretFileName))
    return `"${resource}/${parameter}" is not a valid secret name`;
  const path = secretPath(root, resource, parameter);
  try {
    if (value === null) {
      for (const each of [path, `${path}.sign`]) await rm(each, { force: true });
      return undefined;
    }
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await replaceSecretFile(path, value);
    await replaceSecretFile(`${path}.sign`, md5(value.trimEnd()));
    return undefined;
  } catch (cause) {
    return errorMessage(cause);
  }
}

async function replaceSecretFile(path: string, text: string): Promise<void> {
  const fresh = `${path}.new`;
  await writeFile(fresh, text, { mode: 0o600, flush: true });
  // The file may have already existed with different permissions.
  await chmod(fresh, 0o600);
  await rename(fresh, path);
}

/** Returns the path of a secret. All instances of a clone share the files of their resource. */
function secretPath(root: string, resource: string, name: string): string {
  return join(root, DIRECTORY, resourceFileName(resource.replace(/:\d+$/, ''), ''), name);
}

/** Returns the lines of all secret files of a resource. */
export function storedSecretLines(root: string, resource: string): readonly string[] {
  try {
    const names = readdirSync(secretPath(root, resource, '')).filter(
      (name) => !name.endsWith('.sign'),
    );
    const parameters = Object.fromEntries(names.map((name) => [name, SECRET_IN_FILE]));
    return secretFileLines(resolveSecrets(root, resource, parameters));
  } catch {
    return [];
  }
}

export function readSecret(
  root: string,
  resource: string,
  name: string,
): { readonly value: string } | { readonly fault: string } {
  const path = secretPath(root, resource, name);
  try {
    const value = readFileSync(path, 'utf8').trimEnd();
    if (value === '') return { fault: `${path} is empty` };
    const sum = readFileSync(`${path}.sign`, 'utf8').trim();
    return sum === md5(value) ? { value } : { fault: `${path}.sign is not the MD5 sum of ${path}` };
  } catch (cause) {
    return { fault: errorMessage(cause) };
  }
}

/** Masks secrets and private parameter values in agent output, which is stored in histories and logs. */
export function hideSecrets(
  text: string,
  resolved: ResolvedSecrets,
  privateNames: readonly string[] = [],
): string {
  const clean = secretFileLines(resolved).reduce(
    (left, secret) => left.replaceAll(secret, SECRET_MASK),
    text,
  );
  return redactSecrets(clean, resolved.parameters, privateNames);
}

/** Returns the secrets read from files, together with their individual lines, longest first. */
export function secretFileLines({ secrets }: ResolvedSecrets): readonly string[] {
  const lines = Object.values(secrets).flatMap((value) => [value, ...value.split('\n')]);
  const hidden = [...new Set(lines)].filter((line) => line.trim() !== '');
  return hidden.sort((a, b) => b.length - a.length);
}
