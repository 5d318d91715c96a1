export {
  derBytes,
  derContentAt,
  derElement,
  DER_INTEGER,
  DER_OBJECT_ID,
  DER_OCTETS,
  DER_SEQUENCE,
} from './der.ts';
export {
  certificatePem,
  type CertificateWithKey,
  makeCertificate,
  makeCertificateRequest,
} from './make-certificate.ts';
export {
  CERTIFICATE_NOTICE_MS,
  type CertificateExpiry,
  certificateExpiryWarning,
  peerChainValidUntilMs,
  pemChainValidUntilMs,
} from './expiry.ts';
export { makeHostCertificate, renewHostCertificate } from './self-signed.ts';
