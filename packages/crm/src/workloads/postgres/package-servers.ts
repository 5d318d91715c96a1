/** Frees the ports of the cluster's databases on a new host, which cannot reach the other node yet. */
import { ok, type Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { readClusterFromXml } from '@holdfast/crm-status';
import { type CrmShell, printShellInfo } from '../../core/shell.ts';
import { THIS_HOST } from '../../host/cluster-hosts.ts';
import { runCommands } from '../common/host-steps.ts';
import { listPrimitives } from '../common/preparation.ts';
import { POSTGRES } from './workload.ts';
import { inspectServers, releasePort } from './prepare.ts';

export async function stopPackageServers(
  shell: CrmShell,
  cib: XmlElement,
  name: string,
): Promise<Result<undefined, string>> {
  const node = { name, address: '', isLocal: true, access: THIS_HOST };
  const primitives = listPrimitives(readClusterFromXml(cib, shell.io.now()), name);
  for (const primitive of primitives.filter(({ agent }) => POSTGRES.owns(agent))) {
    // PostgreSQL may be installed later.
    const servers = await inspectServers(node, primitive);
    const steps = servers.ok ? releasePort(servers.value, primitive).steps : [];
    for (const step of steps.filter((each) => each.kind === 'commands')) {
      printShellInfo(shell, `${primitive.id} needs the port of an empty server: ${step.title}`);
      const done = await runCommands(node, step.commands);
      if (!done.ok) return done;
    }
  }
  return ok(undefined);
}
