/** The slots of a standby: those left from its time as the primary, and its copies of the primary's failover slots. */
import { publishPostgresReport } from '../election/cluster.ts';
import type { PostgresConfiguration } from '../server/configuration.ts';
import type { PostgresView } from '../election/election.ts';
import type { PostgresFacts } from '../server/facts.ts';
import {
  changePostgresSettings,
  executePostgres,
  type PostgresProcess,
  queryOwnPostgres,
} from '../server/query.ts';
import {
  isAgentSlot,
  isOperatorSlot,
  isUsableFailoverSlot,
  type PostgresSlot,
  supportsFailoverSlots,
} from './facts.ts';
import { type ServerSlots, warnOfRetainedWal } from './warnings.ts';
import { dropPostgresSlots, limitPostgresSlots, postgresSlotName, readSlotLimit } from './slots.ts';
import type { PostgresWorld } from '../world.ts';

/** The first version that invalidates a standby's logical slot when the primary removes catalog rows that it needs. */
const STANDBY_DECODING_VERSION = 160_000;

export type StandbySlotFacts = ServerSlots & {
  /** The primary's failover slots, or undefined if it has not reported them. */
  readonly wanted: readonly string[] | undefined;
  readonly isStreaming: boolean;
  readonly limitBytes: number;
};

export type StandbySlotPlan = {
  /** The operator's slots that a synchronized copy will replace. They also appear in `drop`. */
  readonly replace: readonly PostgresSlot[];
  readonly drop: readonly PostgresSlot[];
  /** The failover slots that a promotion would keep. */
  readonly ready: readonly string[];
  readonly needsLimit: boolean;
};

/**
 * PostgreSQL accepts a synchronized slot only if the standby retains the WAL and the catalog rows that the slot needs.
 * A bridge is a copy of the replaced slot that retains them in the meantime. Without it, synchronization would not
 * finish until the client has read further.
 */
function bridgeName(slot: string): string {
  return postgresSlotName(`bridge:${slot}`);
}

export function planStandbySlots(facts: StandbySlotFacts): StandbySlotPlan {
  const { slots, settings, wanted = [], isStreaming, limitBytes } = facts;
  const isTooLarge = ({ retainedBytes }: PostgresSlot): boolean =>
    (retainedBytes ?? 0) > limitBytes;
  const ready = slots
    .filter((slot) => isUsableFailoverSlot(slot) && slot.isSynced === true)
    .map(({ name }) => name);
  const bridges = wanted.filter((name) => !ready.includes(name)).map(bridgeName);
  const local = slots.filter((slot) => isOperatorSlot(slot) && slot.isSynced !== true);
  // Until this server streams from another primary, it may be promoted again with its slots intact.
  const unused = local.filter(({ isLogical, pid }) => isStreaming && isLogical && pid === null);
  // A local slot with the name of a failover slot stops the synchronization of all slots.
  const replace = unused.filter(({ name, isFailover }) => isFailover && wanted.includes(name));
  const canDecode = Number(settings['server_version_num']) >= STANDBY_DECODING_VERSION;
  const drop = [
    ...slots.filter((s) => isAgentSlot(s) && (!bridges.includes(s.name) || isTooLarge(s))),
    ...unused.filter(({ name }) => !canDecode || wanted.includes(name)),
  ];
  const mayBeReplaced = (slot: PostgresSlot): boolean =>
    slot.isFailover === true && facts.wanted?.includes(slot.name) !== false;
  const needsLimit = slots.some(
    (slot) =>
      !drop.includes(slot) && (isTooLarge(slot) || (local.includes(slot) && !mayBeReplaced(slot))),
  );
  return { replace, drop, ready, needsLimit };
}

/** Returns the settings to change. Feedback delays vacuum on the primary, so it is enabled only for failover slots. */
export function changedSlotSyncSettings({
  slots,
  settings,
  wanted,
}: StandbySlotFacts): Readonly<Record<string, string>> {
  if (!supportsFailoverSlots(settings) || wanted === undefined) return {};
  // Only the synchronization can drop the copy of a slot that the primary no longer has.
  const isNeeded = wanted.length > 0 || slots.some(({ isSynced }) => isSynced === true);
  const values = {
    synchronized_standby_slots: '',
    sync_replication_slots: isNeeded ? 'on' : 'off',
    ...(isNeeded ? { hot_standby_feedback: 'on' } : {}),
  };
  return Object.fromEntries(
    Object.entries(values).filter(([name, value]) => settings[name] !== value),
  );
}

type Standby = {
  readonly server: PostgresProcess;
  readonly view: PostgresView;
  readonly facts: PostgresFacts;
  readonly configuration: PostgresConfiguration;
  readonly primary: string;
};

export async function tendStandbySlots(world: PostgresWorld, standby: Standby): Promise<void> {
  const { server, view, primary, configuration } = standby;
  const { settings } = configuration;
  const { isStreaming } = standby.facts;
  const slots = configuration.slots ?? [];
  const limitBytes = await readSlotLimit(world);
  const wanted = view.reports.get(primary)?.failoverSlots;
  const facts = { slots, settings, limitBytes, wanted, isStreaming };
  const plan = planStandbySlots(facts);
  const kept = slots.filter((slot) => !plan.drop.includes(slot));
  warnOfRetainedWal(world, { slots: kept, settings }, { limitBytes, isStandby: true });
  if (supportsFailoverSlots(settings))
    await publishPostgresReport(world, { failoverSlots: plan.ready });
  for (const { name } of plan.replace) {
    const copy = `select pg_copy_logical_replication_slot('${name}', '${bridgeName(name)}')`;
    const copied = await queryOwnPostgres(world, server, copy);
    if (!copied.ok) world.log('info', `cannot copy the slot ${name}: ${copied.fault.message}`);
  }
  await dropPostgresSlots(world, server, plan.drop);
  for (const { name } of plan.drop.filter(isOperatorSlot))
    world.log('notice', `dropped the logical slot ${name}, because ${primary} is now the primary`);
  if (plan.needsLimit) await limitPostgresSlots(world, server, settings, limitBytes);
  if (isStreaming) await changePostgresSettings(world, server, changedSlotSyncSettings(facts));
}

/** A promotion waits for the synchronization worker, which may itself be waiting for the lost primary. */
export async function stopSlotSynchronization(
  world: PostgresWorld,
  server: PostgresProcess,
): Promise<void> {
  await executePostgres(
    world,
    server,
    "select pg_terminate_backend(pid) from pg_stat_activity where backend_type = 'slotsync worker'",
  );
}
