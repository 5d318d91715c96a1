/**
 * The files that the PostgreSQL agent stores next to the data directory, so that they survive when a new copy or
 * pg_rewind replaces the directory's contents.
 */
export type PostgresMarks = {
  /** The data is being replaced, and no server may start with it. */
  readonly incomplete: string;
  /** See the agent's `PostgresAlone`. */
  readonly alone: string;
  readonly saved: string;
  /** The password file with which a standby logs in to the primary. */
  readonly passwords: string;
  /** The target of the link `pg_wal`, so that a new copy uses the same disk. */
  readonly walDirectory: string;
  /** Holds this node's configuration and other files while the data is being replaced. */
  readonly kept: string;
  /** Includes postgresql.conf and adds the agent's settings, which must not get into a base backup. */
  readonly settings: string;
  /** The agent's TLS settings, and its key with the certificate. */
  readonly tls: string;
  readonly certificate: string;
  /** A hash of the control file at the time when the agent stopped the server. */
  readonly shutdown: string;
  /** The ID of the last adoption for which this node's data was replaced. */
  readonly replaced: string;
  /** See the agent's `PostgresPast`. */
  readonly past: string;
  /** The primary that this standby last followed was asynchronous, contrary to this node's settings. */
  readonly unawaited: string;
  /**
   * The node that this server last began to follow without a divergence, unless it has been the primary since. It is
   * written just before such a connection is configured, whether for a running server or by the start script.
   */
  readonly followed: string;
};

export function postgresMarksOf(data: string): PostgresMarks {
  return {
    incomplete: `${data}.incomplete`,
    alone: `${data}.alone`,
    saved: `${data}.saved`,
    passwords: `${data}.pgpass`,
    walDirectory: `${data}.waldir`,
    kept: `${data}.holdfast-kept`,
    settings: `${data}.holdfast.conf`,
    tls: `${data}.holdfast-tls.conf`,
    certificate: `${data}.holdfast.pem`,
    shutdown: `${data}.holdfast-shutdown`,
    replaced: `${data}.holdfast-replaced`,
    past: `${data}.holdfast-past`,
    unawaited: `${data}.holdfast-unawaited`,
    followed: `${data}.holdfast-followed`,
  };
}
