/** The settings of the web process: their defaults and their validation. */
import { isIP, isIPv6 } from 'node:net';
import { isAbsolute } from 'node:path';
import { fail, isRecord, ok, parseJsonText, type Result } from '@holdfast/base';

export type ListenAddress = { readonly address: string; readonly port: number };

export type WebSettings = {
  readonly enabled: boolean;
  readonly dashboard: ListenAddress;
  /** The listener for metrics and health checks, or null if there is none. */
  readonly metrics: ListenAddress | null;
  /** The names that browsers may use for this node, in addition to its addresses and `localhost`. */
  readonly hosts: readonly string[];
  /** The operator's certificate and key, or null to use the generated ones. */
  readonly tls: { readonly certificate: string; readonly key: string } | null;
};

export const METRICS_PORT = 9664;

export const DEFAULT_WEB_SETTINGS: WebSettings = {
  enabled: false,
  dashboard: { address: '127.0.0.1', port: 7630 },
  metrics: { address: '127.0.0.1', port: METRICS_PORT },
  hosts: [],
  tls: null,
};

type Fields = Readonly<Record<string, unknown>>;

/** Each check returns what was expected, or undefined if the value is valid. */
const CHECKS: Readonly<Record<keyof WebSettings, (value: unknown) => string | undefined>> = {
  enabled: (value) => (typeof value === 'boolean' ? undefined : 'true or false'),
  dashboard: checkListenAddress,
  metrics: (value) => (value === null ? undefined : checkListenAddress(value)),
  hosts: (value) =>
    Array.isArray(value) && value.every(isHostName)
      ? undefined
      : 'host names or IP addresses, without a scheme or port',
  tls: (value) =>
    value === null || (isRecord(value) && isPath(value['certificate']) && isPath(value['key']))
      ? undefined
      : 'the absolute paths of a certificate and of its key',
};

/** Parses the settings file. Missing settings have their default values. */
export function parseWebSettings(text: string): Result<WebSettings, string> {
  const parsed = parseJsonText(text);
  if (!parsed.ok) return fail(`the file ${parsed.fault}`);
  const given = parsed.value;
  if (!isRecord(given)) return fail('the file is not a JSON object');
  for (const [name, value] of Object.entries(given)) {
    if (!Object.hasOwn(CHECKS, name))
      return fail(`unknown setting "${name}"; valid settings: ${Object.keys(CHECKS).join(', ')}`);
    const expected = CHECKS[name as keyof WebSettings](value);
    if (expected !== undefined)
      return fail(`${name}: expected ${expected}, found ${JSON.stringify(value)}`);
  }
  const settings: WebSettings = { ...DEFAULT_WEB_SETTINGS, ...given };
  const { dashboard, metrics } = settings;
  return dashboard.port === metrics?.port
    ? fail(`the dashboard and the metrics both use port ${dashboard.port}; change one of them`)
    : ok(settings);
}

function checkListenAddress(value: unknown): string | undefined {
  const { address, port }: Fields = isRecord(value) ? value : {};
  if (typeof address !== 'string' || isIP(address) === 0)
    return 'an IP address, such as 127.0.0.1, or 0.0.0.0 for all interfaces';
  const isPort = typeof port === 'number' && Number.isInteger(port) && port > 0 && port < 65_536;
  return isPort ? undefined : 'a port from 1 to 65535';
}

function isHostName(value: unknown): boolean {
  return typeof value === 'string' && (isIP(value) !== 0 || /^\w[\w.-]{0,252}$/.test(value));
}

function isPath(value: unknown): boolean {
  return typeof value === 'string' && isAbsolute(value);
}

/** Returns the dashboard's URL. `hostName` is used if the dashboard listens on all interfaces and has no name. */
export function webOrigin({ dashboard, hosts }: WebSettings, hostName: string): string {
  const { address, port } = dashboard;
  const host = hosts[0] ?? (address === '0.0.0.0' || address === '::' ? hostName : address);
  return `https://${isIPv6(host) ? `[${host}]` : host}:${port}`;
}
