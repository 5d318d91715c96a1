/** Finds the certificates of an HTTPS server that are about to expire. */
import type { DetailedPeerCertificate, PeerCertificate, TLSSocket } from 'node:tls';
import { wallClockNow } from '../time/clock.ts';
import type { CheckNotice } from '../values/check-answer.ts';

const CERTIFICATE_NOTICE_MS_MAX = 30 * 86_400_000;
/** ACME clients renew when a third of the lifetime is left, so the notice comes only after they have failed. */
const CERTIFICATE_NOTICE_FRACTION = 1 / 5;

/** Reports the certificate that expires first among those that are near their end. Clients need the whole chain. */
export function certificateNotice({ host }: URL, socket: TLSSocket): CheckNotice | undefined {
  const now = wallClockNow();
  const [first] = certificateChain(socket)
    .map(({ valid_from: from, valid_to: to }, depth) => {
      const endMs = Date.parse(to);
      const noticeMs = (endMs - Date.parse(from)) * CERTIFICATE_NOTICE_FRACTION;
      return { depth, endMs, isDue: endMs - now < Math.min(noticeMs, CERTIFICATE_NOTICE_MS_MAX) };
    })
    .filter(({ isDue }) => isDue)
    .sort((a, b) => a.endMs - b.endMs);
  if (first === undefined) return undefined;
  const what = first.depth === 0 ? 'the certificate' : "an issuer's certificate in the chain";
  const time = new Date(first.endMs).toISOString().replace(/T(\d+:\d+).*/, ' $1 UTC');
  return {
    code: 'service-certificate',
    message: `${what} of ${host} ${first.endMs < now ? 'expired' : 'expires'} on ${time}`,
  };
}

/** Returns the server's certificate and its issuers. A root is its own issuer. If the server sends them out of order, Node.js may omit the upper ones. */
function certificateChain(socket: TLSSocket): readonly PeerCertificate[] {
  const chain: PeerCertificate[] = [];
  let link = socket.getPeerCertificate(true) as DetailedPeerCertificate | undefined;
  for (; link !== undefined && !chain.includes(link); link = link.issuerCertificate)
    chain.push(link);
  return chain;
}
