/** Turns a fence agent's parameters into the address, the credentials and the certificate check for one action. */
import type { DeviceAnswer, TimedAgentContext } from '@holdfast/agent';
import { bracketIpv6, errorMessage, fail, ok } from '@holdfast/base';

/** The way in which the agent verifies the device's certificate. */
export type CertificateTrust =
  /** The fingerprints are in upper case and have no colons. */
  | { readonly kind: 'pinned'; readonly fingerprints: readonly string[] }
  | { readonly kind: 'ca-file'; readonly path: string; readonly pem: string }
  | { readonly kind: 'default-authorities' }
  | { readonly kind: 'insecure' };

export type DeviceEndpoint = {
  /** The scheme, host and port. The agent sends no request to any other origin. */
  readonly origin: URL;
  readonly trust: CertificateTrust;
  readonly password: string;
  /** The user name and password, encoded for HTTP Basic authentication. */
  readonly credentials: string;
};

export const ENDPOINT_PARAMETERS = {
  password_script: {
    type: 'string',
    aliases: ['passwd_script'],
    shortdesc: 'Program that prints the password (alternative to password)',
  },
  ssl_fingerprint: {
    type: 'string',
    shortdesc:
      "SHA-256 fingerprint of the device's certificate, or two separated by a comma while you replace it",
  },
  ssl_ca_file: {
    type: 'string',
    shortdesc:
      "Absolute path of a PEM file with the authority that signed the device's certificate",
  },
  ssl_insecure: {
    type: 'boolean',
    default: false,
    shortdesc:
      'Accept any certificate, which lets any host that intercepts the connection read the password',
  },
} as const;

type EndpointContext = TimedAgentContext & {
  readonly parameters: {
    readonly ip: string;
    readonly username: string;
    readonly password?: string | undefined;
    readonly password_script?: string | undefined;
    readonly ssl_fingerprint?: string | undefined;
    readonly ssl_ca_file?: string | undefined;
    readonly ssl_insecure: boolean;
  };
};

/** The password is empty if none is configured. */
export async function readEndpoint(
  context: EndpointContext,
  scheme: 'http' | 'https',
  port: number,
): Promise<DeviceAnswer<DeviceEndpoint>> {
  const { ip, username } = context.parameters;
  const origin = originOf(scheme, ip, port);
  // The value is not repeated in the message, because a URL can contain a password.
  if (origin === undefined)
    return fail(
      `ip must be a host name or an address, without ${scheme}:// or a path; set the port with ipport`,
    );
  if (username.includes(':'))
    return fail(
      'username contains a colon, which HTTP Basic authentication does not allow; use another account',
    );
  const trust = await readTrust(context);
  if (!trust.ok) return trust;
  const password = await readPassword(context);
  if (!password.ok) return password;
  const credentials = Buffer.from(`${username}:${password.value}`).toString('base64');
  return ok({ origin, trust: trust.value, password: password.value, credentials });
}

/** Returns a key that differs if the address, the credentials or the certificate settings differ. */
export function identityOf({ origin, credentials, trust }: DeviceEndpoint): string {
  return JSON.stringify([origin.host, credentials, trust]);
}

export function normalizeFingerprint(fingerprint: string): string {
  return fingerprint.replaceAll(':', '').toUpperCase();
}

function originOf(scheme: string, ip: string, port: number): URL | undefined {
  const address = ip.replace(/^\[(.*)\]$/, '$1');
  if (!/^[\w.:-]+$/.test(address)) return undefined;
  const url = `${scheme}://${bracketIpv6(address)}:${port}`;
  return URL.canParse(url) ? new URL(url) : undefined;
}

async function readTrust(context: EndpointContext): Promise<DeviceAnswer<CertificateTrust>> {
  const { parameters } = context;
  const chosen = (['ssl_fingerprint', 'ssl_ca_file', 'ssl_insecure'] as const).filter(
    (name) => parameters[name] !== undefined && parameters[name] !== false,
  );
  if (chosen.length > 1)
    return fail(`${chosen.join(' and ')} exclude each other; set only one of them`);
  const { ssl_fingerprint: pinned, ssl_ca_file: path, ssl_insecure: isInsecure } = parameters;
  if (pinned !== undefined) return parseFingerprints(pinned);
  if (path !== undefined) return readCaFile(context, path);
  return ok({ kind: isInsecure ? 'insecure' : 'default-authorities' });
}

function parseFingerprints(list: string): DeviceAnswer<CertificateTrust> {
  const fingerprints = list.split(',').map((each) => normalizeFingerprint(each.trim()));
  if (fingerprints.every((each) => /^[\dA-F]{64}$/.test(each)))
    return ok({ kind: 'pinned', fingerprints });
  return fail(
    `ssl_fingerprint=${list}: expected a SHA-256 fingerprint, which has 64 hexadecimal digits; print it with openssl x509 -noout -fingerprint -sha256 -in FILE`,
  );
}

async function readCaFile(
  context: EndpointContext,
  path: string,
): Promise<DeviceAnswer<CertificateTrust>> {
  if (!path.startsWith('/')) return fail(`ssl_ca_file=${path}: the path must be absolute`);
  let pem: string | undefined;
  try {
    pem = await context.files.read(path);
  } catch (cause) {
    return fail(`ssl_ca_file ${path} cannot be read: ${errorMessage(cause)}`);
  }
  if (pem === undefined)
    return fail(`ssl_ca_file ${path} does not exist; copy the file to every node`);
  if (!/-----BEGIN (TRUSTED )?CERTIFICATE-----/.test(pem))
    return fail(
      `ssl_ca_file ${path} contains no certificate in PEM format; convert a DER file with openssl x509 -inform der`,
    );
  return ok({ kind: 'ca-file', path, pem });
}

async function readPassword(context: EndpointContext): Promise<DeviceAnswer<string>> {
  const { password, password_script: script } = context.parameters;
  if (script === undefined) return ok(password ?? '');
  // The script's output is the password, so it must never appear in an error message.
  const { code, stdout, failure } = await context.run([script]);
  if (code !== 0)
    return fail(`password_script ${script} failed: ${failure ?? `exit code ${code ?? 'unknown'}`}`);
  const printed = stdout.replace(/\r?\n$/, '');
  return printed === '' ? fail(`password_script ${script} printed no password`) : ok(printed);
}
