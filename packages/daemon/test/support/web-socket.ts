/** Serves the daemon's real web socket in front of another socket, such as that of a fake daemon. */
import { dirname } from 'node:path';
import { fail, ok } from '@holdfast/base';
import { type Caller, type Client, connect, type Handler, serve } from '@holdfast/ipc';
import type { Test } from 'tap';
import { apiAccessRefusal } from '#src/api/access/access.js';
import { emptyCib } from '@holdfast/cib';
import { WebLogins } from '#src/web/logins.js';
import { webSocketHandler } from '#src/web/socket-handler.js';

/** A user to whom the ACLs grant nothing. */
export const DENIED_USER = 'denied';

export type WebSocket = {
  readonly client: Client;
  readonly link: (user: string, canWrite: boolean) => Promise<string>;
};

export async function webSocketFor(
  t: Test,
  socket: string,
  version: () => string,
): Promise<WebSocket> {
  const cluster = await connect(socket, 30_000);
  const callerOf = (name: string): Caller => ({
    readOnly: false,
    ...(name === DENIED_USER && { user: { name, groups: [] } }),
  });
  const logins = new WebLogins({
    invite: () => Promise.resolve(false),
    stateDirectory: dirname(socket),
    now: () => 0,
    log: () => undefined,
    callerOf,
  });
  const api: Handler = async (method, params, { user }) => {
    if (method === 'cluster.watch') return ok({ revision: version() } as never);
    const refusal = user && apiAccessRefusal({ kind: 'rules', permissions: [] }, method, emptyCib);
    return refusal === undefined ? cluster.call(method, params) : fail(refusal);
  };
  const staleBase = (base: string): string | undefined =>
    base === version() ? undefined : 'stale';
  const path = `${socket}.web`;
  const server = await serve({
    path,
    handler: webSocketHandler({ api, logins, hasMetrics: () => false, staleBase }),
  });
  const client = await connect(path, 30_000);
  t.teardown(async () => {
    cluster.close();
    client.close();
    await server.close();
  });
  const link = async (user: string, canWrite: boolean): Promise<string> => {
    const token = await logins.login({ user, canWrite }, callerOf(user));
    return token.ok ? token.value : '';
  };
  return { client, link };
}
