/** State that one operation leaves for the next. It survives a restart of the daemon, but not a reboot. */
import { resourceFileName } from '@holdfast/agent';
import { parseJson, type SpaceTrend } from '@holdfast/base';
import type { PostgresWorld } from './world.ts';

export type PostmasterIdentity = {
  /** The node's name and boot ID. */
  readonly boot: string;
  readonly pid: number;
  readonly startTime: string;
  /** The device and inode of its working directory. */
  readonly directory: string | undefined;
};

/** A WAL location (in decimal), and the time by which the primary had reached it. */
export type WalSample = readonly [string, number];

/** Times are monotonic milliseconds, and WAL locations are decimal numbers. */
export type PostgresMemory = {
  /** This node has seen a primary or been one since it booted, so its copy of the replication record is up to date. */
  readonly isCurrent?: boolean | undefined;
  /** This node started alone and has been the primary ever since. */
  readonly hasLedAlone?: boolean | undefined;
  /** This node was promoted after it booted alone, without proof that it had every commit. */
  readonly mayLackCommits?: boolean | undefined;
  /**
   * There was no primary and this node's data was not recorded as complete. If it is recorded as complete now, an
   * operator must have changed the record.
   */
  readonly wasRefused?: boolean | undefined;
  /** The first and most recent times at which a primary existed but this standby was not streaming from it. */
  readonly disconnected?: readonly [number, number] | undefined;
  /**
   * The WAL location at which this standby stalled for no known reason, and the time at which it stalled. Cleared when
   * streaming resumes.
   */
  readonly stalled?: readonly [string, number] | 'restarted' | undefined;
  /** The last monitor got no response, so a stop does not wait for a clean shutdown. */
  readonly isHung?: boolean | undefined;
  /** On an asynchronous primary, the recent WAL locations, each with the time by which it had been reached. */
  readonly walSamples?: readonly WalSample[] | undefined;
  /** Commits are known to wait for the standbys once a checkpoint has started at or after this location. */
  readonly barrier?: string | undefined;
  /** The instance has been started since this node last saw a primary or was one. */
  readonly hasRestarted?: boolean | undefined;
  /** This standby was started by hand, and has not been seen streaming since. */
  readonly isDetached?: boolean | undefined;
  readonly postmaster?: PostmasterIdentity | undefined;
  /** The current job is the recovery of a restored backup. */
  readonly isRestoring?: boolean | undefined;
  /** The last attempt to start the cleanly stopped primary failed, and there has been no primary since. */
  readonly hasResumeFailed?: boolean | undefined;
  /** When this node began to wait for the promotion of a cleanly stopped primary. */
  readonly waitingSince?: number | undefined;
  /** This standby has tried to catch up from the archive since it last streamed. */
  readonly hasTriedArchive?: boolean | undefined;
  /** The newest timeline in this database's archive, and the server and time of the last lookup. */
  readonly archive?:
    | {
        readonly system: string;
        readonly timeline: number;
        readonly pid: number;
        readonly at: number;
      }
    | undefined;
  /** The growth of the server's filesystems, by path. */
  readonly spaceTrends?: Readonly<Record<string, SpaceTrend>>;
  /** When the login to the primary last succeeded. */
  readonly loginCheckedAt?: number | undefined;
};

function memoryFile({ stateFolder, resource }: PostgresWorld): string {
  return `${stateFolder}/postgres-${resourceFileName(resource, 'postgres-.memory.new')}.memory`;
}

export async function readPostgresMemory(world: PostgresWorld): Promise<PostgresMemory> {
  const text = await world.files.read(memoryFile(world));
  // Only `rememberPostgres` writes this file.
  return parseJson(text ?? '{}') ?? {};
}

export async function rememberPostgres(
  world: PostgresWorld,
  changes: PostgresMemory,
): Promise<PostgresMemory> {
  const before = await readPostgresMemory(world);
  const after = { ...before, ...changes };
  const text = JSON.stringify(after);
  if (text !== JSON.stringify(before)) await world.files.write(memoryFile(world), text);
  return after;
}
