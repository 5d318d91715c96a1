/**
 * The `hacluster` user that Pacemaker's own programs run as. If it exists, it is used for work that does not require
 * root.
 */
import { readFileSync } from 'node:fs';

export type ClusterUser = { readonly uid: number; readonly gid: number };

/** Returns the cluster user, or undefined if it does not exist or this daemon cannot switch users. */
export function clusterUser(): ClusterUser | undefined {
  if (process.getuid?.() !== 0) return undefined;
  let users = '';
  try {
    users = readFileSync('/etc/passwd', 'utf8');
  } catch {
    return undefined;
  }
  const [, uid, gid] = /^hacluster:[^:]*:(\d+):(\d+):/m.exec(users) ?? [];
  return uid === undefined ? undefined : { uid: Number(uid), gid: Number(gid) };
}
