/** Determines which standbys the primary counts as present. */
import type { PostgresView } from '../election/election.ts';
import { type PostgresFacts, type PostgresSender, requirePostgresFacts } from '../server/facts.ts';
import { recentWalSamples } from './asynchronous.ts';
import { readLeavingPostgresNodes } from './leaving.ts';
import { readPostgresMemory, rememberPostgres } from '../memory.ts';
import type { PostgresProcess } from '../server/query.ts';
import { findPostgresServer, pollPostgres } from '../server/server.ts';
import type { PostgresWorld } from '../world.ts';

/** A standby reconnects when its connection settings change. This grace period keeps it from becoming outdated. */
const RECONNECT_MS = 1500;

export type PresentStandbys = PostgresFacts & {
  /** The names under which several servers replicate. */
  readonly duplicates: readonly string[];
};

/**
 * Returns the facts with only the standbys that can be relied on. If a standby that is recorded as complete is
 * missing, it is given a short time to reconnect. With synchronous replication, a lagging standby must make progress
 * within `replication_timeout`. A dropped standby must make progress before it counts again, because its WAL sender
 * outlives a hung disk or a cut link by `wal_sender_timeout`.
 */
export async function readPresentPostgresStandbys(
  world: PostgresWorld,
  server: PostgresProcess,
  view: PostgresView,
): Promise<PresentStandbys> {
  const { isSynchronous, replicationTimeoutMs } = world.settings;
  const leaving = await readLeavingPostgresNodes(world);
  const read = async (): Promise<PresentStandbys> =>
    withKnownSenders(world, await requirePostgresFacts(world, server), view, leaving);
  const first = await read();
  const isAwaited = (node: string): boolean =>
    (view.states.get(node) === 'complete' || first.standbyNames.includes(`"${node}"`)) &&
    node !== view.self &&
    !leaving.includes(node);
  const members = [...view.nodes].filter(([, state]) => state === 'member').map(([node]) => node);
  const hasProgressed = ({ node, flushed }: PostgresSender): boolean =>
    !isSynchronous ||
    flushed >= first.position.location ||
    flushed > (senderOf(first, node)?.flushed ?? -1n);
  const missingSince = new Map<string, number>();
  let facts = first;
  let pending = members.filter((node) => isAwaited(node) || senderOf(first, node) !== undefined);
  let isFirst = true;
  await pollPostgres(world, replicationTimeoutMs, async () => {
    if (!isFirst) facts = await read();
    isFirst = false;
    const now = world.monotonicNow();
    pending = pending.filter((node) => {
      const sender = senderOf(facts, node);
      if ((sender === undefined || !isAwaited(node)) && !missingSince.has(node))
        missingSince.set(node, now);
      return sender === undefined || !hasProgressed(sender);
    });
    return pending.every((node) => now - (missingSince.get(node) ?? now) >= RECONNECT_MS);
  });
  // The WAL senders also exit when the postmaster dies, which is exactly when the standbys are needed most.
  if (pending.length > 0 && (await findPostgresServer(world))?.status !== 'ready')
    throw new Error('the server is shutting down');
  return { ...facts, standbys: facts.standbys.filter(({ node }) => !pending.includes(node)) };
}

/** Samples the primary's WAL location, and returns the standbys that may lack WAL older than `max_lag_time`. */
export async function findOverduePostgresStandbys(
  world: PostgresWorld,
  { position, standbys }: PostgresFacts,
): Promise<readonly string[]> {
  const samples = recentWalSamples(
    (await readPostgresMemory(world)).walSamples ?? [],
    [String(position.location), world.monotonicNow()],
    world.settings.maxLagMs,
  );
  await rememberPostgres(world, { walSamples: samples });
  const due = BigInt(samples[0]?.[0] ?? position.location);
  return standbys.filter(({ flushed }) => flushed < due).map(({ node }) => node);
}

function senderOf({ standbys }: PostgresFacts, node: string): PostgresSender | undefined {
  return standbys.find((each) => each.node === node && each.isStreaming);
}

/** A copy of a standby has the same application_name and could confirm commits in place of the real standby. */
function withKnownSenders(
  world: PostgresWorld,
  facts: PostgresFacts,
  { nodes }: PostgresView,
  leaving: readonly string[],
): PresentStandbys {
  const duplicates: string[] = [];
  const standbys = facts.standbys.filter(({ node, address }) => {
    const twin = facts.standbys.find((each) => each.node === node && each.address !== address);
    if (twin !== undefined) duplicates.push(node);
    if (twin !== undefined && nodes.has(node))
      world.warn(
        'duplicate-standby',
        `${address ?? 'a local client'} and ${twin.address ?? 'a local client'} both replicate under the name ${node}; change application_name on the server that is not a cluster node`,
      );
    return twin === undefined && !leaving.includes(node);
  });
  return { ...facts, standbys, duplicates };
}
