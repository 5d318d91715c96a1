/**
 * Verifies a host key against the fingerprints from the caller and the known hosts files, and otherwise by prompting
 * the user.
 */
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { hostKeyKind, preferredSignatures, sshFingerprint } from './host-key.ts';
import {
  knownHostLine,
  knownKeyKinds,
  parseKnownHosts,
  compareHostKey,
  type KnownHost,
} from './known-hosts.ts';
import type { SshQuestions } from './questions.ts';
import type { SshSettings } from './ssh-config.ts';

export type HostKeyCheck = {
  readonly settings: SshSettings;
  /** SHA256 fingerprints that the user has verified on the hosts. The target's key must be among them. */
  readonly given: readonly string[];
  /** Public keys that are trusted in addition to those in the known hosts files. */
  readonly recorded: readonly Buffer[];
  /** Returns the action by which the user can accept a fingerprint without a prompt. */
  readonly howToAccept: (fingerprint: string) => string;
  readonly questions: SshQuestions | undefined;
};

/**
 * Returns the host key algorithms to offer. Algorithms with a known key come first, because a key of any other type
 * cannot be verified.
 */
export function preferredHostKeys(check: HostKeyCheck): readonly string[] {
  const known = knownKeyKinds(readKnownHosts(check), check.settings.hostKeyName);
  const recorded = check.recorded.flatMap((key) => hostKeyKind(key) ?? []);
  return preferredSignatures(known.size > 0 ? known : new Set(recorded));
}

export async function checkHostKey(
  check: HostKeyCheck,
  key: Buffer,
): Promise<Result<void, string>> {
  const { given, recorded, settings } = check;
  const { host } = settings.target;
  const shown = sshFingerprint(key);
  const hosts = readKnownHosts(check);
  const verdict = compareHostKey(hosts, settings.hostKeyName, key);
  if (verdict === 'revoked')
    return fail(`the host key of ${host} is marked as revoked in known_hosts: ${shown}`);
  if (given.length > 0) {
    if (!given.includes(shown))
      return fail(`the host key of ${host} is ${shown}, expected ${given.join(' or ')}`);
    if (verdict === 'unknown') remember(check, key, hosts);
    return ok(undefined);
  }
  if (verdict === 'known' || recorded.some((each) => each.equals(key))) return ok(undefined);
  if (verdict === 'changed') {
    return fail(
      `the host key of ${host} (${shown}) does not match known_hosts: another host may be impersonating it. If ${host} was reinstalled, run ssh-keygen -R '${settings.hostKeyName}' and try again`,
    );
  }
  if (recorded.length > 0) {
    return fail(
      `the host key of ${host} has changed: another host may be impersonating it. If the change is expected, verify that the key is ${shown}, then ${check.howToAccept(shown)}`,
    );
  }
  const accepted = settings.acceptsNewHostKey ? ok(undefined) : await confirmHostKey(check, key);
  if (accepted.ok) remember(check, key, hosts);
  return accepted;
}

async function confirmHostKey(
  { settings, questions, howToAccept }: HostKeyCheck,
  key: Buffer,
): Promise<Result<void, string>> {
  const { host } = settings.target;
  const shown = sshFingerprint(key);
  if (questions === undefined)
    return fail(
      `the host key of ${host} is unknown; verify that it is ${shown}, then ${howToAccept(shown)}`,
    );
  const kind = hostKeyKind(key) ?? 'unknown type';
  const text = `The host key of ${host} is unknown:\n  ${shown} (${kind})\nTo verify it, run this on ${host}: ssh-keygen -lf /etc/ssh/ssh_host_${fileWord(kind)}_key.pub`;
  return (await questions.confirm(`${text}\nDo the fingerprints match?`))
    ? ok(undefined)
    : fail('nothing was done');
}

/** Returns the key type as used in file names: `ed25519` for `ssh-ed25519`, `ecdsa` for `ecdsa-sha2-nistp256`. */
function fileWord(kind: string): string {
  return kind.replace(/^ssh-/, '').replace(/-.*/, '');
}

function readKnownHosts({ settings }: HostKeyCheck): readonly KnownHost[] {
  return settings.knownHostsFiles.flatMap((file) => {
    try {
      return parseKnownHosts(readFileSync(file, 'utf8'));
    } catch {
      return [];
    }
  });
}

/** Adds the key to known_hosts. If the file cannot be written, the next login prompts again. */
function remember({ settings }: HostKeyCheck, key: Buffer, hosts: readonly KnownHost[]): void {
  const [file = '/dev/null'] = settings.knownHostsFiles;
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    const isUnterminated = existsSync(file) && /[^\n]$/.test(readFileSync(file, 'utf8'));
    const line = knownHostLine(settings.hostKeyName, key, hosts);
    appendFileSync(file, isUnterminated ? `\n${line}` : line, { mode: 0o600 });
  } catch {
    return;
  }
}
