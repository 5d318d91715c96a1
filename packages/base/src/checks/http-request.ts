/** Sends one HTTP request, and accepts the responses that common clients accept. */
import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { CheckAnswer, CheckNotice } from '../values/check-answer.ts';
import { checkedHostOf } from '../values/check-target.ts';
import { answerToError, type CheckAttempt, inconclusive, refusal } from './attempt.ts';
import { certificateNotice } from './certificates.ts';
import { overloadAnswer, type Probe, probeOf, watchQueue } from './queue-probe.ts';

export type HttpRequest = {
  readonly url: URL;
  /** The address to connect to, in place of the URL's host. */
  readonly address: string | undefined;
  readonly verifiesCertificate: boolean;
};

export type HttpResponse = {
  readonly status: number;
  /** Undefined if only the status line could be read. */
  readonly message: IncomingMessage | undefined;
  /** The address that has responded. */
  readonly address: string | undefined;
  readonly certificate: CheckNotice | undefined;
  readonly wantsClientCertificate: boolean;
};

type RequestError = NodeJS.ErrnoException & { readonly rawPacket?: Buffer };

export const CLIENT_CERTIFICATE = 'the server requires a client certificate';

/** The limit of curl. */
const HEADER_KIB_MAX = 300;
/** How long an unused body is read, so that the server does not log a broken connection for every check. */
const BODY_WAIT_MS = 200;
const STATUS_LINE = /^HTTP\/[\d.]+ +(\d{3})/i;
const CERTIFICATE_ALERT = /alert.(handshake.failure|bad.certificate|certificate.required)/i;
/** The server does not speak TLS on this port, which every client notices too. */
const NO_TLS = /wrong.version.number|packet.length.too.long/i;

/** Resolves with an answer if there is no response to interpret. The caller must read or discard a response's body. */
export function sendRequest(
  { url, address, verifiesCertificate }: HttpRequest,
  attempt: CheckAttempt,
): Promise<HttpResponse | CheckAnswer> {
  const { get } = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http');
  const name = checkedHostOf({ kind: 'url', url });
  const options = {
    signal: attempt.signal,
    lookup: attempt.lookup,
    agent: false,
    hostname: address ?? name,
    servername: isIP(name) === 0 ? name.replace(/\.$/, '') : '',
    rejectUnauthorized: verifiesCertificate,
    // The strict parser guards proxies against request smuggling. This connection carries one response.
    insecureHTTPParser: true,
    maxHeaderSize: HEADER_KIB_MAX * 1024,
    headers: { Host: url.host, 'User-Agent': 'holdfast', Accept: '*/*' },
  };
  const port = Number(url.port || (url.protocol === 'https:' ? 443 : 80));
  let queue: ReturnType<typeof watchQueue> | undefined;
  return new Promise<HttpResponse | CheckAnswer>((resolve) => {
    let peer: Omit<HttpResponse, 'status' | 'message'> = {
      address,
      certificate: undefined,
      wantsClientCertificate: false,
    };
    let hasKeys = false;
    let probe: Probe | undefined;
    get(url, options, (message) => {
      resolve({ ...peer, status: message.statusCode ?? 0, message });
    })
      .on('socket', (socket) => {
        probe = probeOf(socket, options.hostname, port);
        // The queue only explains a timeout, so the check does not depend on it.
        queue = watchQueue(probe, /taken/);
        queue.reached.catch(() => undefined);
        socket.once('connect', () => (peer = { ...peer, address: socket.remoteAddress }));
        socket.once('keylog', () => (hasKeys = true));
        socket.once('secureConnect', () => {
          const secure = socket as TLSSocket;
          // A server lists its signature algorithms only in a request for a certificate.
          const wantsClientCertificate = secure.getSharedSigalgs().length > 0;
          peer = { ...peer, wantsClientCertificate, certificate: certificateNotice(url, secure) };
        });
      })
      .on('error', (error: RequestError) => {
        if (attempt.signal.aborted && probe?.queue === 'moving')
          resolve(overloadAnswer(attempt.within));
        const status = statusOfRejected(error);
        resolve(
          status === undefined
            ? answerToRequestError(error, hasKeys, attempt)
            : { ...peer, status, message: undefined },
        );
      })
      .on('close', () => {
        resolve({ result: 'failed', reason: 'the connection was closed without a response' });
      });
  }).finally(() => {
    queue?.stop();
  });
}

export function discardBody({ message }: HttpResponse): void {
  if (message === undefined) return;
  const timer = setTimeout(() => message.destroy(), BODY_WAIT_MS).unref();
  message.resume().once('end', () => {
    clearTimeout(timer);
  });
}

/** No option makes the parser accept a space in a header's name or a repeated `Content-Length`, as clients do. */
function statusOfRejected({ code, rawPacket }: RequestError): number | undefined {
  const [, digits] = STATUS_LINE.exec(rawPacket?.toString('latin1', 0, 32) ?? '') ?? [];
  return digits === undefined || digits < '200' || code === 'HPE_HEADER_OVERFLOW'
    ? undefined
    : Number(digits);
}

/**
 * TLS 1.2 has no alert for a missing client certificate. A server sends a general one, but only after the keys have been
 * agreed, whereas it rejects a name, a version or the ciphers before that.
 */
function answerToRequestError(
  error: RequestError,
  hasKeys: boolean,
  attempt: CheckAttempt,
): CheckAnswer {
  const { code = '', message } = error;
  if (code === 'HPE_HEADER_OVERFLOW')
    return inconclusive(`the response has more than ${HEADER_KIB_MAX} KiB of headers`);
  if (code.startsWith('HPE_')) return inconclusive(`the response is not valid HTTP (${code})`);
  if (code !== 'EPROTO' && !code.startsWith('ERR_SSL_')) return answerToError(error, attempt);
  // Node.js reports an error during the handshake as EPROTO, with OpenSSL's reason only in the message.
  if (hasKeys && CERTIFICATE_ALERT.test(message)) return refusal(CLIENT_CERTIFICATE);
  const reason = `the TLS handshake failed: ${/SSL routines:[^:]*:([^:]+)/.exec(message)?.[1] ?? code}`;
  return NO_TLS.test(message) ? { result: 'failed', reason } : inconclusive(reason);
}
