/** The routes below `/api`. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { fail, ok, type Result } from '@holdfast/base';
import type { Client, RpcFault, WebSessionRecord } from '@holdfast/ipc';
import {
  cookieName,
  hasHeaderToken,
  headerToken,
  type LoginThrottle,
  readBody,
  type Refusal,
  sessionSecret,
} from './guards.ts';
import type { Job, JobRunner } from './jobs.ts';
import type { LiveViews } from './live.ts';
import type { SessionInfo } from './types.ts';
import type { Parameters } from './views/request.ts';

export type ApiParts = {
  readonly daemon: Client;
  readonly live: LiveViews;
  /** The analysis has its own thread, because it can take minutes. */
  readonly jobs: Readonly<Record<'queries' | 'analysis', JobRunner>>;
  readonly throttle: LoginThrottle;
};

type Exchange = {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly url: URL;
};
type Call = ApiParts &
  Exchange & {
    readonly parameters: Parameters;
    readonly secret: string;
    readonly session: WebSessionRecord;
  };
/** JSON text, or undefined if the route has taken over the response. */
type Reply = Result<string | undefined, Refusal>;
type Route = (call: Call) => Reply | Promise<Reply>;

const COOKIE_ATTRIBUTES = 'Path=/; Secure; HttpOnly; SameSite=Strict';
/** The longest lifetime that browsers accept. It restarts whenever the page is loaded. */
const SCREEN_COOKIE_SECONDS = 400 * 86_400;
const NO_SESSION: Refusal = {
  status: 401,
  message: 'You are not logged in; run crm web login for a link.',
};
const STATUS: Readonly<Partial<Record<RpcFault['code'], number>>> = {
  ...{ invalid: 400, forbidden: 403, stale: 409 },
  ...{ 'not-ready': 503, unreachable: 503, timeout: 503 },
};

function refusalOf({ code, message }: RpcFault): Refusal {
  const stale = 'The configuration has changed since the preview, so nothing was done.';
  return { status: STATUS[code] ?? 500, message: code === 'stale' ? stale : message };
}

async function runQuery(
  { jobs, parameters, secret, session }: Call,
  query: Job['query'],
  base?: string,
): Promise<Reply> {
  const job = { query, parameters, secret, user: session.name, ...(base && { base }) };
  const result = await jobs[query === 'analysis' ? query : 'queries'].run(job);
  return result.ok ? result : fail(refusalOf(result.fault));
}

function grantSession(
  { request, response }: Exchange,
  secret: string,
  { kind, name, canWrite }: WebSessionRecord,
): Reply {
  const isScreen = kind === 'screen';
  const lifetime = isScreen ? `; Max-Age=${SCREEN_COOKIE_SECONDS}` : '';
  response.setHeader(
    'Set-Cookie',
    `${cookieName(request)}=${secret}; ${COOKIE_ATTRIBUTES}${lifetime}`,
  );
  return ok(
    JSON.stringify({ name, isScreen, canWrite, token: headerToken(secret) } satisfies SessionInfo),
  );
}

const PAGE_QUERIES = [
  'resource',
  'node',
  'timeline',
  'decision',
  'race',
  'what-if',
  'analysis',
  'configuration',
  'difference',
] as const;

/** Every route in this table requires a session. */
export const SESSION_ROUTES: ReadonlyMap<string, Route> = new Map<string, Route>([
  ['GET /api/session', (call) => grantSession(call, call.secret, call.session)],
  [
    'GET /api/events',
    ({ live, secret, response }) =>
      live.add(secret, response)
        ? ok(undefined)
        : fail({ status: 503, message: 'Too many pages are open.' }),
  ],
  ...PAGE_QUERIES.map((query): [string, Route] => [
    `GET /api/${query}`,
    (call) => runQuery(call, query),
  ]),
  ['POST /api/preview', (call) => runQuery(call, 'preview')],
  ['POST /api/action', runAction],
  ['POST /api/logout', logout],
]);

function runAction(call: Call): Reply | Promise<Reply> {
  const { base = '' } = call.parameters;
  if (!call.session.canWrite)
    return fail({ status: 403, message: 'This session is read-only; run crm web login --write.' });
  return /^\d+\.\d+$/.test(base)
    ? runQuery(call, 'action', base)
    : fail({ status: 400, message: 'base: expected the version from the preview' });
}

async function logout({ daemon, secret, request, response }: Call): Promise<Reply> {
  const closed = await daemon.call('session.close', { secret });
  if (!closed.ok) return fail(refusalOf(closed.fault));
  response.setHeader('Set-Cookie', `${cookieName(request)}=; ${COOKIE_ATTRIBUTES}; Max-Age=0`);
  return ok('{}');
}

async function login({ daemon, throttle }: ApiParts, exchange: Exchange): Promise<Reply> {
  const body = await readBody(exchange.request);
  if (!body.ok) return body;
  const address = exchange.request.socket.remoteAddress ?? '';
  if (!throttle.attempt(address))
    return fail({ status: 429, message: 'Too many failed logins; wait a minute and try again.' });
  const opened = await daemon.call('session.open', { token: body.value['token'] ?? '' });
  if (!opened.ok && opened.fault.code === 'forbidden')
    return fail({ status: 401, message: opened.fault.message });
  throttle.forgive(address);
  return opened.ok
    ? grantSession(exchange, opened.value.secret, opened.value.session)
    : fail(refusalOf(opened.fault));
}

export async function answerApiRequest(parts: ApiParts, exchange: Exchange): Promise<Reply> {
  const { request, url } = exchange;
  const name = `${request.method ?? ''} ${url.pathname}`;
  if (name === 'POST /api/login') return login(parts, exchange);
  const route = SESSION_ROUTES.get(name);
  if (route === undefined) return fail({ status: 404, message: 'There is no such page.' });
  const session = await authenticate(parts, request);
  if (!session.ok) return session;
  const parameters =
    request.method === 'POST' ? await readBody(request) : ok(Object.fromEntries(url.searchParams));
  return parameters.ok
    ? route({ ...parts, ...exchange, ...session.value, parameters: parameters.value })
    : parameters;
}

async function authenticate(
  { daemon }: ApiParts,
  request: IncomingMessage,
): Promise<Result<Pick<Call, 'secret' | 'session'>, Refusal>> {
  const secret = sessionSecret(request);
  if (secret === undefined) return fail(NO_SESSION);
  if (request.method === 'POST' && !hasHeaderToken(request, secret))
    return fail({
      status: 403,
      message: "The request lacks the session's token; reload the page.",
    });
  // Requests that the page makes by itself must not keep an abandoned session alive.
  const isActivity = request.headers['x-holdfast-activity'] !== undefined;
  const checked = await daemon.call('session.check', { secret, isActivity });
  if (checked.ok) return ok({ secret, session: checked.value.session });
  return fail(checked.fault.code === 'forbidden' ? NO_SESSION : refusalOf(checked.fault));
}
