/** The composition root of the web process. */
import { readWebCertificate, type WebSettings } from '@holdfast/web-settings';
import type { OpenListener, WebContext } from './context.ts';
import { connectToDaemon } from './daemon/connection.ts';
import { openDashboard } from './dashboard/listener.ts';
import type { Listener } from './http/listen.ts';
import { openMetrics } from './metrics/listener.ts';

const LISTENERS: readonly OpenListener[] = [openDashboard, openMetrics];

export type WebServer = {
  /** Rereads the certificate and its key. If they are invalid, the previous ones remain in use. */
  reloadCertificate(): Promise<void>;
  close(): Promise<void>;
};

/** Opens all listeners. If one fails to open, the others are closed. */
export async function startWebServer(
  root: string,
  settings: WebSettings,
  log: WebContext['log'],
): Promise<WebServer> {
  const tls = await readWebCertificate(root, settings);
  if (!tls.ok) throw new Error(tls.fault);
  const context = { root, settings, tls: tls.value, daemon: connectToDaemon(root), log };
  const listeners: Listener[] = [];
  const close = async (): Promise<void> => {
    await Promise.all(listeners.map((listener) => listener.close()));
    context.daemon.close();
  };
  try {
    for (const open of LISTENERS) {
      const listener = await open(context);
      if (listener !== undefined) listeners.push(listener);
    }
  } catch (cause) {
    await close();
    throw cause;
  }
  const reloadCertificate = async (): Promise<void> => {
    const next = await readWebCertificate(root, settings);
    if (next.ok) for (const listener of listeners) listener.setCertificate(next.value);
    log(next.ok ? 'reloaded the certificate' : `keeping the current certificate: ${next.fault}`);
  };
  return { reloadCertificate, close };
}
