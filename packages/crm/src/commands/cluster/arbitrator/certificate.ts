/** Obtains a cluster's certificate from the arbitrator host, which may run `holdfast arbiter` or corosync-qnetd. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { fail, ok, type Result } from '@holdfast/base';
import { makeCertificateRequest } from '@holdfast/certificates';
import type { SshConnection } from '@holdfast/remote';

/** The PATH of an ssh session does not include /usr/sbin. */
const PATH = 'PATH="$PATH:/usr/sbin:/sbin"';
const QNETD_DATABASE = '/etc/corosync/qnetd/nssdb';

/** Exits with 0 if corosync-qnetd is set up and `holdfast arbiter` is not running in its place. */
const IS_QNETD = `[ ! -S /run/holdfast-arbiter/status.sock ] && [ -f ${QNETD_DATABASE}/qnetd-cacert.crt ]`;

const MAKE = `${PATH}; exec holdfast arbiter certificate "$1"`;

/**
 * Reads the signing request from standard input, and prints the certificate and the CA certificate in base64, one per
 * line.
 */
const SIGN = `set -e; ${PATH}
request=$(mktemp); trap 'rm -f "$request"' EXIT
base64 -d >"$request"
corosync-qnetd-certutil -s -c "$request" -n "$1" >&2
for name in "cluster-$1" qnetd-cacert; do base64 -w 0 "${QNETD_DATABASE}/$name.crt"; echo; done`;

/**
 * Returns the private key, the certificate and the server's CA certificate as one PEM text. Anyone who has it can
 * impersonate this cluster.
 */
export async function fetchArbitratorCertificate(
  connection: Result<SshConnection, string>,
  host: string,
  cluster: string,
): Promise<Result<string, string>> {
  const pem = connection.ok ? await askHost(connection.value, cluster) : connection;
  if (pem.ok && isCertificateWithKey(pem.value)) return pem;
  const why = pem.ok ? 'the response is not a valid certificate' : pem.fault;
  return fail(
    `could not get a certificate from ${host} (${why}); to disable TLS, use --qdevice-tls off`,
  );
}

async function askHost(
  connection: SshConnection,
  cluster: string,
): Promise<Result<string, string>> {
  const run = async (script: string, input = ''): Promise<Result<string, string>> => {
    const ran = await connection.run(['sh', '-c', script, 'sh', cluster], { input });
    if (!ran.ok) return ran;
    const { code, stdout, stderr } = ran.value;
    return code === 0 ? ok(stdout.toString('utf8')) : fail(stderr.trim() || `exit code ${code}`);
  };
  if (!(await run(IS_QNETD)).ok) return run(MAKE);
  const { key, request } = makeCertificateRequest(cluster);
  const signed = await run(SIGN, request.toString('base64'));
  if (!signed.ok) return signed;
  try {
    const lines = signed.value.trim().split('\n').slice(-2);
    const certificates = lines.map((line) => new X509Certificate(Buffer.from(line, 'base64')));
    return ok([key, ...certificates.map(String)].join(''));
  } catch {
    return fail('could not parse the output of corosync-qnetd-certutil');
  }
}

export function isCertificateWithKey(pem: string): boolean {
  try {
    return new X509Certificate(pem).checkPrivateKey(createPrivateKey(pem));
  } catch {
    return false;
  }
}
