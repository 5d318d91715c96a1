/** Reads the certificate that an HTTPS server presents, so that the user can compare and pin it. Sends no request. */
import { fail, ok, type Result } from '@holdfast/base';

const HTTPS_PORT = 443;
const TIMEOUT_MS = 5000;

/** Returns the SHA-256 fingerprint of the server's certificate, which is not verified. */
export async function readPresentedFingerprint(address: string): Promise<Result<string, string>> {
  const [{ connect }, { isIP }] = await Promise.all([import('node:tls'), import('node:net')]);
  const host = address.replace(/^\[(.*)\]$/, '$1');
  const socket = connect({
    host,
    port: HTTPS_PORT,
    ...(isIP(host) === 0 ? { servername: host } : {}),
    rejectUnauthorized: false,
  });
  const timer = setTimeout(() => socket.destroy(new Error('the connection timed out')), TIMEOUT_MS);
  const result = await new Promise<Result<string, string>>((resolve) => {
    socket.on('error', (cause: NodeJS.ErrnoException) => {
      resolve(fail(cause.code ?? cause.message));
    });
    socket.once('secureConnect', () => {
      const fingerprint = socket.getPeerX509Certificate()?.fingerprint256;
      resolve(fingerprint === undefined ? fail('the server sent none') : ok(fingerprint));
    });
  });
  clearTimeout(timer);
  socket.destroy();
  return result;
}
