/** Checks users, groups and file permissions. */
import { isBelow, monotonicNow } from '@holdfast/base';
import { fileVersion } from './contents.ts';
import type { Inspection } from './inspection.ts';
import type { Account } from './launch.ts';
import type { FoundPath } from './paths.ts';

const BITS = { read: 4, write: 2, execute: 1 } as const;
const TEST_OPTIONS = { read: '-r', write: '-w', execute: '-x' } as const;
/** An account in a directory service changes without any local file changing. */
const REMEMBER_MS = 1_800_000;

let cache = { version: '', at: 0, outputs: new Map<string, string>() };

/** Returns the output of a name service query, or undefined if there is no such entry. */
async function query(
  inspection: Inspection,
  command: readonly string[],
): Promise<string | undefined> {
  let version = '';
  for (const name of ['passwd', 'group', 'nsswitch.conf'])
    version += fileVersion(await inspection.paths.look(`/etc/${name}`));
  if (version !== cache.version || monotonicNow() - cache.at > REMEMBER_MS)
    cache = { version, at: monotonicNow(), outputs: new Map() };
  const key = command.join(' ');
  if (!cache.outputs.has(key)) {
    const { code, stdout, failure } = await inspection.host.run(command);
    // getent exits with 2 if there is no such entry.
    if (failure !== undefined || (command[0] === 'getent' && code !== 0 && code !== 2))
      throw new Error(failure ?? `${key} failed with exit code ${code}`);
    if (code === 0) cache.outputs.set(key, stdout.trim());
  }
  return cache.outputs.get(key);
}

/** Returns the ID of a user or group, and records it like a file's digest. */
export async function checkId(
  inspection: Inspection,
  kind: 'user' | 'group',
  name: string,
  isRecorded = true,
): Promise<number | undefined> {
  if (/^\d+$/.test(name)) return Number(name);
  const entry = await query(inspection, ['getent', '--', kind === 'user' ? 'passwd' : kind, name]);
  const id = entry?.split(':')[2];
  const key = `ID of ${kind} ${name}`;
  if (id === undefined) inspection.problem(`${kind}-missing`, `${kind} ${name} does not exist`);
  else if (isRecorded)
    inspection.files.set(key, { name: key, path: '', digest: id, mustMatch: false });
  return id === undefined ? undefined : Number(id);
}

/** Returns undefined if no user is given or the user is missing. Permissions are then not checked. */
export async function checkAccount(
  inspection: Inspection,
  name = '',
  groups: readonly string[] = [],
): Promise<Account | undefined> {
  const uid = name === '' ? undefined : await checkId(inspection, 'user', name);
  const gids = [];
  for (const group of groups) gids.push(await checkId(inspection, 'group', group));
  if (uid === undefined || uid === 0) return undefined;
  const own = (await query(inspection, ['id', '-G', '--', name]))?.split(' ').map(Number) ?? [];
  return { name, uid, gids: [...gids.filter((gid) => gid !== undefined), ...own] };
}

export async function checkAccess(
  inspection: Inspection,
  file: FoundPath,
  account: Account | undefined,
  access: keyof typeof BITS,
): Promise<void> {
  if (account === undefined || [...inspection.reowned].some((path) => isBelow(path, file.path)))
    return;
  const verb = access === 'execute' && file.stats.isDirectory() ? 'enter' : access;
  let denied = allows(file, account, BITS[access]) ? undefined : `${verb} ${file.path}`;
  for (let at = file.parent; at !== undefined; at = at.parent)
    if (!allows(at, account, BITS.execute)) denied = `enter ${at.path}`;
  if (denied === undefined || (await mayBeAllowedByAcl(inspection, file, account, access))) return;
  inspection.problem('permission-denied', `user ${account.name} has no permission to ${denied}`);
}

function allows({ stats }: FoundPath, { uid, gids }: Account, bit: number): boolean {
  const shift = stats.uid === uid ? 6 : gids.includes(stats.gid) ? 3 : 0;
  return ((stats.mode >> shift) & bit) !== 0;
}

/** Node.js cannot read an ACL, so the kernel is asked. The group bits of the mode limit what an ACL can grant. */
async function mayBeAllowedByAcl(
  inspection: Inspection,
  { path, stats }: FoundPath,
  { uid, gids }: Account,
  access: keyof typeof BITS,
): Promise<boolean> {
  if (stats.uid !== uid && (stats.mode & (BITS[access] * 0o11)) === 0) return false;
  const ids = [`--reuid=${uid}`, `--regid=${gids[0] ?? uid}`, `--groups=${gids.join() || uid}`];
  // The test of uutils only looks at the mode, so the shell's is used.
  const test = ['sh', '-c', 'test "$@"', 'sh', TEST_OPTIONS[access], path];
  const command = ['setpriv', ...ids, ...test];
  const { code, failure } = await inspection.host.run(command);
  if (failure !== undefined)
    inspection.cannotTell(`the ACL of ${path} cannot be tested: ${failure}`);
  return failure !== undefined || code === 0;
}
