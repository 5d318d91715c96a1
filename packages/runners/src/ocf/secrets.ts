/**
 * Secrets that are stored in files instead of the configuration (C1.11). For a parameter whose value is `lrm://`, the
 * file's contents are passed to the agent and nowhere else.
 */
import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  errorMessage,
  md5,
  redactSecretValues,
  secretsInParameters,
  SECRET_IN_FILE,
  SECRET_MASK,
  isSecretFileName,
  resourceFileName,
} from '@holdfast/base';
import { replaceFile } from '@holdfast/base/replace-file';
import { CachedReads } from '../cached-reads.ts';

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

type Secret = { readonly value: string } | { readonly fault: string };

/** Reads the files before each run without blocking the daemon. If the disk stalls, the last values are used. */
export class SecretFiles {
  readonly #root: string;
  readonly #reads = new CachedReads<Secret>((secret) => 'value' in secret);

  constructor(root: string) {
    this.#root = root;
  }

  async load(resource: string, parameters: Parameters): Promise<ResolvedSecrets> {
    const paths = secretNames(parameters).map((name) => secretPath(this.#root, resource, name));
    await Promise.all(paths.map((path) => this.#reads.refresh(path, () => readSecret(path))));
    return this.resolve(resource, parameters);
  }

  /** Adds `load` to the other preparation of a run. Returns undefined if the run can start at once. */
  loadWith(
    other: Promise<void> | undefined,
    resource: string,
    parameters: Parameters,
  ): Promise<unknown> | undefined {
    return hasSecretsInFiles(parameters)
      ? Promise.all([other, this.load(resource, parameters)])
      : other;
  }

  /** Returns the result of the last `load`. */
  resolve(resource: string, parameters: Parameters): ResolvedSecrets {
    const names = secretNames(parameters);
    if (names.length === 0) return { parameters, secrets: {}, fault: undefined };
    let secrets: Parameters = {};
    const faults: string[] = [];
    for (const name of names) {
      const path = secretPath(this.#root, resource, name);
      const read = this.#reads.last(path) ?? { fault: `${path} has not been read` };
      if ('value' in read) secrets = { ...secrets, [name]: read.value };
      else faults.push(`Unable to load CIB secrets: ${read.fault}`);
    }
    return { parameters: { ...parameters, ...secrets }, secrets, fault: faults[0] };
  }

  /** Returns the lines of all secret files of a resource. */
  async storedLines(resource: string): Promise<readonly string[]> {
    const files = await readdir(secretPath(this.#root, resource, '')).catch(() => []);
    const names = files.filter((name) => !name.endsWith('.sign'));
    const parameters = Object.fromEntries(names.map((name) => [name, SECRET_IN_FILE]));
    return secretFileLines(await this.load(resource, parameters));
  }
}

function secretNames(parameters: Parameters): readonly string[] {
  return Object.keys(parameters).filter((name) => parameters[name] === SECRET_IN_FILE);
}

/**
 * Writes a secret for `SecretFiles`, or removes it if `value` is null. Returns undefined on success, otherwise an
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
    await replaceFile(path, value, { mode: 0o600 });
    await replaceFile(`${path}.sign`, md5(value.trimEnd()), { mode: 0o600 });
    return undefined;
  } catch (cause) {
    return errorMessage(cause);
  }
}

/** Returns the path of a secret. All instances of a clone share the files of their resource. */
function secretPath(root: string, resource: string, name: string): string {
  return join(root, DIRECTORY, resourceFileName(resource.replace(/:\d+$/, ''), ''), name);
}

async function readSecret(path: string): Promise<Secret> {
  try {
    const value = (await readFile(path, 'utf8')).trimEnd();
    if (value === '') return { fault: `${path} is empty` };
    const sum = (await readFile(`${path}.sign`, 'utf8')).trim();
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
  return redactSecretValues(clean, secretsInParameters(resolved.parameters, privateNames));
}

/** Returns the secrets read from files, together with their individual lines, longest first. */
export function secretFileLines({ secrets }: ResolvedSecrets): readonly string[] {
  const lines = Object.values(secrets).flatMap((value) => [value, ...value.split('\n')]);
  const hidden = [...new Set(lines)].filter((line) => line.trim() !== '');
  return hidden.sort((a, b) => b.length - a.length);
}
