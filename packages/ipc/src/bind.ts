/** Opens and closes sockets that only their owner may use. */
import { chmod, chown } from 'node:fs/promises';
import type { Server, Socket } from 'node:net';

export const SOCKET_OWNER_MODE = 0o600;
const MODE_GROUP = 0o660;

/** Binds the socket. The umask makes the file inaccessible to other users from the moment it is created. */
export function bindIpcSocket(server: Server, path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    const before = process.umask(0o177);
    try {
      server.listen(path, () => {
        server.off('error', reject);
        resolve();
      });
    } finally {
      process.umask(before);
    }
  });
}

/**
 * The user or group that may open a socket in addition to root. Callers are identified by the socket that they use,
 * never by the identity that they claim.
 */
export type SocketOwner = {
  /** The UID of the only user with access. */
  readonly owner?: number | undefined;
  /** The GID of the group whose members have access. */
  readonly group?: number | undefined;
};

/**
 * Grants access to the socket, which until then is accessible only to its creator. A failure to set the group is
 * ignored because the group may not exist in a container.
 */
export async function setSocketOwner(path: string, { owner, group }: SocketOwner): Promise<void> {
  if (owner !== undefined) {
    await chown(path, owner, process.getgid?.() ?? 0);
    return;
  }
  if (group === undefined) return;
  try {
    await chown(path, process.getuid?.() ?? 0, group);
    await chmod(path, MODE_GROUP);
  } catch {
    return;
  }
}

export function closeServer(server: Server, sockets: Iterable<Socket>): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => {
      resolve();
    });
    for (const socket of sockets) socket.destroy();
  });
}
