/**
 * A client on the hosts' network. It creates ConfigMaps named 1, 2, 3 …, watches them, and requests the page of the
 * Service `web`. It reads a kubeconfig in JSON from standard input, and prints a `ClientEvent` on each line.
 */
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { createInterface } from 'node:readline';
import { json, text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import type { ClientEvent } from './client.ts';

type Fields = Readonly<Record<string, string>>;
type Kubeconfig = { clusters: [{ cluster: Fields }]; users: [{ user: Fields }] };
type ApiObject = { metadata: { name: string; resourceVersion: string } };
type WatchEvent = { type: string; object: ApiObject & { code?: number } };
type Endpoint = { addresses: string[]; conditions: { ready: boolean } };

const MAPS = '/api/v1/namespaces/default/configmaps';
const SLICES =
  '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector=kubernetes.io/service-name=web';
const PAUSE_MS = 200;
const SILENCE_MS = 2000;
const HTTP_GONE = 410;

const {
  clusters: [{ cluster }],
  users: [{ user }],
} = (await json(process.stdin)) as Kubeconfig;
const decode = (data = ''): Buffer => Buffer.from(data, 'base64');
const tls = {
  ca: decode(cluster['certificate-authority-data']),
  cert: decode(user['client-certificate-data']),
  key: decode(user['client-key-data']),
};

let lastNumber = 0;
let watchedVersion = 0;
let needsList = true;
let addresses: readonly string[] = [];

function report(event: ClientEvent): void {
  process.stdout.write(`${JSON.stringify(event)}\n`);
}

/** Sends a GET request, or a POST request if there is a body. Rejects unless it succeeds. */
function call(path: string, body?: object): Promise<IncomingMessage> {
  const method = body === undefined ? 'GET' : 'POST';
  const headers = { 'Content-Type': 'application/json' };
  return new Promise((resolve, reject) => {
    const sent = request(new URL(path, cluster['server']), {
      ...tls,
      method,
      headers,
      timeout: SILENCE_MS,
    });
    sent.on('error', reject).on('timeout', () => sent.destroy());
    sent.on('response', (response) => {
      if (response.statusCode === 200 || response.statusCode === 201) resolve(response);
      else reject(new Error(response.resume().statusMessage));
    });
    sent.end(JSON.stringify(body));
  });
}

async function write(): Promise<void> {
  lastNumber += 1;
  const startedAt = monotonicNow();
  const body = { metadata: { name: String(lastNumber), labels: { written: 'yes' } } };
  const { metadata } = (await json(await call(MAPS, body))) as ApiObject;
  const version = Number(metadata.resourceVersion);
  report({ kind: 'written', number: lastNumber, version, tookMs: monotonicNow() - startedAt });
}

/** A list supplies only the objects after the watch's position, so it cannot hide an event that the watch skipped. */
async function list(): Promise<void> {
  const all = (await json(await call(`${MAPS}?labelSelector=written`))) as ApiObject & {
    items: ApiObject[];
  };
  for (const { metadata } of all.items) {
    if (Number(metadata.resourceVersion) > watchedVersion)
      report({ kind: 'watched', number: Number(metadata.name) });
  }
  watchedVersion = Number(all.metadata.resourceVersion);
  needsList = false;
}

/** Like an informer, resumes at the last version, and lists again only if the server no longer has that version. */
async function watch(): Promise<void> {
  if (needsList) await list();
  const input = await call(
    `${MAPS}?labelSelector=written&watch=1&resourceVersion=${watchedVersion}`,
  );
  for await (const line of createInterface({ input })) {
    const { type, object } = JSON.parse(line) as WatchEvent;
    if (type !== 'ERROR') {
      report({ kind: 'watched', number: Number(object.metadata.name) });
      watchedVersion = Number(object.metadata.resourceVersion);
    } else if (object.code === HTTP_GONE) {
      needsList = true;
      report({ kind: 'expired' });
    }
  }
}

/** Like kube-proxy, uses the ready endpoints, and keeps them while the API is down. */
async function findEndpoints(): Promise<void> {
  const { items } = (await json(await call(SLICES))) as {
    items: { endpoints: Endpoint[] | null }[];
  };
  addresses = items
    .flatMap(({ endpoints }) => endpoints ?? [])
    .flatMap((endpoint) => (endpoint.conditions.ready ? endpoint.addresses : []));
}

async function requestPage(host: string): Promise<void> {
  const startedAt = monotonicNow();
  const sent = get({ host, port: 8080, agent: false, signal: AbortSignal.timeout(1000) });
  const [response] = (await once(
    sent.on('error', () => undefined),
    'response',
  )) as [IncomingMessage];
  const node = (await text(response)).trim();
  report({ kind: 'served', node, tookMs: monotonicNow() - startedAt });
}

/** Errors are expected during a fault. The test notices them as missing events. */
async function repeat(act: () => Promise<unknown>): Promise<never> {
  for (;;) {
    await act().catch(() => undefined);
    await sleep(PAUSE_MS);
  }
}

setInterval(() => void Promise.allSettled(addresses.map(requestPage)), PAUSE_MS);
await Promise.all([write, watch, findEndpoints].map(repeat));
