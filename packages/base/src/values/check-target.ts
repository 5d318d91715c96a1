/** Parses the check of a service: a TCP port, a URL or a command. */
import { fail, ok, type Result } from '../errors/result.ts';
import { splitServiceWords } from '../text/service-words.ts';

/** The ways to write a check. A DNS query is written as a URL. */
export const CHECK_KINDS = ['tcp', 'url', 'command'] as const;

export type CheckKind = (typeof CHECK_KINDS)[number];

const RECORD_TYPES = ['A', 'AAAA', 'CNAME', 'MX', 'NS', 'PTR', 'SOA', 'SRV', 'TXT'] as const;

export type NetworkCheckTarget = (
  | {
      readonly kind: 'tcp';
      readonly host: string;
      readonly port: number;
      /** Set if only the network path is tested, so that the server need not take the connection. */
      readonly isConnectionEnough?: boolean;
    }
  | { readonly kind: 'url'; readonly url: URL }
  | {
      readonly kind: 'dns';
      readonly host: string;
      readonly port: number;
      readonly name: string;
      readonly type: (typeof RECORD_TYPES)[number];
    }
) & {
  /** A text that the greeting, the body or the records must contain. */
  readonly expected?: string;
};

export type CheckTarget =
  | NetworkCheckTarget
  | {
      readonly kind: 'command';
      readonly command: readonly string[];
      readonly directory?: string | undefined;
    };

const EXPECT = '#expect=';
const PORT = /^(?:tcp:\/\/)?(?:([\w.-]+):|\[([\w:.%-]+)\]:)?(\d+)$/;
/** A port that is followed by a protocol or by other words was not meant as a command. */
const PORT_WITH_MORE = /^\d+(\/(tcp|udp)$|\s|#)/i;
const PROTOCOL_AND_PORT = /^(?:(?:tcp|dns|https?):\d+|\d+\/tcp)$/i;
const UDP = /^udp[46]?:|^\S*\d\/udp$/i;
const DNS =
  /^dns:\/\/(?:(localhost|\d{1,3}(?:\.\d{1,3}){3})|\[([\da-f:.]+)\])(?::(\d+))?\/((?:[\w-]{1,63}\.)*[\w-]{1,63}\.?|\.)(?:\?type=(\w+))?$/i;
const DNS_FORM = 'dns://127.0.0.1/NAME';

export function checkKindOf(text: string): CheckKind {
  const { place } = splitExpected(text);
  if (PORT.test(place) || PORT_WITH_MORE.test(place)) return 'tcp';
  return /^[^\s/]*:/.test(place) ? 'url' : 'command';
}

/** The errors do not quote a URL, which may contain a password. */
export function parseCheck(text: string, kind = checkKindOf(text)): Result<CheckTarget, string> {
  if (kind === 'command') {
    const words = splitServiceWords(text);
    return words.ok ? ok({ kind, command: words.value }) : words;
  }
  const parsed = parseNetworkCheck(text, kind);
  const url = parsed.ok && parsed.value.kind === 'url' ? parsed.value.url : undefined;
  if (url !== undefined && /\s/.test(splitExpected(text).place))
    return fail(`the URL must not contain spaces; to expect a text, write URL${EXPECT}TEXT`);
  return url === undefined || (url.username === '' && url.password === '')
    ? parsed
    : fail('the URL must not contain credentials; use a command for a check that logs in');
}

/** Also accepts a URL with credentials, which a check may have if it is not stored. */
export function parseNetworkCheck(
  text: string,
  kind: Exclude<CheckKind, 'command'>,
): Result<NetworkCheckTarget, string> {
  const { place, expected } = splitExpected(text);
  if (UDP.test(place))
    return fail(
      `a UDP port cannot be checked without a request; write ${DNS_FORM} for a DNS server, or use a command`,
    );
  const parsed = kind === 'tcp' ? parsePort(place) : parseUrl(place);
  if (!parsed.ok || expected === undefined) return parsed;
  if (expected === '') return fail(`${EXPECT} must be followed by a text`);
  // A node with 0.6.0 would run this form as a command, and restart the service.
  if (/^\d+$/.test(place))
    return fail(`an expected text needs a host; write localhost:${place}${EXPECT}TEXT`);
  return ok({ ...parsed.value, expected });
}

/** Returns the name or the address that the check contacts. */
export function checkedHostOf(target: NetworkCheckTarget): string {
  return target.kind === 'url' ? target.url.hostname.replace(/^\[|\]$/g, '') : target.host;
}

function splitExpected(text: string): { readonly place: string; readonly expected?: string } {
  const [place = '', ...rest] = text.trim().split(EXPECT);
  return rest.length === 0 ? { place } : { place, expected: rest.join(EXPECT) };
}

function isPort(port: number): boolean {
  return port >= 1 && port <= 65_535;
}

function parsePort(text: string): Result<NetworkCheckTarget, string> {
  if (PROTOCOL_AND_PORT.test(text))
    return fail(
      `"${text}" names a protocol; write only the port, or a URL such as http://localhost/ or ${DNS_FORM}`,
    );
  const [, name, ipv6, digits] = PORT.exec(text) ?? [];
  const port = Number(digits);
  return isPort(port)
    ? ok({ kind: 'tcp', host: name ?? ipv6 ?? 'localhost', port })
    : fail(
        `"${text}" is not a valid port; write 8080, 127.0.0.1:8080, [::1]:8080 or localhost:8080${EXPECT}TEXT`,
      );
}

function parseUrl(text: string): Result<NetworkCheckTarget, string> {
  if (/^dns:/i.test(text)) return parseQuery(text);
  return /^https?:\/\//i.test(text) && URL.canParse(text)
    ? ok({ kind: 'url', url: new URL(text) })
    : fail(
        `expected an HTTP or HTTPS URL such as http://localhost:8080/health, HOST:PORT or ${DNS_FORM}`,
      );
}

/** The server is an address, because resolving its name could depend on that server. */
function parseQuery(text: string): Result<NetworkCheckTarget, string> {
  const [, ipv4, ipv6, digits = '53', name, given = 'A'] = DNS.exec(text) ?? [];
  // The URL parser validates the address.
  if (name === undefined || !URL.canParse(text.replace(/^dns/i, 'http')) || !isPort(Number(digits)))
    return fail(
      `a DNS check needs the server's IP address and a name; write ${DNS_FORM} or dns://[::1]:5353/NAME?type=AAAA`,
    );
  const type = RECORD_TYPES.find((each) => each === given.toUpperCase());
  const host = ipv6 ?? ipv4?.replace(/localhost/i, '127.0.0.1') ?? '';
  return type === undefined
    ? fail(`the record type must be one of ${RECORD_TYPES.join(', ')}`)
    : ok({ kind: 'dns', host, port: Number(digits), name, type });
}
