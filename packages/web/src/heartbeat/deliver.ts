/** Sends the request of one heartbeat. */
import { errorMessage } from '@holdfast/base';
import { allowSlowConnections } from '@holdfast/base/connections';
import type { HeartbeatRequest } from './message.ts';

type Options = {
  readonly ca: string | undefined;
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
};

/** Returns an error message, or undefined on success. Redirects are not followed, and the response is not read. */
export function deliverHeartbeat(
  { method, url, body }: HeartbeatRequest,
  { ca, signal, timeoutMs }: Options,
): Promise<string | undefined> {
  allowSlowConnections();
  let timer: NodeJS.Timeout | undefined;
  return new Promise<string | undefined>((resolve, reject) => {
    const headers = { 'user-agent': 'holdfast', ...(body && { 'content-type': body.type }) };
    const client = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http');
    const options = { method, headers, ca, signal, agent: false };
    const request = client.request(url, options, (response) => {
      const { statusCode = 0 } = response;
      resolve(statusCode >= 200 && statusCode < 300 ? undefined : `HTTP ${statusCode}`);
      response.destroy();
    });
    timer = setTimeout(() => {
      resolve(`no response within ${timeoutMs / 1000} s`);
      request.destroy();
    }, timeoutMs);
    request.on('error', reject).end(body?.text);
  })
    .catch(errorMessage)
    .finally(() => {
      clearTimeout(timer);
    });
}
