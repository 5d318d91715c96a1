/** Queries all nodes over SSH for their copies of replicated disks. */
import { fail, ok, type Result } from '@holdfast/base';
import { type DrbdCopy, type DrbdHost, readDrbdCopies } from '@holdfast/drbd';
import {
  type ClusterHostAccess,
  findClusterHosts,
  onClusterHosts,
} from '../../host/cluster-hosts.ts';
import type { CrmShell } from '../../core/shell.ts';

export type VolumeCopies = {
  readonly copies: readonly DrbdCopy[];
  /** An error for each node that could not be queried, plus one if nothing was found on the other nodes. */
  readonly faults: readonly string[];
};

/** sudo and ssh do not include /usr/sbin in PATH. */
const AS_ROOT = 'export PATH="$PATH:/usr/sbin:/sbin" LC_ALL=C; exec "$@"';

export function drbdHostOf(access: ClusterHostAccess, timeoutMs?: number): DrbdHost {
  return {
    run: async (command) => {
      const options = timeoutMs === undefined ? {} : { timeoutMs };
      const end = await access.run(['sh', '-c', AS_ROOT, 'sh', ...command], options);
      if (!end.ok) return { code: undefined, stdout: '', stderr: '', failure: end.fault };
      const { code, stdout, stderr } = end.value;
      return { code, stdout: stdout.toString('utf8'), stderr };
    },
  };
}

export async function askVolumeCopies(
  shell: CrmShell,
  resource: string | undefined,
): Promise<Result<VolumeCopies, string>> {
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return hosts;
  const answers = await onClusterHosts(shell, hosts.value, (access, { name }) =>
    readDrbdCopies(drbdHostOf(access), name),
  );
  const copies = answers.flatMap(({ answer }) => (answer.ok ? answer.value : []));
  const wanted = copies.filter(({ resource: { name } }) => (resource ?? name) === name);
  const faults = answers.flatMap(({ host, answer }) =>
    answer.ok ? [] : [`${host.name}: ${answer.fault}`],
  );
  if (wanted.length > 0) return ok({ copies: wanted, faults });
  const nobody = faults.length === 0 ? 'no node has' : 'no reachable node has';
  const nothing =
    resource === undefined
      ? `${nobody} a DRBD-replicated disk`
      : `${nobody} a copy of ${resource}; known resources: ${namesOf(copies)}`;
  return faults.length === 0 ? fail(nothing) : ok({ copies: [], faults: [...faults, nothing] });
}

/** Runs `act` on one node. */
export async function onVolumeNode<Value>(
  shell: CrmShell,
  node: string,
  act: (access: ClusterHostAccess) => Promise<Result<Value, string>>,
): Promise<Result<Value, string>> {
  const hosts = await findClusterHosts(shell, [node]);
  if (!hosts.ok) return hosts;
  const [done] = await onClusterHosts(shell, hosts.value, act);
  if (done === undefined) return fail(`there is no node ${node}`);
  return done.answer.ok ? done.answer : fail(`${node}: ${done.answer.fault}`);
}

function namesOf(copies: readonly DrbdCopy[]): string {
  return [...new Set(copies.map(({ resource }) => resource.name))].join(', ') || 'none';
}
