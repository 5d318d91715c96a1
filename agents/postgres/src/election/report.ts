/** The report that each node publishes about its data directory, whether or not its server is running. */
import type { PostgresAlone } from '../data/marks.ts';
import { formatWalLocation, parseWalLocation, type WalPosition } from '@holdfast/base/postgres-wal';

/**
 * - `restore`: the data has recovery.signal, or is a base backup with a recovery target.
 * - `blank`: nothing has been created since initdb.
 * - `outside`: the server last ran as a primary outside the cluster, and shut down cleanly.
 */
const ORIGINS = ['restore', 'blank', 'outside'] as const;

export type PostgresReport = {
  /** The system identifier; undefined if the node has no usable data. */
  readonly system?: string | undefined;
  /** The major version. */
  readonly version?: string | undefined;
  /** The position of the latest checkpoint record. Set only for a stopped server. */
  readonly checkpoint?: WalPosition | undefined;
  /** The server was a primary and shut down cleanly, so that checkpoint is the end of its WAL. */
  readonly isShutDown?: boolean | undefined;
  readonly origin?: (typeof ORIGINS)[number] | undefined;
  /** The cleanly stopped primary has set its promotion score. */
  readonly isScored?: boolean | undefined;
  readonly alone?: PostgresAlone | undefined;
  /** The nodes that have a replication slot on this server. Set only for a primary. */
  readonly slots?: readonly string[] | undefined;
  /** The logical slots with the option `failover` that are usable on this server. */
  readonly failoverSlots?: readonly string[] | undefined;
  /** The database's size, timeline and last commit, for an operator who must choose between two databases. */
  readonly description?: string | undefined;
  /** The output of `READ_POSTGRES_LINEAGE`, which is published together with the description. */
  readonly lineage?: string | undefined;
};

/** Readers ignore unknown fields. */
export function formatPostgresReport(report: PostgresReport): string {
  const { system = 'none', version, checkpoint, isShutDown, alone, slots, description } = report;
  const fields = Object.entries({
    ...{ system, version, description, origin: report.origin, lineage: report.lineage },
    // Without this field, the agent of 0.6.0 drops the base of its promotion scores. Remove in 0.8.0.
    base: 'true',
    scored: report.isScored === true ? 'true' : undefined,
    checkpoint: checkpoint && `${checkpoint.timeline} ${formatWalLocation(checkpoint.location)}`,
    shutdown: isShutDown === true ? 'true' : undefined,
    alone: alone && [alone.timeline, ...alone.covered].join(' '),
    synchronous: alone?.isSynchronous === true ? 'true' : undefined,
    slots: slots?.join(' '),
    failover: report.failoverSlots?.join(' '),
  }).filter((field): field is [string, string] => field[1] !== undefined);
  return new URLSearchParams(fields).toString().replaceAll('&', ' ');
}

export function parsePostgresReport(text: string): PostgresReport {
  const fields = new URLSearchParams(text.replaceAll(' ', '&'));
  const field = (name: string): string | undefined => fields.get(name) ?? undefined;
  const words = (name: string): readonly string[] => field(name)?.split(' ') ?? [];
  const [timeline, place = ''] = words('checkpoint');
  const location = parseWalLocation(place);
  const [led, ...covered] = words('alone');
  const mode = fields.has('synchronous') && { isSynchronous: true };
  return {
    system: field('system') === 'none' ? undefined : field('system'),
    version: field('version'),
    checkpoint: location === undefined ? undefined : { timeline: Number(timeline), location },
    origin: ORIGINS.find((each) => each === field('origin')),
    isScored: fields.has('scored'),
    isShutDown: fields.has('shutdown'),
    alone: led === undefined ? undefined : { timeline: Number(led), covered, ...mode },
    slots: fields.has('slots') ? words('slots').filter((name) => name !== '') : undefined,
    ...(fields.has('failover') ? { failoverSlots: words('failover').filter(Boolean) } : {}),
    description: field('description'),
    ...(fields.has('lineage') && { lineage: field('lineage') }),
  };
}
