/** The setup question about a Redfish BMC's certificate, and the device parameters that its answer selects. */
import type { SetupQuestion } from './question.ts';

const INSECURE = 'insecure';
const FINGERPRINT = /^([\da-f]{2}:?){32}$/i;

/** `knownCaFile` is the CA file of the previous node's device. A fingerprint is never shared by two BMCs. */
export function bmcCertificateQuestion(knownCaFile: string | undefined): SetupQuestion {
  return {
    option: 'fence-certificate',
    text: `SHA-256 fingerprint of the BMC's certificate, path of a CA file, or ${INSECURE}`,
    proposal: knownCaFile,
    certificateOf: 'fence-address',
    check: (answer) =>
      answer === INSECURE || answer.startsWith('/') || FINGERPRINT.test(answer)
        ? undefined
        : `enter a SHA-256 fingerprint (64 hexadecimal digits), the absolute path of a CA file, or ${INSECURE}`,
  };
}

export function bmcCertificateParameters(answer: string): Readonly<Record<string, string>> {
  if (answer === INSECURE) return { ssl_insecure: 'true' };
  return answer.startsWith('/') ? { ssl_ca_file: answer } : { ssl_fingerprint: answer };
}
