/** Sets up the arbitrator for a cluster that is created with one. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  ARBITRATOR_CERTIFICATE_PATH,
  type NewNodeInput,
  NO_ARBITRATOR,
  parseArbitratorLogin,
  type SetupAnswers,
} from '@holdfast/bootstrap';
import { HOLDFAST_CONF_PATH, setConfArbitrator } from '@holdfast/corosync-conf';
import { checkHostForArbitrator } from '../arbitrator/configure.ts';
import { enrollWithArbitrator, type RequestedArbitrator } from '../arbitrator/enroll.ts';
import { THIS_HOST } from '../../../host/cluster-hosts.ts';
import { readStartableConf } from '../../../host/corosync-file.ts';
import type { CrmShell } from '../../../core/shell.ts';

export function withArbitratorAnswer(given: SetupAnswers, host: string | undefined): SetupAnswers {
  return host === undefined ? given : { ...given, 'qnetd-hostname': host };
}

/**
 * Checks that the arbitrator responds, and returns the first node's files with the arbitrator added. Writes nothing.
 */
export async function planFirstArbitrator(
  shell: CrmShell,
  {
    conf,
    isRepeated,
    isDryRun,
  }: { readonly conf: string; readonly isRepeated: boolean; readonly isDryRun: boolean },
  answers: SetupAnswers,
  options: Omit<RequestedArbitrator, 'host'>,
): Promise<Result<Pick<NewNodeInput, 'conf' | 'certificates'>, readonly string[]>> {
  const { host, user = options.user } = parseArbitratorLogin(
    answers['qnetd-hostname'] ?? NO_ARBITRATOR,
  );
  if (host === NO_ARBITRATOR) return ok({ conf });
  const text = setConfArbitrator(conf, { ...options, host });
  if (!text.ok) return fail([text.fault]);
  const read = await readStartableConf(shell, { path: HOLDFAST_CONF_PATH, text: text.value });
  if (!read.ok) return read;
  const ready = await checkHostForArbitrator(THIS_HOST, read.value);
  if (!ready.ok) return fail([ready.fault]);
  // After an interrupted setup, the node that is connected to the arbitrator may be the local node.
  const renameAdvice = isRepeated
    ? undefined
    : 'choose another --name, or omit it to get a unique one';
  const enrollment = { host, user, renameAdvice, isDryRun };
  const pem = await enrollWithArbitrator(shell, read.value, enrollment);
  if (!pem.ok) return fail([pem.fault]);
  const path = ARBITRATOR_CERTIFICATE_PATH;
  const certificates = pem.value === undefined ? [] : [{ path, content: Buffer.from(pem.value) }];
  return ok({ conf: text.value, certificates });
}
