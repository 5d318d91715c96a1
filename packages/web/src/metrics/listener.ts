/** The port for metrics and health checks. On any address but loopback, it uses TLS and `/metrics` needs a token. */
import { readFile } from 'node:fs/promises';
import { errorMessage } from '@holdfast/base';
import { isLoopbackAddress } from '@holdfast/base/addresses';
import { webPaths } from '@holdfast/web-settings';
import type { WebContext } from '../context.ts';
import { listen, type Listener } from '../http/listen.ts';
import { metricsRequestListener } from './routes.ts';
import { metricsSource } from './source.ts';

const TOKEN_LENGTH_MIN = 16;

export async function openMetrics(context: WebContext): Promise<Listener | undefined> {
  const { root, settings, tls, daemon, log } = context;
  if (settings.metrics === null) return undefined;
  const isLocal = isLoopbackAddress(settings.metrics.address);
  const read = readToken(webPaths(root).metricsToken);
  const token = await (isLocal ? read.catch(() => undefined) : read);
  const routes = metricsRequestListener({ source: metricsSource(daemon), token, isLocal, log });
  return listen(settings.metrics, isLocal ? undefined : tls, routes);
}

async function readToken(path: string): Promise<string> {
  const text = await readFile(path, 'utf8').catch((cause: unknown) => {
    throw new Error(`cannot read ${path}: ${errorMessage(cause)}; run crm web enable to create it`);
  });
  if (text.trim().length >= TOKEN_LENGTH_MIN) return text.trim();
  throw new Error(`${path} must contain a token of at least ${TOKEN_LENGTH_MIN} characters`);
}
