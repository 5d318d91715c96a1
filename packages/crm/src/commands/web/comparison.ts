/** Determines what `crm web enable` and `crm web heartbeat` have to change. */
import { X509Certificate } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import {
  type HeartbeatSettings,
  readWebCertificate,
  webPaths,
  type WebSettings,
} from '@holdfast/web-settings';
import {
  type Difference,
  HIDDEN_SETTING,
  settingDifferences,
  type SettingValues,
} from '../../core/change-report.ts';
import type { PresentedCertificate } from '../../host/presented-certificate.ts';
import { servedCertificate, webProcessStartMs } from './process.ts';

export function webDifferences(
  current: WebSettings,
  requested: WebSettings,
): readonly Difference[] {
  const values = ({ dashboard, hosts, tls, metrics }: WebSettings): SettingValues => ({
    address: dashboard.address,
    port: String(dashboard.port),
    host: hosts.length === 0 ? undefined : hosts.join(),
    certificate: tls?.certificate,
    key: tls?.key,
    'metrics-address': metrics?.address,
    'metrics-port': metrics?.port.toString(),
  });
  return settingDifferences(values(current), values(requested));
}

export function heartbeatDifferences(
  before: HeartbeatSettings | undefined,
  after: HeartbeatSettings | undefined,
): readonly Difference[] {
  const hidden = (value: string | null): string | null => (value === null ? null : HIDDEN_SETTING);
  return settingDifferences(heartbeatValues(before), heartbeatValues(after)).map((each) =>
    ['url', 'ca'].includes(each.setting)
      ? { ...each, current: hidden(each.current), requested: hidden(each.requested) }
      : each,
  );
}

function heartbeatValues(settings: HeartbeatSettings | undefined): SettingValues {
  if (settings === undefined) return {};
  const { url, format, site, node, ca, intervalMs } = settings;
  const interval = `${String(intervalMs / 1000)}s`;
  return { url, format, site: site === '' ? undefined : site, node, ca, interval };
}

/**
 * Returns the certificate of the web process, or undefined if the process needs a restart: it does not respond, or
 * one of its files, such as the metrics token, has changed since it started.
 */
export async function upToDateWebProcess(
  root: string,
  settings: WebSettings,
): Promise<PresentedCertificate | undefined> {
  const startMs = await webProcessStartMs(root);
  if (startMs === undefined) return undefined;
  if (settings.metrics !== null && !existsSync(webPaths(root).metricsToken)) return undefined;
  const isNewer = (path: string): boolean =>
    (statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? 0) > startMs;
  if (Object.values({ ...webPaths(root), ...settings.tls }).some(isNewer)) return undefined;
  const tls = await readWebCertificate(root, settings);
  const served = await servedCertificate(settings.dashboard);
  const isSame =
    tls.ok && new X509Certificate(tls.value.cert).fingerprint256 === served?.fingerprint;
  return isSame ? served : undefined;
}
