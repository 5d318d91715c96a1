/** Reads the certificate that an HTTPS server presents, so that the user can compare and pin it. Sends no request. */
import { fail, ok, type Result } from '@holdfast/base';

const HTTPS_PORT = 443;
const TIMEOUT_MS = 5000;

/** `fingerprint` is the SHA-256 hash. */
export type PresentedCertificate = {
  readonly fingerprint: string;
  readonly validFromMs?: number;
  readonly validUntilMs: number;
};

/** Returns the SHA-256 fingerprint of the server's certificate, which is not verified. */
export async function readPresentedFingerprint(address: string): Promise<Result<string, string>> {
  const certificate = await readPresentedCertificate(address, HTTPS_PORT);
  return certificate.ok ? ok(certificate.value.fingerprint) : certificate;
}

export async function readPresentedCertificate(
  address: string,
  port: number,
): Promise<Result<PresentedCertificate, string>> {
  const [{ connect }, { isIP }] = await Promise.all([import('node:tls'), import('node:net')]);
  const host = address.replace(/^\[(.*)\]$/, '$1');
  const socket = connect({
    host,
    port,
    ...(isIP(host) === 0 ? { servername: host } : {}),
    rejectUnauthorized: false,
  });
  const timer = setTimeout(() => socket.destroy(new Error('the connection timed out')), TIMEOUT_MS);
  const result = await new Promise<Result<PresentedCertificate, string>>((resolve) => {
    socket.on('error', (cause: NodeJS.ErrnoException) => {
      resolve(fail(cause.code ?? cause.message));
    });
    socket.once('secureConnect', () => {
      const found = socket.getPeerX509Certificate();
      resolve(
        found === undefined
          ? fail('the server sent none')
          : ok({
              fingerprint: found.fingerprint256,
              validFromMs: Date.parse(found.validFrom),
              validUntilMs: Date.parse(found.validTo),
            }),
      );
    });
  });
  clearTimeout(timer);
  socket.destroy();
  return result;
}
