/** `crm web enable` and `crm web disable`. */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chmod, mkdir } from 'node:fs/promises';
import { isIP, isIPv4 } from 'node:net';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { isLoopbackAddress } from '@holdfast/base/addresses';
import {
  certificateExpiryWarning,
  makeHostCertificate,
  renewHostCertificate,
} from '@holdfast/certificates';
import {
  DEFAULT_WEB_SETTINGS,
  METRICS_PORT,
  parseWebSettings,
  maintainWebCertificate,
  WEB_CERTIFICATE_RENEWED,
  readWebCertificate,
  readWebSettings,
  webPaths,
  type WebSettings,
} from '@holdfast/web-settings';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { writeHostFile } from '../../host/replace-file.ts';
import { findWebAccount, startWebProcess, stopWebProcess, type WebAccount } from './process.ts';
import { webStatusLines } from './status.ts';
import type { ChangeReport } from '../../core/change-report.ts';
import { upToDateWebProcess, webDifferences } from './comparison.ts';
import type { PresentedCertificate } from '../../host/presented-certificate.ts';

type EnableInput = {
  readonly address: string | undefined;
  readonly port: number | undefined;
  readonly host: readonly string[];
  readonly certificate: string | undefined;
  readonly key: string | undefined;
  readonly selfSigned: boolean;
  readonly metricsAddress: string | undefined;
  readonly metricsPort: number | undefined;
  readonly withoutMetrics: boolean;
  readonly dryRun: boolean;
};

type WebPlan = {
  readonly settings: WebSettings;
  readonly needsCertificate: boolean;
  /** The certificate of the process, if it already runs with these settings. */
  readonly running: PresentedCertificate | undefined;
};

export async function enableWeb(
  shell: CrmShell,
  input: EnableInput,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const { root } = shell.options;
  const previous = await readWebSettings(root);
  if (!previous.ok) return reportShellError(shell, previous.fault);
  const changed = changeWebSettings(previous.value, input);
  if (!changed.ok) return reportShellError(shell, `enable: ${changed.fault}`, SHELL_EXIT_USAGE);
  const settings = changed.value;
  const differences = webDifferences(previous.value, settings);
  report.differs(differences);
  const { selfSigned } = input;
  const isNew = settings.tls === null && (selfSigned || !existsSync(webPaths(root).certificate));
  const isSame = previous.value.enabled && differences.length === 0 && !isNew;
  const running = isSame ? await upToDateWebProcess(root, settings) : undefined;
  return (input.dryRun ? previewWeb : applyWeb)(
    shell,
    { settings, needsCertificate: isNew, running },
    report,
  );
}

async function previewWeb(
  shell: CrmShell,
  { settings, needsCertificate, running }: WebPlan,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const tls = needsCertificate ? undefined : await readWebCertificate(shell.options.root, settings);
  if (tls?.ok === false) return reportShellError(shell, tls.fault);
  const renewed =
    tls !== undefined && settings.tls === null
      ? renewHostCertificate(tls.value, shell.io.now())
      : undefined;
  const isSame = running !== undefined && renewed === undefined;
  if (!isSame) report.changed();
  shell.io.out(`The web process ${isSame ? 'is up to date' : 'would be started or restarted'}.\n`);
  return SHELL_EXIT_OK;
}

async function applyWeb(
  shell: CrmShell,
  { settings, needsCertificate, running }: WebPlan,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const { root } = shell.options;
  const account = await findWebAccount(root);
  if (!account.ok) return reportShellError(shell, account.fault);
  if (needsCertificate) await generateCertificate(shell, settings, account.value);
  const tls = await maintainWebCertificate(root, settings, shell.io.now());
  if (!tls.ok) return reportShellError(shell, tls.fault);
  if (tls.value.isRenewed) printShellInfo(shell, WEB_CERTIFICATE_RENEWED);
  const warning = certificateExpiryWarning(tls.value, shell.io.now());
  if (warning !== undefined) printShellWarning(shell, warning);
  if (running !== undefined && !tls.value.isRenewed) return printEnabled(shell, settings, running);
  report.changed();
  await ensureMetricsToken(shell, settings, account.value);
  await applySettings(shell, settings);
  const started = await startWebProcess(root, settings, account.value);
  if (!started.ok) return reportShellError(shell, started.fault);
  return printEnabled(shell, settings, started.value);
}

function printEnabled(
  shell: CrmShell,
  settings: WebSettings,
  certificate: PresentedCertificate,
): ShellExitCode {
  shell.io.out(`${webStatusLines(settings, certificate).join('\n')}\n`);
  printShellInfo(shell, 'to log in, run crm web login');
  return SHELL_EXIT_OK;
}

export async function disableWeb(shell: CrmShell): Promise<ShellExitCode> {
  const { root } = shell.options;
  const previous = await readWebSettings(root);
  // An invalid file must not prevent the process from being stopped.
  const settings = previous.ok ? previous.value : { ...DEFAULT_WEB_SETTINGS, enabled: true };
  if (settings.enabled) await applySettings(shell, { ...settings, enabled: false });
  const fault = await stopWebProcess(root);
  return fault === undefined ? SHELL_EXIT_OK : reportShellError(shell, fault);
}

function changeWebSettings(previous: WebSettings, input: EnableInput): Result<WebSettings, string> {
  const { address = previous.dashboard.address, port = previous.dashboard.port } = input;
  const { certificate, key, selfSigned } = input;
  if ((certificate === undefined) !== (key === undefined))
    return fail('--certificate and --key must be given together');
  if (selfSigned && key !== undefined) return fail('use either --self-signed or --certificate');
  const metrics = changeMetrics(previous.metrics, input);
  if (!metrics.ok) return metrics;
  const given =
    certificate === undefined || key === undefined
      ? previous.tls
      : { certificate: resolve(certificate), key: resolve(key) };
  const settings: WebSettings = {
    ...previous,
    enabled: true,
    dashboard: { address, port },
    metrics: metrics.value,
    hosts: input.host.length > 0 ? input.host : previous.hosts,
    tls: selfSigned ? null : given,
  };
  return parseWebSettings(JSON.stringify(settings));
}

function changeMetrics(
  previous: WebSettings['metrics'],
  { metricsAddress, metricsPort, withoutMetrics }: EnableInput,
): Result<WebSettings['metrics'], string> {
  if ((metricsAddress ?? metricsPort) === undefined) return ok(withoutMetrics ? null : previous);
  if (withoutMetrics)
    return fail('--without-metrics cannot be combined with a metrics address or port');
  return ok({
    address: metricsAddress ?? previous?.address ?? '127.0.0.1',
    port: metricsPort ?? previous?.port ?? METRICS_PORT,
  });
}

/** Creates the settings directory so that the web user can enter it, regardless of the umask. */
async function createDirectory(root: string): Promise<void> {
  const { directory } = webPaths(root);
  if ((await mkdir(directory, { recursive: true })) !== undefined) await chmod(directory, 0o755);
}

async function generateCertificate(
  shell: CrmShell,
  { dashboard, hosts }: WebSettings,
  account: WebAccount | undefined,
): Promise<void> {
  const { root } = shell.options;
  const names = [...hosts, hostname(), 'localhost'];
  const addresses = [...hosts, dashboard.address].filter((each) => each !== '0.0.0.0');
  const subject = {
    dnsNames: [...new Set(names.filter((name) => isIP(name) === 0))],
    ipv4Address: addresses.find((each) => isIPv4(each)) ?? '127.0.0.1',
  };
  const { cert, key } = makeHostCertificate(hostname(), subject, shell.io.now());
  await createDirectory(root);
  await writeHostFile(webPaths(root).key, key, secretRights(account));
  await writeHostFile(webPaths(root).certificate, cert, { mode: 0o644 });
}

export function secretRights(account: WebAccount | undefined): Parameters<typeof writeHostFile>[2] {
  return account === undefined
    ? { mode: 0o600 }
    : { mode: 0o640, owner: { uid: 0, gid: account.gid } };
}

/** Creates the bearer token for `/metrics`. On the loopback address, only the node attributes require it. */
async function ensureMetricsToken(
  shell: CrmShell,
  { metrics }: WebSettings,
  account: WebAccount | undefined,
): Promise<void> {
  const { root } = shell.options;
  const path = webPaths(root).metricsToken;
  if (metrics === null || existsSync(path)) return;
  await createDirectory(root);
  await writeHostFile(path, `${randomBytes(32).toString('base64url')}\n`, secretRights(account));
  if (!isLoopbackAddress(metrics.address))
    printShellInfo(shell, `the bearer token for /metrics is in ${path}`);
}

/** Writes the settings and notifies the daemon. A daemon that is not running reads them when it starts. */
export async function applySettings(shell: CrmShell, settings: WebSettings): Promise<void> {
  const { root } = shell.options;
  await createDirectory(root);
  const text = `${JSON.stringify(settings, undefined, 2)}\n`;
  await writeHostFile(webPaths(root).settings, text, { mode: 0o644 });
  const reloaded = await callDaemonFromShell(shell, 'web.reload', {});
  if (reloaded.ok || reloaded.fault.code === 'unreachable') return;
  printShellWarning(shell, reloaded.fault.message);
}
