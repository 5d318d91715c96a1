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

export type PostgresDesign = {
  /** The major version. */
  readonly version: number;
  readonly origin: (typeof POSTGRES_ORIGINS)[number];
  /** The agent's parameters, other than `pgdata` and `addresses`. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly hasArchive?: boolean;
  /** Whether a client uses logical replication. */
  readonly hasSubscriber?: boolean;
  /** Whether a role other than the client's overrides `synchronous_commit`. */
  readonly hasWeakCommits?: boolean;
};
