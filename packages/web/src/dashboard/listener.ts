/** The dashboard's port. */
import { readFile } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { errorStack } from '@holdfast/base';
import { installedWebAssets } from '@holdfast/base/installation';
import type { WebContext } from '../context.ts';
import { listen, type Listener } from '../http/listen.ts';
import { foreignRequestRefusal, LoginThrottle, type Refusal } from './guards.ts';
import { type JobRunner, JobThread } from './jobs.ts';
import { LiveViews } from './live.ts';
import { answerApiRequest } from './routes.ts';

const HEADERS = new Map([
  [
    'Content-Security-Policy',
    "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'none'",
  ],
  ['Cache-Control', 'no-store'],
  ['Cross-Origin-Resource-Policy', 'same-origin'],
  ['Referrer-Policy', 'same-origin'],
  ['X-Content-Type-Options', 'nosniff'],
]);

const ASSETS = [
  ['/', 'index.html', 'text/html'],
  ['/app.js', 'app.js', 'text/javascript'],
  ['/app.css', 'app.css', 'text/css'],
  ['/icon.svg', 'icon.svg', 'image/svg+xml'],
] as const;

type Content = { readonly type: string; readonly body: string };

function send(response: ServerResponse, status: number, { type, body }: Content): void {
  response.writeHead(status, { 'Content-Type': `${type}; charset=utf-8` }).end(body);
}

/** Also closes the connection, because the body of the request may be unread. */
function refuse(response: ServerResponse, { status, message }: Refusal): void {
  response.setHeader('Connection', 'close');
  send(response, status, { type: 'application/json', body: JSON.stringify({ message }) });
}

export async function openDashboard(
  { root, settings, tls, daemon, log }: WebContext,
  openRunner = (): JobRunner => new JobThread(root),
): Promise<Listener> {
  const assets = new Map<string, Content>();
  for (const [path, file, type] of ASSETS)
    assets.set(path, { type, body: await readFile(join(installedWebAssets(), file), 'utf8') });
  const jobs = { views: openRunner(), queries: openRunner(), analysis: openRunner() };
  const parts = {
    daemon,
    jobs,
    live: new LiveViews(daemon, jobs.views),
    throttle: new LoginThrottle(),
  };
  const answer = async (
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<Refusal | undefined> => {
    response.setHeaders(HEADERS);
    const refusal = foreignRequestRefusal(request, settings.hosts);
    const url = URL.parse(request.url ?? '', 'https://localhost');
    if (refusal !== undefined || url === null)
      return refusal ?? { status: 400, message: 'The URL is not valid.' };
    const asset = request.method === 'GET' ? assets.get(url.pathname) : undefined;
    if (asset !== undefined) send(response, 200, asset);
    else {
      const reply = await answerApiRequest(parts, { request, response, url });
      if (!reply.ok) return reply.fault;
      if (reply.value !== undefined)
        send(response, 200, { type: 'application/json', body: reply.value });
    }
    return undefined;
  };
  const listener = await listen(settings.dashboard, tls, (request, response) => {
    answer(request, response).then(
      (refusal) => {
        if (refusal !== undefined) refuse(response, refusal);
      },
      (cause: unknown) => {
        log(`internal error: ${errorStack(cause)}`);
        response.destroy();
      },
    );
  });
  return {
    ...listener,
    close: async () => {
      await listener.close();
      parts.live.close();
      for (const runner of Object.values(jobs)) runner.close();
    },
  };
}
