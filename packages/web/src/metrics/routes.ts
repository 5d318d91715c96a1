/** The routes of the metrics port. */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage, RequestListener } from 'node:http';
import { isIP } from 'node:net';
import { errorStack } from '@holdfast/base';
import {
  clusterHealth,
  formatMetrics,
  type HealthVerdict,
  type MetricsInput,
  newMetricTotals,
  nodeHealth,
  resourceHealth,
} from '@holdfast/metrics';
import type { LocalView, MetricsSource } from './source.ts';

export type MetricsRoutes = {
  readonly source: MetricsSource;
  /** The bearer token for `/metrics`. */
  readonly token: string | undefined;
  /** If true, the port is reachable only from this host, and a request without the token gets fewer series. This is the
   * default if there is no token. */
  readonly isLocal?: boolean;
  readonly log: (text: string) => void;
};

type Reply = {
  readonly status: number;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
};

const METHODS = ['GET', 'HEAD', 'OPTIONS'];
const RESOURCE_PATH = /^\/health\/resource\/([^/]+)(?:\/(promoted|unpromoted))?$/;
const HEADERS = {
  'content-type': 'text/plain; charset=utf-8',
  'cache-control': 'no-store',
  'x-content-type-options': 'nosniff',
};

export function metricsRequestListener({
  source,
  token,
  isLocal = token === undefined,
  log,
}: MetricsRoutes): RequestListener {
  const totals = newMetricTotals();
  const [full, reduced] = [
    new WeakMap<MetricsInput, string>(),
    new WeakMap<MetricsInput, string>(),
  ];
  const scrape = async (isAnonymous: boolean): Promise<Reply> => {
    const input = await source.scrape();
    const texts = isAnonymous ? reduced : full;
    const body = texts.get(input) ?? formatMetrics({ ...input, isAnonymous }, totals);
    texts.set(input, body);
    return {
      status: 200,
      body,
      headers: { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' },
    };
  };
  const route = async (request: IncomingMessage): Promise<Reply> => {
    const [path = ''] = (request.url ?? '').split('?');
    const refusal = methodRefusal(request);
    if (refusal !== undefined) return refusal;
    if (path === '/metrics')
      return hasToken(request, token)
        ? scrape(false)
        : (anonymousRefusal(request, isLocal) ?? scrape(true));
    const check = healthCheckOf(path);
    if (check === undefined)
      return {
        status: 404,
        body: 'not found; use /metrics, /health/node, /health/cluster or /health/resource/ID\n',
      };
    const view = await source.view();
    const { status, word } =
      view === undefined ? { status: 503, word: 'unreachable' } : check(view);
    return { status, body: `${word}\n` };
  };
  return (request, response) => {
    void route(request)
      .catch((cause: unknown): Reply => {
        log(`this is a bug in Holdfast: ${errorStack(cause)}`);
        return { status: 500, body: 'internal error\n' };
      })
      .then(({ status, body, headers }) => {
        const length = { 'content-length': Buffer.byteLength(body) };
        response.writeHead(status, { ...HEADERS, ...length, ...headers }).end(body);
      });
  };
}

function methodRefusal({ method = '', headers }: IncomingMessage): Reply | undefined {
  const closing = { allow: METHODS.join(', '), connection: 'close' };
  if (!METHODS.includes(method))
    return { status: 405, body: 'method not allowed\n', headers: closing };
  const hasBody = Number(headers['content-length'] ?? 0) > 0 || 'transfer-encoding' in headers;
  return hasBody
    ? { status: 413, body: 'a request must not have a body\n', headers: closing }
    : undefined;
}

function hasToken({ headers }: IncomingMessage, token: string | undefined): boolean {
  const [, given = ''] = /^Bearer (.*)$/i.exec(headers.authorization ?? '') ?? [];
  const hash = (text: string): Buffer => createHash('sha256').update(text).digest();
  return token !== undefined && timingSafeEqual(hash(given), hash(token));
}

function anonymousRefusal({ headers }: IncomingMessage, isLocal: boolean): Reply | undefined {
  if (!isLocal)
    return {
      status: 401,
      body: 'send the token in /etc/holdfast-web/metrics-token as a bearer token\n',
      headers: { 'www-authenticate': 'Bearer' },
    };
  // A web page could otherwise read the metrics through a DNS name that resolves to the loopback address.
  const host = (headers.host ?? 'localhost').replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
  return host === 'localhost' || isIP(host) !== 0
    ? undefined
    : { status: 403, body: 'use localhost or an IP address as the host name\n' };
}

function healthCheckOf(path: string): ((view: LocalView) => HealthVerdict) | undefined {
  if (path === '/health/node') return nodeHealth;
  if (path === '/health/cluster') return clusterHealth;
  const [, encoded, role] = RESOURCE_PATH.exec(path) ?? [];
  if (encoded === undefined) return undefined;
  try {
    const id = decodeURIComponent(encoded);
    return (view) => resourceHealth(view, id, role as 'promoted' | 'unpromoted' | undefined);
  } catch {
    return undefined;
  }
}
