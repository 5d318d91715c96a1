/** Warns about settings that let Kine run, but that expose or can lose Kubernetes data. */
import {
  errorMessage,
  type TimedAgentContext,
  type Warning,
  resourceFileName,
} from '@holdfast/agent';
import { certificateWarnings, type TlsFiles } from './tls.ts';

export type KineExposure = {
  readonly endpoint: string;
  readonly listenAddress: string;
  readonly tls: TlsFiles | undefined;
  readonly process: { readonly env: Readonly<Record<string, string>> };
};

type Context = TimedAgentContext & { readonly resource: string };

const LOCAL = /^(?:unix:\/\/|(?:localhost|127\.[\d.]+|\[::1\]):)/;

/** Both settings are read as Kine's user, because `synchronous_commit` can be set per role and database. */
const QUERY =
  "select current_setting('synchronous_commit'), current_setting('synchronous_standby_names')";
const QUERY_MS = 3000;
const QUERY_EVERY_MS = 60_000;

export async function kineWarnings(
  context: Context,
  settings: KineExposure,
): Promise<readonly Warning[]> {
  const { listenAddress, tls } = settings;
  const warnings = [...(await certificateWarnings(context, tls))];
  if (!LOCAL.test(listenAddress) && tls?.clientCa === undefined) {
    const message = `anyone who can reach ${listenAddress} can read and change all Kubernetes data; listen on 127.0.0.1, or set cert_file, key_file and client_ca_file`;
    warnings.push({ code: 'unauthenticated', message });
  }
  const problem = await findDatabaseProblem(context, settings);
  if (problem !== '') {
    const message = `database replication is not synchronous (${problem}), so a failover can lose changes that Kubernetes has acknowledged`;
    warnings.push({ code: 'database-not-synchronous', message });
  }
  return warnings;
}

export function databaseCheckFile({ stateFolder, resource }: Context): string {
  return `${stateFolder}/kine-${resourceFileName(resource)}.database`;
}

/**
 * Returns the problem found by the last successful query, or an empty string if there is none or no query has
 * succeeded.
 */
async function findDatabaseProblem(
  context: Context,
  { endpoint, process }: KineExposure,
): Promise<string> {
  if (endpoint.startsWith('sqlite://')) return 'SQLite is a local file';
  if (!/^postgres(ql)?:\/\//.test(endpoint)) return '';
  const file = databaseCheckFile(context);
  const [checkedAt = '', known = ''] = (await context.files.read(file))?.split('\n') ?? [];
  if (checkedAt !== '' && context.monotonicNow() - Number(checkedAt) < QUERY_EVERY_MS) return known;
  const command = ['psql', '--no-psqlrc', '--no-password', '-At', '--command', QUERY, endpoint];
  const { code, stdout } = await context.run(command, { env: process.env, timeoutMs: QUERY_MS });
  const problem = code === 0 ? describeSettings(stdout) : known;
  await context.files
    .write(file, `${context.monotonicNow()}\n${problem}\n`)
    .catch((cause: unknown) => {
      context.log('warning', `could not write ${file}: ${errorMessage(cause)}`);
    });
  return problem;
}

function describeSettings(row: string): string {
  const [commit = '', standbys] = row.trim().split('|');
  if (['off', 'local', 'remote_write'].includes(commit)) return `synchronous_commit is ${commit}`;
  return standbys === '' ? 'synchronous_standby_names is empty' : '';
}
