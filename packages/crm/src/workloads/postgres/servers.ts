/** Connects to the two running servers of a database, and finds the settings that wait for a restart. */
import {
  fail,
  ok,
  POSTGRES_IS_RAISED,
  POSTGRES_FILE_VALUE,
  POSTGRES_RECOVERY_SETTINGS,
  type Result,
} from '@holdfast/base';
import { type NodePair, onBothNodes, runScript, startingWith } from '../../change/nodes.ts';
import { findRunningServer, type RunningServer } from './database-access.ts';
import { type Database, findUnavailable } from './database.ts';

export type ServerPair = { readonly primary: RunningServer; readonly standby: RunningServer };

/** `isLowered` is set for a limit that a standby must match, and whose configured value is below the one in use. */
export type PendingSetting = { readonly name: string; readonly isLowered: boolean };

const LIMITS = Object.keys(POSTGRES_RECOVERY_SETTINGS).join("', '");
const PENDING = `SELECT name, CASE WHEN name IN ('${LIMITS}') THEN setting::numeric > ${POSTGRES_FILE_VALUE}::numeric END
FROM pg_settings s WHERE pending_restart OR ${POSTGRES_IS_RAISED} ORDER BY name;`;

/**
 * A node that is down would keep its old settings, so both servers must run. A search inspects every database of a
 * host, so the `known` servers are kept for as long as they respond.
 */
export async function findServers(
  nodes: NodePair,
  database: Database,
  known?: ServerPair,
): Promise<Result<ServerPair, string>> {
  const { id, primary, parameters } = database;
  const [unavailable] = nodes.flatMap(({ name }) => findUnavailable(database, name) ?? []);
  if (unavailable !== undefined) return fail(unavailable);
  if (primary === undefined) return fail(`${id} has no primary; see crm explain ${id}`);
  const resource = { id, parameters: new Map(Object.entries(parameters)) };
  const servers = await onBothNodes(startingWith(nodes, primary), async (node) => {
    const server = [known?.primary, known?.standby].find((each) => each?.node.name === node.name);
    const responds = server !== undefined && (await queryServer(server, 'SELECT 1;')).ok;
    return responds ? ok(server) : findRunningServer(node, resource);
  });
  return servers.ok ? ok({ primary: servers.value[0], standby: servers.value[1] }) : servers;
}

/** Runs SQL in a new session, and returns the rows. Only the last column may contain `|`. */
export async function queryServer(
  { node, psql }: RunningServer,
  sql: string,
): Promise<Result<readonly (readonly string[])[], string>> {
  const output = await runScript(node, psql, { input: `${sql}\n` });
  return output.ok
    ? ok(output.value.split('\n').flatMap((line) => (line === '' ? [] : [line.split('|')])))
    : fail(output.fault.replace(/psql:<stdin>:\d+: |ERROR: +/g, ''));
}

export async function readPending(
  server: RunningServer,
): Promise<Result<readonly PendingSetting[], string>> {
  const rows = await queryServer(server, PENDING);
  return rows.ok
    ? ok(rows.value.map(([name = '', lowered]) => ({ name, isLowered: lowered === 't' })))
    : rows;
}

/** Returns the names of the settings that wait for a restart of either server. */
export async function readPendingNames({
  primary,
  standby,
}: ServerPair): Promise<Result<readonly string[], string>> {
  const [one, other] = await Promise.all([readPending(primary), readPending(standby)]);
  if (!one.ok) return one;
  return other.ok
    ? ok([...new Set([...one.value, ...other.value].map(({ name }) => name))])
    : other;
}
