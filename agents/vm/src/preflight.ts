/** Checks whether this node could start or receive the guest. The daemon checks the memory, and other managers. */
import { hostInstallAdvice, LIVE_MIGRATION } from '@holdfast/base';
import {
  failed,
  type Need,
  needs,
  OCF,
  type Outcome,
  success,
  withWarnings,
} from '@holdfast/agent';
import { isDrbdConnected } from '@holdfast/drbd';
import {
  checkGuestMigration,
  connectGuestPeer,
  examineGuestHost,
  type GuestDomain,
  guestMigrationBlockers,
  type GuestPeer,
  type GuestProblem,
  guestRefusals,
  type GuestRunner,
  missingGuestFiles,
  VIRTUAL_DOMAIN_AGENT,
} from '@holdfast/guest';
import { readDefinition } from './guest.ts';
import { type Operation, runnerOf } from './operation.ts';
import { areMigrationPortsOpen } from './transfer.ts';
import { readVolume, replicationAddresses } from './volume.ts';

const MIGRATION_UNKNOWN: Need = {
  kind: 'unknown',
  text: 'the connection for a live migration could not be tested in time',
};

export async function validateGuest(operation: Operation): Promise<Outcome> {
  const domain = await readDefinition(operation);
  const reason = domain.ok ? await startObstacle(operation, domain.value) : domain.fault;
  return reason === undefined ? success : failed(reason, OCF.notInstalled);
}

/** Problems are returned as warnings, because a failure of this action only means that the node was not examined. */
export async function preflightGuest(operation: Operation): Promise<Outcome> {
  const domain = await readDefinition(operation);
  if (!domain.ok) return failed(domain.fault, OCF.notInstalled);
  const obstacle = await startObstacle(operation, domain.value);
  if (obstacle !== undefined) return failed(obstacle, OCF.notInstalled);
  const isMigratable = operation.meta['allow_migrate'] === 'true';
  const host = await examineGuestHost(runnerOf(operation), domain.value);
  const unavailable = host.problems.filter(({ code }) => code === 'libvirt-unavailable');
  const definition: Need = { kind: 'file', path: operation.parameters.config, mustMatch: true };
  if (unavailable.length > 0) return withWarnings(needs(definition), unavailable);
  const missing = await missingGuestFiles(runnerOf(operation), host.files);
  // Commands that were cut short prove nothing.
  if (operation.remainingMs() < 100) return failed('the host could not be examined in time');
  const migration = isMigratable ? await migrationProblems(operation, domain.value) : [];
  const isCutShort = operation.remainingMs() < 100;
  const tools = ['xmllint', ...(isMigratable ? ['ssh', 'systemd-socket-activate'] : [])];
  return withWarnings(
    needs(
      definition,
      ...(isCutShort ? [MIGRATION_UNKNOWN] : []),
      ...tools.map((name): Need => ({ kind: 'tool', name })),
      ...(isMigratable ? host.migrationIdentities : []).map((each): Need => ({
        kind: 'identity',
        ...each,
      })),
    ),
    [
      ...guestRefusals(domain.value),
      ...host.problems,
      ...missing,
      ...(isCutShort ? [] : migration),
    ],
  );
}

async function startObstacle(
  operation: Operation,
  { disks }: GuestDomain,
): Promise<string | undefined> {
  const { system, parameters } = operation;
  if ((await system.stat(VIRTUAL_DOMAIN_AGENT)) === undefined)
    return `${VIRTUAL_DOMAIN_AGENT} does not exist; ${await hostInstallAdvice(runnerOf(operation), 'virtualDomain')}`;
  const local = disks.find(({ slice }) => slice === undefined);
  return (
    local &&
    `disk ${local.target} in ${parameters.config} is not on the volume ${parameters.volume}; remove it, or prepare the guest with crm setup vm`
  );
}

async function migrationProblems(
  operation: Operation,
  domain: GuestDomain,
): Promise<readonly GuestProblem[]> {
  const blockers = guestMigrationBlockers(domain);
  if (blockers.length > 0)
    return migrationProblem(
      `${blockers.join(', and ')}; change the guest, or set allow-migrate=false`,
    );
  const volume = await readVolume(operation);
  // The volume's own agent reports a peer that is down.
  if (!volume.ok || !isDrbdConnected(volume.value.status)) return [];
  const addresses = await replicationAddresses(operation, volume.value.resource);
  if (!addresses.ok) return migrationProblem(addresses.fault);
  const { host, hosts } = volume.value.resource;
  const node = operation.meta['migrate_target'] ?? hosts.find((each) => each !== host) ?? '';
  return connectionProblems(
    operation,
    { node: operation.node ?? host, address: addresses.value.local },
    { node, address: addresses.value.peer },
  );
}

/** Only the standby's problems count for readiness, so each node checks both directions. */
async function connectionProblems(
  operation: Operation,
  self: GuestPeer,
  peer: GuestPeer,
): Promise<readonly GuestProblem[]> {
  const run = withoutRepetition(runnerOf(operation));
  const login = await connectGuestPeer(run, peer);
  if (!login.ok) return migrationProblem(login.fault);
  const [outgoing, incoming] = await Promise.all([
    directionProblems(operation, run, peer),
    directionProblems(operation, login.value.run, self),
  ]);
  return outgoing.length > 0 ? outgoing : incoming;
}

/** The two directions share some queries, each of which costs a login. */
function withoutRepetition(run: GuestRunner): GuestRunner {
  const results = new Map<string, ReturnType<GuestRunner>>();
  return (words) => {
    const key = JSON.stringify(words);
    const result = results.get(key) ?? run(words);
    results.set(key, result);
    return result;
  };
}

async function directionProblems(
  { parameters }: Operation,
  run: GuestRunner,
  to: GuestPeer,
): Promise<readonly GuestProblem[]> {
  if (parameters.migration_transport === 'tcp' && !(await areMigrationPortsOpen(run, to.address)))
    return migrationProblem(
      `TCP ports 49152 to 49215 of ${to.address} are blocked; open them, or set migration_transport=ssh`,
    );
  return checkGuestMigration(run, to);
}

function migrationProblem(reason: string): readonly GuestProblem[] {
  return [{ code: LIVE_MIGRATION, message: `a live migration would fail: ${reason}` }];
}
