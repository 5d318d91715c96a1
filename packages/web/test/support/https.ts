/** An HTTPS client for the dashboard's tests, which can send any header. */
import type { IncomingHttpHeaders } from 'node:http';
import { request } from 'node:https';

export type Sent = { readonly headers?: Readonly<Record<string, string>>; readonly body?: unknown };
export type Received = {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
};

/** `route` is a method and a path, such as `GET /`. Of an event stream, only the first event is read. */
export function send(
  port: number,
  route: string,
  { headers = {}, body = {} }: Sent = {},
): Promise<Received> {
  const [method, path] = route.split(' ');
  const own = method === 'POST' && {
    Origin: `https://127.0.0.1:${port}`,
    'Content-Type': 'application/json',
  };
  const options = {
    host: '127.0.0.1',
    port,
    method,
    path,
    rejectUnauthorized: false,
    agent: false,
  };
  return new Promise((resolve, reject) => {
    const sent = request({ ...options, headers: { ...own, ...headers } }, (response) => {
      let text = '';
      response.on('data', (chunk: Buffer) => {
        text += chunk.toString();
        if (text.startsWith('event:') && text.includes('\n\n')) response.destroy();
      });
      response.on('close', () => {
        resolve({ status: response.statusCode ?? 0, headers: response.headers, text });
      });
    });
    sent.on('error', reject).end(method === 'POST' ? JSON.stringify(body) : undefined);
  });
}

/** Redeems a token, and returns the headers of its session. */
export async function logIn(port: number, token: string): Promise<Record<string, string>> {
  const { headers, text } = await send(port, 'POST /api/login', { body: { token } });
  const [Cookie = ''] = headers['set-cookie']?.[0]?.split(';') ?? [];
  return { Cookie, 'X-Holdfast-Token': (JSON.parse(text) as { token: string }).token };
}
