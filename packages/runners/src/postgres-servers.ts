/** Locates the server of `ocf:heartbeat:pgsql` and of PAF's `pgsqlms`. */
import { resolve } from 'node:path';
import type { AgentName } from '@holdfast/base';

export type PostgresServer = { readonly data: string; readonly configFile: string };

type Parameters = Readonly<Record<string, string | undefined>>;

/** Returns undefined for other agents, and if `pgctl` is a wrapper, which may start the server through its unit. */
export function postgresServerOf(
  { provider, type }: AgentName,
  parameters: Parameters,
): PostgresServer | undefined {
  if (provider !== 'heartbeat' || !/^pgsql(ms)?$/.test(type)) return undefined;
  const given = (name: string): string | undefined =>
    parameters[name] === '' ? undefined : parameters[name];
  if (!/(^|\/)pg_ctl$/.test(given('pgctl') ?? 'pg_ctl')) return undefined;
  const pgdata = given('pgdata') ?? '/var/lib/pgsql/data';
  const options = given('start_opts') ?? given('start_opt') ?? '';
  const named = /config[_-]file=["']?([^\s"']+)/.exec(options)?.[1] ?? given('config');
  return {
    data: resolve('/', given('datadir') ?? pgdata),
    configFile: resolve('/', pgdata, named ?? 'postgresql.conf'),
  };
}
