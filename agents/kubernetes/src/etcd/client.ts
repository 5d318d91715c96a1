/** Queries the etcd member of `crm setup kubernetes`. Every function rejects if it fails. */
import { readFile } from 'node:fs/promises';
import { callEtcd, type EtcdCall } from '@holdfast/base/etcd-call';
import { callApi } from '../api.ts';
import { fieldsOf, isHttpsUrl, textOf } from '../kubeconfig.ts';
import { decodeFields } from './protobuf.ts';

export type Etcd = {
  readonly url: URL;
  readonly dataDirectory: string;
  readonly tls: { readonly ca: string; readonly cert: string; readonly key: string };
  /** The time limit of one request. */
  readonly limitMs: number;
};

export type EtcdStatus = {
  readonly version: string;
  readonly revision: bigint;
  readonly quotaBytes: number;
  /** The size of the database file, to which the quota applies. Only a defragmentation reduces it. */
  readonly fileBytes: number;
  readonly usedBytes: number;
  readonly isSendingSnapshot: boolean;
  /** The IDs of the members with the alarm NOSPACE, during which etcd rejects writes. */
  readonly fullMembers: readonly bigint[];
};

export const NOSPACE = 1n;

/** The recipe's server certificate is also valid for a client. */
export async function readEtcdConfiguration(path: string, limitMs: number): Promise<Etcd> {
  const parsed = (await import('../yaml-text.ts')).parseYaml(await readFile(path, 'utf8'));
  if (!parsed.ok) throw new Error(`${path}: ${parsed.fault}`);
  const root = fieldsOf(parsed.value);
  const settings = { ...root, ...fieldsOf(root['client-transport-security']) };
  const setting = (name: string): string => {
    const value = textOf(settings[name]);
    if (value === undefined) throw new Error(`${path} does not set ${name}`);
    return value;
  };
  const pem = (name: string): Promise<string> => readFile(setting(name), 'utf8');
  const url = setting('advertise-client-urls').split(',').find(isHttpsUrl);
  if (url === undefined) throw new Error(`${path} has no HTTPS URL in advertise-client-urls`);
  const tls = {
    ca: await pem('trusted-ca-file'),
    cert: await pem('cert-file'),
    key: await pem('key-file'),
  };
  return { url: new URL(url), dataDirectory: setting('data-dir'), tls, limitMs };
}

export async function requestEtcd(
  { url, tls, limitMs }: Etcd,
  method: string,
  options: Partial<Pick<EtcdCall, 'message' | 'onMessage'>> = {},
): Promise<Buffer> {
  const response = await callEtcd({
    address: url.host,
    method,
    message: Buffer.alloc(0),
    tls,
    limitMs,
    ...options,
  });
  if (response.kind !== 'answered') throw new Error(`${method} at ${url.host}: ${response.reason}`);
  return response.message;
}

/** The field numbers are those of `StatusResponse` and `AlarmResponse` in etcd's API. */
export async function readEtcdStatus(etcd: Etcd): Promise<EtcdStatus> {
  const config = { ...etcd.tls, server: etcd.url.origin, isInsecure: false };
  const [metrics, status, alarms] = await Promise.all([
    callApi({ config, signal: AbortSignal.timeout(etcd.limitMs) }, '/metrics', {
      accept: 'text/plain',
    }),
    requestEtcd(etcd, 'Maintenance/Status').then(decodeFields),
    requestEtcd(etcd, 'Maintenance/Alarm').then(decodeFields),
  ]);
  if (!metrics.ok) throw new Error(metrics.fault.message);
  const lines = metrics.value.split('\n');
  const sum = (pattern: RegExp): number =>
    lines
      .filter((line) => pattern.test(line))
      .reduce((total, line) => total + Number(line.split(' ').at(-1)), 0);
  const quotaBytes = sum(/^etcd_server_quota_backend_bytes /);
  return {
    version: status.bytes(2).toString(),
    revision: decodeFields(status.bytes(1)).integer(3),
    quotaBytes: quotaBytes > 0 ? quotaBytes : Number.MAX_SAFE_INTEGER,
    fileBytes: Number(status.integer(3)),
    usedBytes: Number(status.integer(9)),
    isSendingSnapshot:
      sum(/^grpc_server_started_total.*"Snapshot"/) > sum(/^grpc_server_handled_total.*"Snapshot"/),
    fullMembers: alarms
      .repeated(2)
      .map(decodeFields)
      .filter((alarm) => alarm.integer(2) === NOSPACE)
      .map((alarm) => alarm.integer(1)),
  };
}
