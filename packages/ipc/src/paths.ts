/** Locates a cluster's socket from a root directory or an explicit path. */
import { join } from 'node:path';

export type SocketChoice = {
  /** The value from the command line (`crm --root DIR`), which overrides the environment. */
  readonly root?: string | undefined;
  readonly socket?: string | undefined;
};

/** Returns the daemon's socket path from the command line, HOLDFAST_SOCKET, HOLDFAST_ROOT or `/`, in that order. */
export function socketPath(
  environment: Readonly<Record<string, string | undefined>>,
  choice: SocketChoice = {},
): string {
  if (choice.socket !== undefined) return choice.socket;
  if (choice.root !== undefined) return socketUnder(choice.root);
  const socket = environment['HOLDFAST_SOCKET'];
  if (socket !== undefined && socket !== '') return socket;
  const root = environment['HOLDFAST_ROOT'];
  return socketUnder(root === undefined || root === '' ? '/' : root);
}

function socketUnder(root: string): string {
  return join(root, 'run/holdfast/holdfast.sock');
}

/** Returns the path of a user's socket (by UID), the read-only socket or the web socket, all next to the daemon's main socket. */
export function socketPathFor(path: string, who: number | 'read' | 'web'): string {
  return `${path.replace(/\.sock$/, '')}-${who}.sock`;
}
