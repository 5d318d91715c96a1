/** Queries the metrics port of a checkout, which is served in this process for the daemon of haone. */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { type connect, socketPathFor } from '@holdfast/ipc';
import { captures, importFrom, mergeNames, type Names } from './interfaces.ts';
import type { Pair } from './pair.ts';

type Reply = { readonly status: number; readonly text: string };

const HEALTH_CHECKS = [
  'node',
  'cluster',
  ...['web', 'web/promoted', 'web/unpromoted', 'spare', 'nothing'].map(
    (path) => `resource/${path}`,
  ),
];

/** Repeats the request until the body matches, because the routes wait only briefly for a busy daemon. */
function get(url: string, complete: RegExp): Promise<Reply> {
  const read = async (): Promise<Reply> => {
    const response = await fetch(url);
    return { status: response.status, text: await response.text() };
  };
  return eventuallyValue(`${url} responds`, read, ({ text }) => complete.test(text));
}

/** Returns the type and labels of each metric, and the status of each health check. */
export async function readMonitoring({ checkout, cluster }: Pair): Promise<Names> {
  const ipc = (await importFrom(checkout, 'ipc/dist/index.js')) as {
    readonly connect: typeof connect;
  };
  const { metricsSource } = (await importFrom(checkout, 'web/dist/metrics/source.js')) as {
    readonly metricsSource: (client: object) => object;
  };
  const { metricsRequestListener } = (await importFrom(checkout, 'web/dist/metrics/routes.js')) as {
    readonly metricsRequestListener: (routes: object) => RequestListener;
  };
  const client = await ipc.connect(socketPathFor(cluster.node('haone').socket, 'web'), 60_000);
  const log = (text: string): boolean => process.stderr.write(`${text}\n`);
  const server = createServer(metricsRequestListener({ source: metricsSource(client), log }));
  try {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { text } = await get(`${origin}/metrics`, /^holdfast_failover_ready\{/m);
    const checks = HEALTH_CHECKS.map(async (path) => {
      const { status } = await get(`${origin}/health/${path}`, /^(?!unreachable)/);
      return [`GET /health/${path}`, [String(status)]] as const;
    });
    return mergeNames([
      ...(await Promise.all(checks)),
      ...[...text.matchAll(/^# TYPE (\w+) (\w+)/gm)].map(
        ([, name = '', type = '']) => [name, [`type ${type}`]] as const,
      ),
      ...[...text.matchAll(/^(\w+)(\{.*\})/gm)].map(
        ([, name = '', labels = '']) => [name, captures(labels, /[{,](\w+)="/g)] as const,
      ),
    ]);
  } finally {
    server.close().closeAllConnections();
    client.close();
  }
}
