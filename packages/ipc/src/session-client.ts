/** Calls the daemon's methods through the web socket, with the rights of a session. */
import { fail, ok } from '@holdfast/base';
import { readRpcResult } from './check.ts';
import type { Client } from './client.ts';
import type { Methods } from './schemas.ts';

export type SessionScope = Pick<Methods['session.call']['params'], 'secret' | 'base'>;

/** Returns a client that shares `connection`. Closing that client leaves the connection open. */
export function sessionClient(connection: Client, scope: SessionScope): Client {
  return {
    call: async (method, params, timeoutMs) => {
      const answer = await connection.call('session.call', { ...scope, method, params }, timeoutMs);
      if (!answer.ok) return answer;
      const result = readRpcResult(method, answer.value.result);
      if (result.ok) return ok(result.value);
      const message = `The daemon's response to ${method} is invalid: ${result.fault}.`;
      return fail({ code: 'garbled', message });
    },
    isLost: () => false,
    close: () => undefined,
  };
}
