/** The settings of the outbound heartbeat. The URL is a secret: it has its own file, and no message quotes it. */
import {
  errorMessage,
  fail,
  isMissingFileError,
  isRecord,
  ok,
  parseJsonText,
  type Result,
} from '@holdfast/base';
import { readLimitedText, SMALL_FILE_BYTES_MAX } from '@holdfast/base/input-files';
import { webPaths } from './files.ts';

export const HEARTBEAT_FORMATS = ['json', 'healthchecks', 'uptime-kuma', 'pushgateway'] as const;

export type HeartbeatSettings = {
  readonly url: string;
  readonly format: (typeof HEARTBEAT_FORMATS)[number];
  /** The name of this cluster in the fleet, or an empty string. */
  readonly site: string;
  /** The name of this node. It is stored because the heartbeat also reports that the daemon is down. */
  readonly node: string;
  readonly intervalMs: number;
  /** The certificates to trust instead of the public authorities, in PEM format. */
  readonly ca?: string;
};

type Check = readonly [expected: string, isValid: (value: unknown) => boolean];

const matches =
  (pattern: RegExp) =>
  (value: unknown): boolean =>
    typeof value === 'string' && pattern.test(value);

const CHECKS: Readonly<Record<keyof HeartbeatSettings, Check>> = {
  url: [
    'a URL that begins with https:// or http://',
    (value) => matches(/^https?:\/\/\S+$/)(value) && URL.canParse(value as string),
  ],
  format: [
    HEARTBEAT_FORMATS.join(', '),
    (value) => HEARTBEAT_FORMATS.some((each) => each === value),
  ],
  site: ['one line of at most 200 characters', matches(/^\P{Cc}{0,200}$/u)],
  node: ['a node name', matches(/^\S+$/)],
  intervalMs: [
    'an interval from 1s to 1h',
    (value) => typeof value === 'number' && value >= 1000 && value <= 3_600_000,
  ],
  ca: [
    'a certificate in PEM format',
    (value) => value === undefined || matches(/-BEGIN CERTIFICATE-/)(value),
  ],
};

export function parseHeartbeatSettings(text: string): Result<HeartbeatSettings, string> {
  const parsed = parseJsonText(text);
  if (!parsed.ok || !isRecord(parsed.value)) return fail('the file is not a JSON object');
  const given: Readonly<Record<string, unknown>> = {
    format: 'json',
    site: '',
    intervalMs: 60_000,
    ...parsed.value,
  };
  for (const [name, [expected, isValid]] of Object.entries(CHECKS)) {
    const found = name === 'url' || name === 'ca' ? '' : `, found ${JSON.stringify(given[name])}`;
    if (!isValid(given[name])) return fail(`${name}: expected ${expected}${found}`);
  }
  const settings = given as HeartbeatSettings;
  if (settings.format !== 'pushgateway') return ok(settings);
  if (settings.url.includes('/metrics/job'))
    return fail('url: give the base URL of the Pushgateway, without /metrics/job');
  return settings.site === ''
    ? fail('a Pushgateway needs --site, with a name that no other cluster uses')
    : ok(settings);
}

/** Returns undefined if no heartbeat is configured. */
export async function readHeartbeatSettings(
  root: string,
): Promise<Result<HeartbeatSettings | undefined, string>> {
  const { heartbeat: path } = webPaths(root);
  try {
    const parsed = parseHeartbeatSettings(await readLimitedText(path, SMALL_FILE_BYTES_MAX));
    return parsed.ok ? parsed : fail(`${path}: ${parsed.fault}; run crm web heartbeat URL again`);
  } catch (cause) {
    return isMissingFileError(cause)
      ? ok(undefined)
      : fail(`cannot read ${path}: ${errorMessage(cause)}`);
  }
}
