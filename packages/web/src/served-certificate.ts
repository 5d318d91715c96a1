/** Decides which certificate the web process serves. */
import { type CertificateWithKey, renewHostCertificate } from '@holdfast/certificates';

/** The daemon renews the file much earlier. This margin matters only if it is not running or cannot write. */
const LAST_RESORT_MS = 86_400_000;

export type ServedCertificate = {
  readonly file: CertificateWithKey;
  readonly served: CertificateWithKey;
};

/** Returns the certificate in the file or, if that is a generated one about to expire, a renewal in memory. */
export function certificateToServe(
  file: CertificateWithKey,
  before: ServedCertificate | undefined,
  nowMs: number,
): ServedCertificate {
  const current = before?.file.cert === file.cert ? before.served : file;
  return { file, served: renewHostCertificate(current, nowMs, LAST_RESORT_MS) ?? current };
}
