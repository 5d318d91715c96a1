/** The context of an operation, and the settings of this node's server. */
import {
  describeFailedCommand,
  errorMessage,
  type NodeAttributes,
  type OperationFacts,
  type PromotionScore,
  type Ran,
  type RunOptions,
  type TimedAgentContext,
} from '@holdfast/agent';

export type PostgresSettings = {
  readonly data: string;
  /** The directory that contains `postgres`, `pg_ctl` and the other PostgreSQL programs. */
  readonly binaries: string;
  readonly hasDefaultBinaries: boolean;
  readonly configFile: string | undefined;
  readonly logFile: string;
  readonly port: number;
  /** The system user that runs the server. This is also the name of the database superuser. */
  readonly user: string;
  readonly password: string | undefined;
  /** Server addresses by node name. A node without an entry is reached by its name. */
  readonly addresses: ReadonlyMap<string, string>;
  readonly isSynchronous: boolean;
  /** Commits wait even if no standby is available. */
  readonly isStrict: boolean;
  /** With asynchronous replication, a standby that lags by more than this is not promoted. */
  readonly maxLagBytes: number;
  readonly maxLagMs: number;
  /** How long commits wait for a synchronous standby that makes no progress. */
  readonly replicationTimeoutMs: number;
  /** How much WAL a replication slot may retain; undefined means a quarter of the filesystem. */
  readonly maxSlotBytes: number | undefined;
  readonly createOn: string | undefined;
  readonly keepsDiverged: boolean;
  readonly stopMs: number;
};

export type PostgresWorld = TimedAgentContext & {
  readonly resource: string;
  /** This node's name in the cluster. */
  readonly node: string;
  readonly attributes: NodeAttributes;
  readonly notification: OperationFacts['notification'];
  readonly instances: OperationFacts['instances'];
  readonly meta: Readonly<Record<string, string>>;
  readonly promotionScore: PromotionScore;
  readonly settings: PostgresSettings;
  readonly isMonitor?: boolean;
  /** Returns how long the operation may still wait without exceeding its timeout. */
  readonly remainingMs: () => number;
  /** Adds a warning to the result of the operation. A later warning with the same code replaces the earlier one. */
  readonly warn: (code: string, message: string) => void;
};

export function isOtherNodePromoted({ instances, node }: PostgresWorld): boolean {
  return instances?.promote.some((each) => each.node !== node) === true;
}

/** Returns the path of the administrator's postgresql.conf. */
export function postgresConfigFile({
  data,
  configFile,
}: Pick<PostgresSettings, 'data' | 'configFile'>): string {
  return configFile ?? `${data}/postgresql.conf`;
}

/** Returns the environment for commands that may need to log in to another node's server. */
export function postgresEnvironment({
  password,
}: PostgresSettings): Readonly<Record<string, string>> {
  return password === undefined ? {} : { PGPASSWORD: password };
}

export function runAsPostgres(
  { run, settings }: PostgresWorld,
  command: readonly string[],
  options: RunOptions = {},
): Promise<Ran> {
  return run(['runuser', '-u', settings.user, '--', ...command], {
    directory: '/',
    ...options,
    env: { ...postgresEnvironment(settings), ...options.env },
  });
}

/** Runs a command as the PostgreSQL user and returns its standard output. Rejects if the command fails. */
export async function askAsPostgres(
  world: PostgresWorld,
  command: readonly string[],
  options?: RunOptions,
): Promise<string> {
  const ran = await runAsPostgres(world, command, options);
  if (ran.code === 0) return ran.stdout;
  throw new Error(`${command[0] ?? ''} failed: ${describeFailedCommand(ran)}`);
}

/** Runs a task whose failure is not a failure of the server, and turns an error into a warning. */
export async function warnOnError(
  world: PostgresWorld,
  [code, problem]: readonly [string, string],
  task: () => Promise<unknown>,
): Promise<void> {
  try {
    await task();
  } catch (cause) {
    if (world.signal.aborted) throw cause;
    world.warn(code, `${problem}: ${errorMessage(cause)}`);
  }
}

export const MEGABYTE = 1024 * 1024;

export function formatMegabytes(bytes: number): string {
  return `${Math.round(bytes / MEGABYTE)} MB`;
}
