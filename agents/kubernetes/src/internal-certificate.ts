/** Watches the certificate with which an API server calls itself. It exists only in memory, and a restart renews it. */
import { connect } from 'node:tls';
import type { Warning } from '@holdfast/agent';
import { expiryWarnings, isRenewedAtStart } from './file-checks.ts';
import type { Memory } from './memory.ts';
import type { KubernetesContext } from './parameters.ts';

const SERVER_NAME = 'apiserver-loopback-client';
const HANDSHAKE_MS = 1000;

export async function internalCertificateWarnings(
  context: KubernetesContext,
  memory: Memory,
): Promise<readonly Warning[]> {
  const { api_url: url, certificates } = context.parameters;
  // k3s answers on this port with a proxy. Its files expire first, and need the same restart.
  if (url === undefined || isRenewedAtStart(certificates)) return [];
  memory.internalValidUntilMs =
    (await readValidUntilMs(new URL(url))) ?? memory.internalValidUntilMs;
  const expiry = {
    name: "the API server's internal certificate",
    validUntilMs: memory.internalValidUntilMs ?? Infinity,
    fix: 'restart the API server or reboot, one node at a time',
  };
  return expiryWarnings(expiry, context.now());
}

/** The certificate cannot be verified, and no request is sent. */
function readValidUntilMs({ hostname, port }: URL): Promise<number | undefined> {
  return new Promise((resolve) => {
    const socket = connect({
      host: hostname.replaceAll(/[[\]]/g, ''),
      port: Number(port || 443),
      servername: SERVER_NAME,
      rejectUnauthorized: false,
    });
    const timer = setTimeout(() => socket.destroy(), HANDSHAKE_MS);
    socket.on('error', () => socket.destroy());
    socket.once('close', () => {
      clearTimeout(timer);
      resolve(undefined);
    });
    socket.once('secureConnect', () => {
      const found = socket.getPeerX509Certificate();
      resolve(
        found?.checkHost(SERVER_NAME) === SERVER_NAME ? Date.parse(found.validTo) : undefined,
      );
      socket.resume().end();
    });
  });
}
