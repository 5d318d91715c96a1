/** `crm web status`. */
import { hostname } from 'node:os';
import { momentText } from '@holdfast/crm-status';
import type { WebSessionRecord } from '@holdfast/ipc';
import { readWebSettings, webOrigin, type WebSettings } from '@holdfast/web-settings';
import { certificateExpiryWarning } from '@holdfast/certificates';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellWarning,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';
import type { PresentedCertificate } from '../../host/presented-certificate.ts';
import { servedCertificate } from './process.ts';

export async function showWebStatus(shell: CrmShell, isJson: boolean): Promise<ShellExitCode> {
  const { root, user } = shell.options;
  const read = await readWebSettings(root);
  if (!read.ok) return reportShellError(shell, read.fault);
  const settings = read.value;
  const { enabled, dashboard, metrics } = settings;
  const certificate = enabled ? await servedCertificate(dashboard) : undefined;
  const listed = enabled ? await callDaemonFromShell(shell, 'web.sessions', { user }) : undefined;
  if (listed?.ok === false) printShellWarning(shell, listed.fault.message);
  const sessions = listed?.ok === true ? listed.value.sessions : [];
  warnAboutExpiry(shell, certificate);
  const running = certificate !== undefined;
  const url = webOrigin(settings, hostname());
  const status = { enabled, running, url, dashboard, metrics, certificate, sessions };
  const lines = isJson
    ? [JSON.stringify(status, undefined, 2)]
    : [...webStatusLines(settings, certificate), ...sessions.map(sessionLine)];
  shell.io.out(`${lines.join('\n')}\n`);
  return enabled && !running ? SHELL_EXIT_FAILED : SHELL_EXIT_OK;
}

function warnAboutExpiry(shell: CrmShell, certificate: PresentedCertificate | undefined): void {
  const about = {
    name: 'the certificate',
    fix: 'replace it if it is your own, then run crm web enable',
  };
  const warning =
    certificate && certificateExpiryWarning({ ...certificate, ...about }, shell.io.now());
  if (warning !== undefined) printShellWarning(shell, warning);
}

export function webStatusLines(
  settings: WebSettings,
  certificate: PresentedCertificate | undefined,
): readonly string[] {
  const { enabled, metrics } = settings;
  if (!enabled) return ['The web process is disabled. To start it, run: crm web enable'];
  if (certificate === undefined)
    return ['The web process is enabled but not running. To start it, run: crm web enable'];
  return [
    `Dashboard:   ${webOrigin(settings, hostname())}`,
    `Metrics:     ${metrics === null ? 'disabled' : `${metrics.address} port ${metrics.port}`}`,
    `Certificate: ${settings.tls?.certificate ?? 'self-signed'}, valid until ${momentText(certificate.validUntilMs)}`,
    `SHA-256:     ${certificate.fingerprint}`,
  ];
}

function sessionLine({ kind, name, canWrite, createdAtMs }: WebSessionRecord): string {
  const label = { link: 'Unused link:', session: 'Session:', screen: 'Screen:' }[kind];
  const access = canWrite ? 'read-write' : 'read-only';
  return `${label.padEnd(13)}${name}, ${access}, since ${momentText(createdAtMs)}`;
}
