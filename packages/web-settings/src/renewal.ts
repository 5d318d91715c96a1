/** Keeps the generated certificate valid. Only root can do this, because the web process cannot write its files. */
import { X509Certificate } from 'node:crypto';
import { errorMessage, ok, type Result } from '@holdfast/base';
import { replaceFile } from '@holdfast/base/replace-file';
import {
  type CertificateExpiry,
  pemChainValidUntilMs,
  renewHostCertificate,
} from '@holdfast/certificates';
import { readWebCertificate, webPaths } from './files.ts';
import type { WebSettings } from './settings.ts';

export type WebCertificateState = CertificateExpiry & { readonly isRenewed: boolean };

export const WEB_CERTIFICATE_RENEWED =
  'renewed the self-signed certificate of the dashboard; give the new one to the clients that trust it, such as Prometheus';

/** Renews the generated certificate if that is due, and returns the expiry of the certificate in use. */
export async function maintainWebCertificate(
  root: string,
  settings: WebSettings,
  nowMs: number,
): Promise<Result<WebCertificateState, string>> {
  const tls = await readWebCertificate(root, settings);
  if (!tls.ok) return tls;
  const { certificate: path } = settings.tls ?? webPaths(root);
  const state = {
    name: `the dashboard's certificate ${path}`,
    validUntilMs: pemChainValidUntilMs(tls.value.cert),
    validFromMs: Date.parse(new X509Certificate(tls.value.cert).validFrom),
    fix: 'replace it, then run crm web enable',
    isRenewed: false,
  };
  const renewed = settings.tls === null ? renewHostCertificate(tls.value, nowMs) : undefined;
  if (renewed === undefined) return ok(state);
  try {
    // The daemon and the shell may renew at the same time.
    await replaceFile(path, renewed.cert, { mode: 0o644, hasOtherWriters: true });
    return ok({ ...state, validUntilMs: pemChainValidUntilMs(renewed.cert), isRenewed: true });
  } catch (cause) {
    return ok({
      ...state,
      fix: `it cannot be renewed: ${errorMessage(cause)}`,
    });
  }
}
