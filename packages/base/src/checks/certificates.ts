/** Finds the certificates of an HTTPS server that are about to expire. */
import type { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { wallClockNow } from '../time/clock.ts';
import type { CheckNotice } from '../values/check-answer.ts';

const CERTIFICATE_NOTICE_MS_MAX = 30 * 86_400_000;
/** ACME clients renew when a third of the lifetime is left, so the notice comes only after they have failed. */
const CERTIFICATE_NOTICE_FRACTION = 1 / 5;

/** Reports the certificate that expires first among those that are near their end. Clients need the whole chain. */
export function certificateNotice({ host }: URL, socket: TLSSocket): CheckNotice | undefined {
  const now = wallClockNow();
  const [first] = certificateChain(socket)
    .map(({ validFrom: from, validTo: to }, depth) => {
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

/**
 * Returns the server's certificate and its issuers among those that it has sent. Clients accept them in any order,
 * whereas `getPeerCertificate` ends the chain at the one that was sent last.
 */
function certificateChain(socket: TLSSocket): readonly X509Certificate[] {
  const sent: X509Certificate[] = [];
  for (let each = socket.getPeerX509Certificate(); each; each = each.issuerCertificate)
    sent.push(each);
  const chain = new Set(sent.slice(0, 1));
  for (const link of chain) {
    const issuer = sent.find((each) => link.checkIssued(each));
    if (issuer !== undefined) chain.add(issuer);
  }
  return [...chain];
}
