/** Sends requests to a Kubernetes API server. Connections stay open between monitors, which saves the TLS handshake. */
import type { IncomingMessage } from 'node:http';
import { Agent, request, type RequestOptions } from 'node:https';
import { errorMessage, fail, ok, type Result } from '@holdfast/agent';
import { parseJson } from '@holdfast/base';
import type { Kubeconfig } from './kubeconfig.ts';

/** `signal` is aborted at the deadline of the whole monitor. */
export type Api = { readonly config: Kubeconfig; readonly signal: AbortSignal };

export type ApiFault = {
  /** An HTTP status, or the reason why there is none. */
  readonly status: number | 'timeout' | 'refused' | 'failed';
  readonly message: string;
};

type Options = { readonly patch?: object; readonly accept?: string };

/** A server without its datastore holds a request for up to a minute. Its own health checks take up to 2 s. */
const REQUEST_MS = 3000;
const RESPONSE_BYTES_MAX = 32 * 1024 * 1024;

const connections = new Agent({ keepAlive: true, maxFreeSockets: 4, timeout: 15_000 });

export async function callApi(
  api: Api,
  path: string,
  options: Options = {},
): Promise<Result<string, ApiFault>> {
  const server = api.config.server.replace(/\/+$/, '');
  const timeout = AbortSignal.timeout(REQUEST_MS);
  try {
    const signal = AbortSignal.any([api.signal, timeout]);
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(server + path, { ...requestOptions(api.config, options), signal }, resolve)
        .on('error', reject)
        .end(options.patch && JSON.stringify(options.patch));
    });
    return await readResponse(response, server);
  } catch (cause) {
    // The other connections may lead to a host that has lost the address, and would each cost another timeout.
    for (const socket of Object.values(connections.freeSockets).flat()) socket?.destroy();
    if (timeout.aborted || api.signal.aborted)
      return fail({ status: 'timeout', message: `${server} did not respond in time` });
    const status = (cause as NodeJS.ErrnoException).code === 'ECONNREFUSED' ? 'refused' : 'failed';
    return fail({
      status,
      message: `${server}: ${status === 'refused' ? 'connection refused' : errorMessage(cause)}`,
    });
  }
}

/** Like `callApi`, for a response that is a Kubernetes object. */
export async function callApiForObject<Value>(
  api: Api,
  path: string,
  options?: Options,
): Promise<Result<Value, ApiFault>> {
  const body = await callApi(api, path, options);
  if (!body.ok) return body;
  const value = parseObject(body.value);
  if ('metadata' in value) return ok(value as Value);
  return fail({
    status: 'failed',
    message: `${api.config.server} did not return a Kubernetes object`,
  });
}

/** Returns an empty object if the text is not a JSON object. */
export function parseObject(text: string): Readonly<Record<string, unknown>> {
  return { ...(parseJson(text) as object | undefined) };
}

function requestOptions(
  config: Kubeconfig,
  { patch, accept = 'application/json' }: Options,
): RequestOptions {
  const { ca, cert, key, token, serverName, isInsecure } = config;
  return {
    ...{
      agent: connections,
      ca,
      cert,
      key,
      servername: serverName,
      rejectUnauthorized: !isInsecure,
    },
    method: patch ? 'PATCH' : 'GET',
    headers: {
      accept,
      'user-agent': 'holdfast',
      ...(token !== undefined && { authorization: `Bearer ${token}` }),
      ...(patch && { 'content-type': 'application/strategic-merge-patch+json' }),
    },
  };
}

async function readResponse(
  response: IncomingMessage,
  server: string,
): Promise<Result<string, ApiFault>> {
  let body = '';
  for await (const chunk of response.setEncoding('utf8') as AsyncIterable<string>) {
    body += chunk;
    if (body.length > RESPONSE_BYTES_MAX)
      return fail({ status: 'failed', message: `the response of ${server} is too large` });
  }
  const status = response.statusCode ?? 0;
  if (status === 200) return ok(body);
  const { message } = parseObject(body);
  const detail = typeof message === 'string' ? `: ${message.slice(0, 300)}` : '';
  return fail({ status, message: `${server} returned status ${status}${detail}` });
}
