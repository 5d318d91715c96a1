/** What happens to PostgreSQL between a power cut and the first operation of the agent. */
import type { Performed } from '@holdfast/agent';
import { OCF } from '@holdfast/base';
import { noteStartByHand } from '../checks/absent-nodes.ts';
import { hasSetup } from '../scenario/postgres.ts';
import { DATA, type Data, OTHER_DATA } from './data.ts';
import type { Ledger } from './ledger.ts';
import { type PostgresNode, Server } from './server.ts';

const PID_FILE = `${DATA}/postmaster.pid`;

export function watchBoots(node: PostgresNode, ledger: Ledger): void {
  const { site, host, files, random } = node;
  let boot = host.bootId();
  startUnrelatedServer(node);
  site.world.on('daemon-started', (event) => {
    if (event.node !== host.name || host.bootId() === boot) return;
    boot = host.bootId();
    // The server does not flush this file.
    if (files.has(PID_FILE) && random.chance(1, 6)) files.set(PID_FILE, '');
    if (hasSetup(site.design, 'unit')) startByUnit(node, ledger);
    startUnrelatedServer(node);
  });
}

/** With only recovery.signal, such a server ends its recovery and becomes a primary. */
export function startOutsideCluster(node: PostgresNode, data: Data): Server {
  const server = new Server(node, data, {});
  noteStartByHand(node.host, node.site.resource);
  if (server.isStandby && !node.has('standby.signal')) server.promote();
  return server;
}

function startByUnit(node: PostgresNode, ledger: Ledger): void {
  const { data, files } = node;
  const isBroken = files.has(`${DATA}.incomplete`) || files.get(PID_FILE) === '';
  if (data === undefined || isBroken || node.isMisconfigured || !node.canWrite()) return;
  const server = startOutsideCluster(node, data);
  // `checkUnitGuard` covers this case. A power cut during a promotion precedes the guard.
  server.isByHand = !node.has('standby.signal');
  if (server.isByHand) ledger.forgive('a unit has started a primary');
}

/** After a power cut, the unrelated server gets the PID of the last postmaster. */
function startUnrelatedServer(node: PostgresNode): void {
  const { site, host, files, processes } = node;
  if (!hasSetup(site.design, 'second-server')) return;
  const stale = node.server === undefined ? Number.parseInt(files.get(PID_FILE) ?? '') : 0;
  processes.set(stale || node.newPid(), {
    ...{ name: 'postgres', words: ['postgres', '-D', OTHER_DATA], isUnrelated: true },
    onSignal: (signal) => {
      site.world.report('stop', `the agent on ${host.name} sends ${signal} to an unrelated server`);
    },
  });
}

/** Checks after a promotion that a unit would start a standby, not a primary. */
export function checkUnitGuard(node: PostgresNode, { code, warnings = [] }: Performed): void {
  const { site, host, server } = node;
  if (
    code !== OCF.ok ||
    server === undefined ||
    warnings.some((each) => each.code === 'setup-unit')
  )
    return;
  if (hasSetup(site.design, 'unit') && !node.has('standby.signal'))
    site.world.report('two-promoted', `the unit on ${host.name} would start a second primary`);
}
