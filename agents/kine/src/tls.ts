/** TLS between Kine and its clients, including the monitor. */
import { X509Certificate } from 'node:crypto';
import {
  errorMessage,
  fail,
  ok,
  type Result,
  type TimedAgentContext,
  type Warning,
} from '@holdfast/agent';
import type { EtcdTls } from '@holdfast/base/etcd-call';
import { CERTIFICATE_NOTICE_MS } from '@holdfast/certificates';

export type TlsFiles = {
  readonly serverCert: string;
  readonly serverKey: string | undefined;
  /** If set, clients must present a certificate from this authority. */
  readonly clientCa: string | undefined;
  readonly monitorCert: string | undefined;
  readonly monitorKey: string | undefined;
};

/** Returns the last value of an option in Kine's command line, written with one or two dashes, with or without `=`. */
export function findKineOption(command: readonly string[], name: string): string | undefined {
  const values = command.flatMap((word, index) => {
    const [, option, value] = /^--?([^=]+)(?:=(.*))?$/.exec(word) ?? [];
    return option === name ? (value ?? command[index + 1] ?? '') : [];
  });
  return values.at(-1);
}

/** Returns the monitor's TLS settings. If the monitor has no certificate of its own, it presents the server's. */
export async function readMonitorTls(
  { files }: TimedAgentContext,
  tls: TlsFiles | undefined,
): Promise<Result<EtcdTls | undefined, string>> {
  if (tls === undefined) return ok(undefined);
  if (tls.clientCa === undefined) return ok({});
  const paths = [tls.monitorCert ?? tls.serverCert, tls.monitorKey ?? tls.serverKey ?? ''];
  try {
    const [cert, key] = await Promise.all(paths.map((path) => files.read(path)));
    if (cert !== undefined && key !== undefined) return ok({ cert, key });
    return fail(`${paths[cert === undefined ? 0 : 1] ?? ''} does not exist on this node`);
  } catch (cause) {
    return fail(errorMessage(cause));
  }
}

export async function certificateWarnings(
  context: TimedAgentContext,
  tls: TlsFiles | undefined,
): Promise<readonly Warning[]> {
  const problems = [];
  let harmless = true;
  for (const path of new Set([tls?.serverCert, tls?.monitorCert, tls?.clientCa])) {
    if (path === undefined) continue;
    try {
      const { validTo } = new X509Certificate((await context.files.read(path)) ?? '');
      const end = new Date(validTo);
      harmless &&= end.getTime() > context.now();
      if (end.getTime() - context.now() < CERTIFICATE_NOTICE_MS)
        problems.push(`${path} has an expiration date of ${end.toISOString().slice(0, 10)}`);
    } catch {
      harmless = false;
      problems.push(`${path} is not a readable certificate`);
    }
  }
  return problems.length === 0
    ? []
    : [
        {
          code: 'certificate',
          harmless,
          message: `${problems.join('; ')}; renew the certificate, then restart Kine`,
        },
      ];
}
