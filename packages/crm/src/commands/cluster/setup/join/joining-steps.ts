/** Converts the files that a member sent to a joining host into setup steps. */
import { join, relative } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import {
  ARBITRATOR_CERTIFICATE_PATHS,
  newNodeSteps,
  type NodeWatchdog,
  type SetupStep,
} from '@holdfast/bootstrap';
import { describeConfFault, HOLDFAST_CONF_PATH, parseCorosyncConf } from '@holdfast/corosync-conf';
import { clusterKeyPath, corosyncConfMode } from '../../../../host/cluster-key.ts';
import type { CrmShell } from '../../../../core/shell.ts';
import type { AdmissionAnswers } from './admission.ts';

/** Returns the steps. The key is written to the path that the cluster's corosync.conf implies for this host. */
export function joiningNodeSteps(
  { options: { root } }: Pick<CrmShell, 'options'>,
  { conf, key, certificates = {} }: AdmissionAnswers['prepare'],
  watchdog: NodeWatchdog | undefined,
): Result<readonly SetupStep[], string> {
  const parsed = parseCorosyncConf(conf, join(root, HOLDFAST_CONF_PATH));
  if (!parsed.ok) return fail(parsed.fault.map(describeConfFault).join(' '));
  const keyPath = clusterKeyPath(parsed.value);
  return ok(
    newNodeSteps({
      ...(keyPath === undefined ? {} : { keyPath: relative(root, keyPath) }),
      key: key === '' ? undefined : Buffer.from(key, 'base64'),
      conf,
      confMode: corosyncConfMode(parsed.value),
      watchdog,
      certificates: ARBITRATOR_CERTIFICATE_PATHS.flatMap((path) => {
        const content = certificates[path];
        return content === undefined ? [] : [{ path, content: Buffer.from(content, 'base64') }];
      }),
    }),
  );
}
