/**
 * Moves the replication of a running PostgreSQL pair to other addresses.
 *
 * No server is restarted. The parameter `addresses` is reloadable, and the standby's next monitor changes
 * `primary_conninfo`. The agent treats the reconnection like any other, so the primary acknowledges no commit without
 * its synchronous standby before it has recorded that standby as outdated.
 */
import {
  fail,
  formatPostgresAddresses,
  ok,
  readPostgresAddresses,
  type Result,
  shellLine,
} from '@holdfast/base';
import type { ReplicatedResource } from '@holdfast/status';
import { CONNECT_SECONDS } from '../volume/secure/apply.ts';
import { findReplicationAddresses } from '../common/address.ts';
import { onBothNodes, runScript, startingWith } from '../../change/nodes.ts';
import type { CommandsStep } from '../common/plan.ts';
import { testPort } from '../common/port-test.ts';
import { followProgress, type Progress } from '../../change/progress.ts';
import { runCrmCommands } from '../common/resources.ts';
import { findRunningServer, planAccess, type RunningServer } from './database-access.ts';
import {
  type LiveChange,
  type MoveTarget,
  nestedDetails,
} from '../common/replication/live-change.ts';
import type { Outcome } from '../../change/plan.ts';
import { hostStepEntry } from '../common/host-steps.ts';

type DatabaseMove = MoveTarget & {
  readonly id: string;
  readonly servers: readonly RunningServer[];
  readonly access: readonly CommandsStep[];
  /** The arguments of crm that change the parameter, and those that restore it. */
  readonly change: readonly string[];
  readonly restore: readonly string[];
};

const SENDER = "SELECT sender_host FROM pg_stat_wal_receiver WHERE status = 'streaming';\n";

export async function planDatabaseMove(
  target: MoveTarget,
  resource: ReplicatedResource,
): Promise<Result<LiveChange, readonly string[]>> {
  const { nodes, addresses } = target;
  const { id, clone, parameters } = resource;
  const before = parameters.get('addresses');
  const stored = readPostgresAddresses(before ?? '');
  const wanted = nodes.map(({ name }, index) => [name, addresses[index] ?? ''] as const);
  if (wanted.every(([name, address]) => stored.get(name) === address))
    return planRepeatedMove(target, resource);
  if (!clone.isManaged)
    return fail([
      `${id} is unmanaged or in maintenance, so its standby would not follow; end that first`,
    ]);
  const servers = await onBothNodes(nodes, (node) => findRunningServer(node, resource));
  if (!servers.ok) return fail([servers.fault]);
  const access = await planBothAccesses(target, servers.value, stored);
  if (!access.ok) return fail([access.fault]);
  const { port } = servers.value[0];
  const tested = await testPort(nodes, { user: 'PostgreSQL', port, addresses, mayBeInUse: true });
  if (tested.errors.length > 0) return fail(tested.errors);
  const edit = (value: string | undefined): readonly string[] => [
    ...['resource', 'param', id],
    ...(value === undefined ? ['delete', 'addresses'] : ['set', 'addresses', value]),
  ];
  const change = edit(formatPostgresAddresses(new Map([...stored, ...wanted])));
  const move = { ...target, id, servers: servers.value, access: access.value, change };
  const connect = {
    title: `${id}: connect the standby to the new address`,
    details: [shellLine('crm', ...change)],
  };
  const step = {
    title: `move the replication of ${id} to the new addresses`,
    details: nestedDetails([...access.value.map(hostStepEntry), connect]),
    run: () => applyMove({ ...move, restore: edit(before) }),
  };
  return ok({
    steps: [step],
    warnings: [
      ...tested.warnings,
      `synchronous commits of ${id} pause while its standby reconnects; without a connection after ${CONNECT_SECONDS} s, the previous settings are restored`,
    ],
  });
}

/** An interrupted move has changed the parameter, but may not have connected the standby. */
async function planRepeatedMove(
  { nodes, addresses }: MoveTarget,
  resource: ReplicatedResource,
): Promise<Result<LiveChange, readonly string[]>> {
  const servers = await onBothNodes(nodes, (node) => findRunningServer(node, resource));
  return !servers.ok || (await isStreaming(servers.value, addresses))
    ? ok({ steps: [] })
    : fail([
        `${resource.id} is configured for this network, but its standby does not stream over it; see the standby's server log, or repeat the command with the previous network`,
      ]);
}

async function planBothAccesses(
  { nodes, addresses }: MoveTarget,
  [one, other]: readonly [RunningServer, RunningServer],
  stored: ReadonlyMap<string, string>,
): Promise<Result<readonly CommandsStep[], string>> {
  const hosts = new Map(nodes.map(({ name }) => [name, stored.get(name) ?? name]));
  const old = await findReplicationAddresses(nodes, hosts);
  if (!old.ok) return old;
  const steps = await onBothNodes(nodes, (node) =>
    node === one.node
      ? planAccess(one, { oldPeer: old.value[1], own: addresses[0], addresses })
      : planAccess(other, { oldPeer: old.value[0], own: addresses[1], addresses }),
  );
  return steps.ok ? ok(steps.value.flat()) : steps;
}

async function applyMove(move: DatabaseMove): Promise<Outcome> {
  const { shell, id, change, restore } = move;
  const allowed = await runAccessSteps(move, 'commands');
  if (allowed.length > 0) {
    const errors = await runAccessSteps(move, 'undo');
    return fail({ errors: [...allowed, ...errors], isSettled: errors.length === 0 });
  }
  shell.io.out(
    `Moving ${id}; to undo this after an interruption, run ${shellLine('crm', ...restore)}\n`,
  );
  const changed = await runCrmCommands(shell, [change]);
  const moved = changed.ok ? await awaitStream(move, move.addresses) : changed;
  if (moved.ok) {
    shell.io.out(`The standby of ${id} streams over the new network.\n`);
    return ok(undefined);
  }
  const restored = await runCrmCommands(shell, [restore]);
  if (!restored.ok) return fail([moved.fault, `${restored.fault}; repeat that command`]);
  const undone = await runAccessSteps(move, 'undo');
  const resumed = await awaitStream(move, undefined);
  const state = resumed.ok ? 'the standby streams again' : 'the standby does not stream yet';
  const errors = [
    `${id}: ${moved.fault}; see the standby's server log`,
    ...undone,
    `the previous settings were restored, and ${state}`,
  ];
  return fail({ errors, isSettled: undone.length === 0 });
}

/** Returns the errors. */
async function runAccessSteps(
  { nodes, access }: DatabaseMove,
  list: 'commands' | 'undo',
): Promise<readonly string[]> {
  const errors: string[] = [];
  for (const step of access) {
    const [node] = startingWith(nodes, step.node);
    const ran = await runScript(node, ['set -e', ...step[list]].join('\n'));
    if (!ran.ok) errors.push(ran.fault);
  }
  return errors;
}

/** Waits until a standby streams from one of the addresses, or from any if they are undefined. */
function awaitStream(
  { shell, servers }: DatabaseMove,
  addresses: readonly string[] | undefined,
): Promise<Result<unknown, string>> {
  return followProgress(shell, CONNECT_SECONDS * 1000, async (): Promise<Progress<undefined>> => {
    return (await isStreaming(servers, addresses))
      ? { kind: 'done', value: undefined }
      : { kind: 'pending', text: 'waiting for the standby to reconnect' };
  });
}

async function isStreaming(
  servers: readonly RunningServer[],
  addresses: readonly string[] | undefined,
): Promise<boolean> {
  const results = await Promise.all(
    servers.map(({ node, psql }) => runScript(node, psql, { input: SENDER })),
  );
  const senders = results.map((each) => (each.ok ? each.value.trim() : ''));
  return senders.some((each) => addresses?.includes(each) ?? each !== '');
}
