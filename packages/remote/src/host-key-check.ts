/**
 * Verifies a host key against known_hosts, then against the fingerprints from the caller, and finally by prompting
 * the user.
 */
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { hostKeyKind, preferredSignatures, sshFingerprint } from './host-key.ts';
import {
  knownHostLine,
  knownHostName,
  knownKeyKinds,
  parseKnownHosts,
  compareHostKey,
  type KnownHost,
} from './known-hosts.ts';
import type { SshQuestions } from './questions.ts';
import type { SshTarget } from './target.ts';

export type HostKeyCheck = {
  readonly target: SshTarget;
  readonly sshFolder: string;
  /** SHA256 fingerprints that the user has verified on the hosts. The target's key must be among them. */
  readonly given: readonly string[];
  readonly questions: SshQuestions | undefined;
};

const SYSTEM_FILE = '/etc/ssh/ssh_known_hosts';

/**
 * Returns the host key algorithms to offer. Algorithms with a known key come first, because a key of any other type
 * cannot be verified.
 */
export function preferredHostKeys(check: HostKeyCheck): readonly string[] {
  return preferredSignatures(knownKeyKinds(readKnownHosts(check), nameOf(check)));
}

export async function checkHostKey(
  check: HostKeyCheck,
  key: Buffer,
): Promise<Result<void, string>> {
  const { given, target, questions } = check;
  const { host, port } = target;
  const shown = sshFingerprint(key);
  const hosts = readKnownHosts(check);
  const verdict = compareHostKey(hosts, nameOf(check), key);
  if (verdict === 'revoked')
    return fail(`the host key of ${host} is marked as revoked in known_hosts: ${shown}`);
  if (given.length > 0) {
    if (!given.includes(shown))
      return fail(`the host key of ${host} is ${shown}, expected ${given.join(' or ')}`);
    if (verdict === 'unknown') remember(check, key, hosts);
    return ok(undefined);
  }
  if (verdict === 'known') return ok(undefined);
  if (verdict === 'changed') {
    return fail(
      `the host key of ${host} (${shown}) does not match known_hosts: another host may be impersonating it. If ${host} was reinstalled, run ssh-keygen -R '${knownHostName(host, port)}' and try again`,
    );
  }
  const kind = hostKeyKind(key) ?? 'unknown type';
  const text = `The host key of ${host} is unknown:\n  ${shown} (${kind})\nTo verify it, run this on ${host}: ssh-keygen -lf /etc/ssh/ssh_host_${fileWord(kind)}_key.pub`;
  if (questions === undefined) {
    return fail(
      `the host key of ${host} is unknown; verify that it is ${shown}, then pass that fingerprint with --host-key`,
    );
  }
  if (!(await questions.confirm(`${text}\nDo the fingerprints match?`)))
    return fail('nothing was done');
  remember(check, key, hosts);
  return ok(undefined);
}

/** Returns the key type as used in file names: `ed25519` for `ssh-ed25519`, `ecdsa` for `ecdsa-sha2-nistp256`. */
function fileWord(kind: string): string {
  return kind.replace(/^ssh-/, '').replace(/-.*/, '');
}

function nameOf({ target }: HostKeyCheck): string {
  return knownHostName(target.host, target.port);
}

function readKnownHosts({ sshFolder }: HostKeyCheck): readonly KnownHost[] {
  return [join(sshFolder, 'known_hosts'), SYSTEM_FILE].flatMap((file) => {
    try {
      return parseKnownHosts(readFileSync(file, 'utf8'));
    } catch {
      return [];
    }
  });
}

/** Adds the key to known_hosts. If the file cannot be written, the next login prompts again. */
function remember(check: HostKeyCheck, key: Buffer, hosts: readonly KnownHost[]): void {
  try {
    mkdirSync(check.sshFolder, { recursive: true, mode: 0o700 });
    const line = knownHostLine(nameOf(check), key, hosts);
    appendFileSync(join(check.sshFolder, 'known_hosts'), line, { mode: 0o600 });
  } catch {
    return;
  }
}
