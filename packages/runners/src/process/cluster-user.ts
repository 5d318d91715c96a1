/**
 * The `hacluster` user that Pacemaker's own programs run as. If it exists, it is used for work that does not require
 * root.
 */
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';

const USERS_FILE = '/etc/passwd';

export type ClusterUser = { readonly uid: number; readonly gid: number };

/** Returns the cluster user, or undefined if it does not exist or this daemon cannot switch users. */
export function clusterUser(): ClusterUser | undefined {
  if (process.getuid?.() !== 0) return undefined;
  try {
    return clusterUserIn(readFileSync(USERS_FILE, 'utf8'));
  } catch {
    return undefined;
  }
}

/** Like `clusterUser`, but does not block. */
export async function readClusterUser(): Promise<ClusterUser | undefined> {
  if (process.getuid?.() !== 0) return undefined;
  return readFile(USERS_FILE, 'utf8').then(clusterUserIn, () => undefined);
}

function clusterUserIn(users: string): ClusterUser | undefined {
  const [, uid, gid] = /^hacluster:[^:]*:(\d+):(\d+):/m.exec(users) ?? [];
  return uid === undefined ? undefined : { uid: Number(uid), gid: Number(gid) };
}
