/** The design of a PostgreSQL resource in a scenario. */

/** What the data directories contain before the first start. With `created`, they are empty. */
export const POSTGRES_ORIGINS = [
  'created',
  'one-copy',
  'cold-copies',
  'blank-peers',
  'other-databases',
  'diverged-clones',
] as const;

/**
 * The ways in which the hosts differ from a plain installation.
 *
 * - `debian`: postgresql.conf is outside the data directory.
 * - `unit`: an enabled systemd unit starts the server at boot.
 * - `tls`: postgresql.conf leaves TLS to the agent.
 * - `local-commits`: postgresql.conf has `synchronous_commit = local`.
 * - `second-server`: each host runs an unrelated server, which may get the PID that postmaster.pid names.
 * - `container`: the working directory of a process is unreadable.
 * - `tablespace`: the data has a tablespace.
 */
export const POSTGRES_SETUPS = [
  ...['debian', 'unit', 'tls', 'local-commits'],
  ...['second-server', 'container', 'tablespace'],
] as const;

export type PostgresSetup = (typeof POSTGRES_SETUPS)[number];

export function hasSetup({ setups = [] }: PostgresDesign, setup: PostgresSetup): boolean {
  return setups.includes(setup);
}

export type PostgresDesign = {
  /** The major version. */
  readonly version: number;
  readonly origin: (typeof POSTGRES_ORIGINS)[number];
  /** The agent's parameters, other than `pgdata` and `addresses`. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly setups?: readonly PostgresSetup[];
  readonly hasArchive?: boolean;
  /** Whether a client uses logical replication. */
  readonly hasSubscriber?: boolean;
  /** Whether a role other than the client's overrides `synchronous_commit`. */
  readonly hasWeakCommits?: boolean;
  /** Whether a standby that has just connected may need seconds to flush the WAL that it has received. */
  readonly hasSlowFlushes?: boolean;
};
