/** The steps of a setup that need the arbitrator's host. They share one login, which may prompt for passwords. */
import { fail, ok, type Result } from '@holdfast/base';
import type { ConfArbitrator, CorosyncConf } from '@holdfast/corosync-conf';
import type { SshConnection } from '@holdfast/remote';
import type { CrmShell } from '../../../core/shell.ts';
import { fetchArbitratorCertificate } from './certificate.ts';
import { clusterNameConflict, warnAboutArbitratorPlacement } from './checks.ts';

export type RequestedArbitrator = ConfArbitrator & {
  /** The SSH user, who needs sudo unless it is root. */
  readonly user?: string | undefined;
};

type Enrollment = Pick<RequestedArbitrator, 'host' | 'user'> & {
  /** The advice if another cluster has this name, or undefined if the connected nodes may be this cluster's own. */
  readonly renameAdvice: string | undefined;
  readonly isDryRun: boolean;
};

async function logIn(
  shell: CrmShell,
  host: string,
  user: string | undefined,
): Promise<Result<SshConnection, string>> {
  const connection = await shell.io.connect?.(user === undefined ? host : `${user}@${host}`);
  return connection ?? fail('remote hosts cannot be reached from this shell');
}

/** Returns the cluster's certificate, or undefined if none is needed. */
export async function enrollWithArbitrator(
  shell: CrmShell,
  conf: CorosyncConf,
  { host, user, renameAdvice, isDryRun }: Enrollment,
): Promise<Result<string | undefined, string>> {
  await warnAboutArbitratorPlacement(shell, conf);
  const needsCertificate = !isDryRun && conf.quorum.device?.net?.tls !== 'off';
  if (!needsCertificate && renameAdvice === undefined) return ok(undefined);
  const cluster = conf.totem.clusterName ?? '';
  const connection = await logIn(shell, host, user);
  try {
    // Without a login, the check is left to the arbitrator, which refuses the second cluster when it connects.
    if (connection.ok && renameAdvice !== undefined) {
      const conflict = await clusterNameConflict(connection.value, host, cluster);
      if (conflict !== undefined) return fail(`${conflict}; ${renameAdvice}`);
    }
    return needsCertificate
      ? await fetchArbitratorCertificate(connection, host, cluster)
      : ok(undefined);
  } finally {
    if (connection.ok) connection.value.end();
  }
}
