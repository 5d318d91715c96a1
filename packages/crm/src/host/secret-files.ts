/**
 * Stores parameter values in separate files on every node, with `lrm://` as the placeholder in the configuration.
 * Directories, files and checksums match those of Pacemaker's `cibsecret`.
 */
import { statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { fail, md5, ok, type Result } from '@holdfast/base';
import { callDaemonFromShell, type CrmShell } from '../core/shell.ts';
import {
  type ClusterHost,
  type ClusterHostAccess,
  type ClusterHostAnswer,
  findClusterHosts,
  onClusterHosts,
} from './cluster-hosts.ts';

export const PACEMAKER_SECRETS = 'var/lib/pacemaker/lrm/secrets';

const FILE_MODE = 0o600;

export type SecretPlace = { readonly resource: string; readonly parameter: string };

export function secretPath({ options }: CrmShell, { resource, parameter }: SecretPlace): string {
  return join(options.root, PACEMAKER_SECRETS, resource, parameter);
}

/**
 * Writes a secret on all nodes or on none, because a service could not start on a node that lacks its secret. If
 * `isForced` is set, the secret is written on the reachable nodes only, and the unreachable ones are returned. The
 * secret is sent over the ring, or over ssh if that fails.
 */
export async function writeSecretFiles(
  shell: CrmShell,
  place: SecretPlace,
  value: string,
  isForced: boolean,
): Promise<Result<readonly string[], string>> {
  const overRing = await giveToMembers(shell, place, value, isForced);
  if (overRing.ok) return overRing;
  const overSsh = await writeOverSsh(shell, place, value, isForced);
  return overSsh.ok
    ? overSsh
    : fail(`over the ring: ${overRing.fault}; over ssh, as root: ${overSsh.fault}`);
}

async function giveToMembers(
  shell: CrmShell,
  place: SecretPlace,
  value: string | null,
  membersOnly: boolean,
): Promise<Result<readonly string[], string>> {
  const { resource, parameter } = place;
  const { user } = shell.options;
  const params = { resource, parameter, value, membersOnly, user };
  const given = await callDaemonFromShell(shell, 'resource.secret', params);
  if (!given.ok) return fail(given.fault.message);
  const { outcome: absent } = given.value;
  return ok(absent === '' ? [] : [absent]);
}

async function writeOverSsh(
  shell: CrmShell,
  place: SecretPlace,
  value: string,
  isForced: boolean,
): Promise<Result<readonly string[], string>> {
  const path = secretPath(shell, place);
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return hosts;
  const asked = await onClusterHosts(shell, hosts.value, (access) => access.readFile(path));
  const missing = faultsOf(asked);
  if (missing.length > 0 && !isForced) return fail(missing.join('; '));
  const there = asked.filter(({ answer }) => answer.ok).map(({ host }) => host);
  const written = await onClusterHosts(shell, there, async (access) => {
    const made = await changeFiles(access, ['mkdir', '-p', '-m', '0700', '--', dirname(path)]);
    if (!made.ok) return made;
    const file = await access.writeFile(path, value, FILE_MODE);
    // Readers strip trailing whitespace from the value before they compute the checksum.
    return file.ok ? access.writeFile(`${path}.sign`, md5(value.trimEnd()), FILE_MODE) : file;
  });
  const failed = faultsOf(written);
  return failed.length > 0 ? fail(failed.join('; ')) : ok(missing);
}

function faultsOf(answers: readonly ClusterHostAnswer<unknown>[]): readonly string[] {
  return answers.flatMap(({ host, answer }) =>
    answer.ok ? [] : [`${host.name}: ${answer.fault}`],
  );
}

export async function deleteSecretFiles(
  shell: CrmShell,
  place: SecretPlace,
): Promise<readonly string[]> {
  const overRing = await giveToMembers(shell, place, null, false);
  if (overRing.ok) return [];
  const path = secretPath(shell, place);
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return [hosts.fault];
  const gone = await onClusterHosts(shell, hosts.value, (access) =>
    changeFiles(access, ['rm', '-f', '--', path, `${path}.sign`]),
  );
  return faultsOf(gone);
}

/** Runs a command and treats a nonzero exit code as an error. */
async function changeFiles(
  access: ClusterHostAccess,
  words: readonly string[],
): Promise<Result<undefined, string>> {
  const end = await access.run(words);
  if (!end.ok) return end;
  const { code, stderr } = end.value;
  if (code === 0) return ok(undefined);
  return fail(stderr.trim() || `${words.join(' ')} failed with exit code ${code}`);
}

/** Returns the value on each node, or an error that explains why it is unusable there. */
export async function readSecretFiles(
  shell: CrmShell,
  place: SecretPlace,
  isWanted: (host: ClusterHost) => boolean,
): Promise<Result<readonly ClusterHostAnswer<string>[], string>> {
  const path = secretPath(shell, place);
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return hosts;
  return ok(
    await onClusterHosts(shell, hosts.value.filter(isWanted), (access) => readSecret(access, path)),
  );
}

async function readSecret(
  access: ClusterHostAccess,
  path: string,
): Promise<Result<string, string>> {
  const [file, sign] = [await access.readFile(path), await access.readFile(`${path}.sign`)];
  if (!file.ok) return file;
  if (!sign.ok) return sign;
  if (file.value === undefined) return fail(`${path} does not exist`);
  const value = file.value.toString('utf8').trimEnd();
  return sign.value?.toString('utf8').trim() === md5(value)
    ? ok(value)
    : fail(`${path}.sign does not match the MD5 checksum of ${path}`);
}

export async function readLocalSecret(
  shell: CrmShell,
  place: SecretPlace,
): Promise<Result<string, string>> {
  const read = await readSecretFiles(shell, place, ({ isLocal }) => isLocal);
  return read.ok ? (read.value[0]?.answer ?? fail('this host is not a cluster node')) : read;
}

/** Lists the secrets that have a checksum file on this host. Throws if this user may not read them. */
export async function listLocalSecrets({ options }: CrmShell): Promise<readonly SecretPlace[]> {
  const directory = join(options.root, PACEMAKER_SECRETS);
  if (statSync(directory, { throwIfNoEntry: false }) === undefined) return [];
  return (await readdir(directory, { recursive: true }))
    .filter((path) => /^[^/]+\/[^/]+\.sign$/.test(path))
    .map((path) => ({ resource: dirname(path), parameter: basename(path, '.sign') }));
}
